{{/* What all containers have: the image, and no privileges. */}}
{{- define "silkkv.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "silkkv.pullSecrets" -}}
{{- with .Values.image.pullSecrets -}}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Of (prefix, data). The name has a hash of the data, so a change outdates the pods that use it. */}}
{{- define "silkkv.configName" -}}
{{ first . }}-{{ last . | toJson | sha256sum | trunc 10 }}
{{- end }}

{{/* Of (chart, name, data). Helm keeps earlier ones, because outdated pods still use them. */}}
{{- define "silkkv.configMap" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ index . 1 }}
  namespace: {{ (first .).Release.Namespace | quote }}
  {{- if hasKey (last .) "node.yaml" }}
  labels:
    app.kubernetes.io/name: silkkv
  {{- end }}
  annotations:
    helm.sh/resource-policy: keep
data: {{- last . | toYaml | nindent 2 }}
{{- end }}
