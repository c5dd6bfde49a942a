{{- /*
The chart of 0.5.0 has left its ConfigMaps to the pods that use them. They stay in the release until
somebody deletes them: Helm 3 cannot roll back to an object that exists outside it.
*/}}
{{- $rendered := include (print .Template.BasePath "/follower.yaml") . }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- $annotations := .metadata.annotations | default dict }}
{{- if and (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name)
      (eq (get $annotations "helm.sh/resource-policy") "keep")
      (hasPrefix "silkkv-" .metadata.name) (not (contains .metadata.name $rendered)) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .metadata.name }}
  namespace: {{ $.Release.Namespace | quote }}
  annotations:
    helm.sh/resource-policy: keep
data: {{- toYaml .data | nindent 2 }}
{{- end }}
{{- end }}
