# kubectl apply -k ops/kubernetes/first-start    once, to create the cluster
# kubectl apply -k ops/kubernetes                from then on
# docs/containers.md says why there are two.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base
