# Lets the operator download archives. Apply it only where Flux's own network policies are
# installed: on its own, it would shut out Flux's other controllers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-atlantide
  namespace: flux-system
spec:
  podSelector:
    matchExpressions:
    - {key: app, operator: In, values: [source-controller, source-watcher]}
  policyTypes: [Ingress]
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: atlantide-system
    ports:
    - {protocol: TCP, port: 9090}
