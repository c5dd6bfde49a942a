# Encrypted restore points, in place of ../backup. Set the image and the namespace as in ../base.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: silkkv
resources:
  - deployment.yaml
configMapGenerator:
  - name: silkkv-follow
    literals:
      - DESTINATION=s3://my-bucket/prod-points
      # How far back a restore can go.
      - KEEP=30d
images:
  - name: silkkv
    newName: silkkv
    newTag: 0.7.0
