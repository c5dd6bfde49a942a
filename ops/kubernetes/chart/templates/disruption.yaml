# Drains take one node at a time: with two of three away no write is acknowledged. The
# evicted pod then waits in its preStop hook until the cluster can spare it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: silkkv
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv
