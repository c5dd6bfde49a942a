# Gives each pod a name of its own. Nodes find each other before they are ready: they are only ready
# once they have found each other.
apiVersion: v1
kind: Service
metadata:
  name: silkkv-nodes
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: silkkv
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: silkkv
  ports:
    - {name: client, port: 7400, targetPort: client}
    - {name: raft, port: 7401, targetPort: raft}
    - {name: http, port: 7402, targetPort: http}
---
# What clients name as their end point, silkkv.{{ .Release.Namespace }}.svc:7400: some node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: silkkv
  {{- with .Values.serviceAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    app.kubernetes.io/name: silkkv
  ports:
    - name: client
      port: 7400
      targetPort: client
      {{- if not (include "silkkv.tls" .) }}
      appProtocol: kubernetes.io/h2c
      {{- end }}
