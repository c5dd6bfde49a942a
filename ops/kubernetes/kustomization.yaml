# kubectl apply -k ops/kubernetes    creates or changes the cluster
# ops/kubernetes/roll                restarts outdated pods, and says how to connect
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base
