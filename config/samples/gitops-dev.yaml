# A Stack that follows a branch. It needs Flux's source-controller, and a repository that has
# examples/gitops/infra.py in its folder "site". `make demo-gitops` provides both.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: infra
spec:
  url: https://git.example.com/infra.git
  ref:
    branch: main
  interval: 1m
---
apiVersion: atlantide.io/v1alpha1
kind: Stack
metadata:
  name: dev
spec:
  source:
    sourceRef:
      kind: GitRepository
      name: infra
      path: site
      entrypoint: infra.py
  environments: [dev]
  approval:
    required: Always
