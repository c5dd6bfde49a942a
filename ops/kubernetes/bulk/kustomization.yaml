# One run of load, backup or restore, beside a cluster. Set the image and the namespace as in ../base.
# Start it with "kubectl create -k", after deleting the last Job: an apply would not run it again.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: silkkv
resources:
  - job.yaml
images:
  - name: silkkv
    newName: silkkv
    newTag: 0.7.0
