# A release of the repository of gitops-dev.yaml, built once from its present commit, and a Stack
# that deploys it. To promote a later commit, apply this file with another name in both places.
apiVersion: atlantide.io/v1alpha1
kind: Artifact
metadata:
  name: release-1
spec:
  build:
    sourceRef:
      kind: GitRepository
      name: infra
      path: site
      entrypoint: infra.py
---
apiVersion: atlantide.io/v1alpha1
kind: Stack
metadata:
  name: prod
spec:
  source:
    artifactRef:
      name: release-1
  environments: [prod]
