{{- if (.Values.serviceMonitor).enabled }}
# Fits the alerts and dashboards. The namespace of Prometheus needs the label silkkv.io/monitoring=true.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- toYaml .Values.serviceMonitor.labels | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv
  endpoints:
    - port: http
      relabelings:
        # The name outlasts a restart of the pod, and its certificate has it.
        - sourceLabels: [__meta_kubernetes_pod_name]
          replacement: $1.silkkv-nodes.{{ .Release.Namespace }}.svc:7402
          targetLabel: __address__
      {{- if include "silkkv.secure" . }}
      scheme: https
      tlsConfig:
        ca:
          secret: {name: silkkv-node, key: ca.crt}
      authorization:
        credentials: {name: {{ quote .Values.serviceMonitor.tokenSecret }}, key: token}
      {{- end }}
{{- if (.Values.gateway).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: silkkv-resp
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- toYaml .Values.serviceMonitor.labels | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv-resp
  endpoints:
    - port: http
{{- end }}
{{- end }}
