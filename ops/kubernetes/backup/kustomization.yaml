# A nightly backup. Set the image and the namespace as in ../base.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: silkkv
resources:
  - cronjob.yaml
configMapGenerator:
  - name: silkkv-backup
    literals:
      - DESTINATION=s3://my-bucket/prod
      # An age, or a number of backups.
      - KEEP=30d
images:
  - name: silkkv
    newName: silkkv
    newTag: 0.7.0
