# The base with certificates from cert-manager, which renews them, in place of the Job's.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# As in the base. Also part of the names in certificates.yaml.
namespace: silkkv
resources:
  - ../base
  - certificates.yaml
patches:
  - target: {name: silkkv-certs}
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Any
      metadata: {name: silkkv-certs}
