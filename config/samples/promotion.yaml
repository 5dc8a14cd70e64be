# One Artifact, built once in the cluster, and a Stack for each of its environments.
# See docs/artifacts.md.
apiVersion: atlantide.io/v1alpha1
kind: Artifact
metadata:
  name: banner-v1
spec:
  build:
    inputs:
      text: v1
    inline:
      entrypoint: infra.py
      files:
        infra.py: |
          from atlantide.core import Config, EnvSchema, Stack
          from atlantide.providers.local import File

          class Env(EnvSchema):
              pass

          text = atlantide.input("text")
          for env in Config(Env, envs={"dev": {"region": "eu-north-1"}, "prod": {"region": "eu-west-1"}}).envs():
              with Stack(env.name, config=env):
                  File("banner", path=env.name + ".txt", content=text)
---
apiVersion: atlantide.io/v1alpha1
kind: Stack
metadata:
  name: banner-dev
spec:
  source:
    artifactRef:
      name: banner-v1
  environments: [dev]
  deletion:
    policy: Destroy
---
apiVersion: atlantide.io/v1alpha1
kind: Stack
metadata:
  name: banner-prod
spec:
  source:
    artifactRef:
      name: banner-v1
  environments: [prod]
  approval:
    required: Always
