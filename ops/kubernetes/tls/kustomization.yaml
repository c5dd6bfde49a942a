# The base with TLS and access control. Needs cert-manager. A new cluster begins with ../tls-first-start.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# As in the base. Also part of the names in certificates.yaml.
namespace: silkkv
resources:
  - ../base
  - certificates.yaml
patches:
  - target: {kind: StatefulSet, name: silkkv}
    path: statefulset.yaml
  - target: {kind: Service, name: silkkv}
    patch: |-
      - {op: remove, path: /spec/ports/0/appProtocol}
