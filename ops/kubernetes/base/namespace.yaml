apiVersion: v1
kind: Namespace
metadata:
  name: silkkv
  labels:
    pod-security.kubernetes.io/enforce: restricted
