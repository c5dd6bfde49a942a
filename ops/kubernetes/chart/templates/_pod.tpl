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

{{/* What the pods beside the nodes have in common. */}}
{{- define "silkkv.clientPod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 7400
  runAsGroup: 7400
  fsGroup: 7400
  seccompProfile: {type: RuntimeDefault}
{{ include "silkkv.pullSecrets" . }}
{{- end }}

{{/* Where nodes and gateways run, and who yields to them. */}}
{{- define "silkkv.scheduling" -}}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Of (prefix, data). The name has a hash of the data, so a change outdates the pods that use it. */}}
{{- define "silkkv.configName" -}}
{{ first . }}-{{ last . | toJson | sha256sum | trunc 10 }}
{{- end }}

{{/* Of (chart, name, data). */}}
{{- define "silkkv.configMap" -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ index . 1 }}
  namespace: {{ (first .).Release.Namespace | quote }}
data: {{- last . | toYaml | nindent 2 }}
{{- end }}
