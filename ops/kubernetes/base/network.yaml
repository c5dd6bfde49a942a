# Raft among the nodes only, clients from namespaces that carry the label silkkv.io/client=true, and
# scrapes from those with silkkv.io/monitoring=true.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: silkkv
  labels:
    app.kubernetes.io/name: silkkv
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: silkkv
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: silkkv
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              silkkv.io/client: "true"
      ports:
        - {port: client}
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              silkkv.io/monitoring: "true"
      ports:
        - {port: http}
