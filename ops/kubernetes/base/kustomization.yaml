# What both ../ and ../first-start apply. Set the image and the namespace here.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Also part of the names in config.yaml: change both.
namespace: silkkv
resources:
  - namespace.yaml
  - config.yaml
  - services.yaml
  - statefulset.yaml
  - disruption.yaml
  - network.yaml
images:
  - name: silkkv
    newName: silkkv
    newTag: 0.1.0
