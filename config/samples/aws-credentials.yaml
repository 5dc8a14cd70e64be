# Lets the Stacks of a namespace read the access keys that aws-orders.yaml names. Create the Secret yourself:
#
#   kubectl create secret generic aws --from-env-file=FILE    # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: read-aws-keys
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [aws]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: read-aws-keys
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: read-aws-keys
subjects:
- kind: ServiceAccount
  name: default
