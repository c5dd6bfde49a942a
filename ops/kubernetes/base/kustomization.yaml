# What both ../ and ../tls apply. Set the image and the namespace here.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Also part of the names in account.yaml, node.yaml and shrink.yaml: change all.
namespace: silkkv
resources:
  - namespace.yaml
  - account.yaml
  - certs.yaml
  - services.yaml
  - statefulset.yaml
  - disruption.yaml
  - shrink.yaml
  - network.yaml
# Its name gets a hash of the file, so a changed configuration outdates the pods, and ../roll sees it.
configMapGenerator:
  - name: silkkv
    files: [node.yaml]
    options:
      labels:
        app.kubernetes.io/name: silkkv
images:
  - name: silkkv
    newName: silkkv
    newTag: 0.7.0
