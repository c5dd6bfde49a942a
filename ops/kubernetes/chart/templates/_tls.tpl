{{/* "yes" if the nodes have TLS. Unless the values decide, only a cluster that runs without it has none. */}}
{{- define "silkkv.tls" -}}
{{- if kindIs "bool" .Values.tls.enabled }}
  {{- if .Values.tls.enabled }}yes{{ end }}
{{- else }}
  {{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace "silkkv" }}
  {{- if or (not $running) (contains "SILKKV_TLS_CERT" (toJson $running.spec)) }}yes{{ end }}
{{- end }}
{{- end }}

{{/* "yes" if only users get in. */}}
{{- define "silkkv.secure" -}}
{{- if and (include "silkkv.tls" .) (eq .Values.tls.mode "require") }}yes{{ end }}
{{- end }}

{{/* Who makes the certificates: "cert-manager", "job", or nobody. Unless the values decide, cert-manager keeps those it has. */}}
{{- define "silkkv.issuer" -}}
{{- if include "silkkv.tls" . }}
  {{- $managed := .Values.tls.certManager }}
  {{- if not (kindIs "bool" $managed) }}
    {{- $managed = false }}
    {{- if .Capabilities.APIVersions.Has "cert-manager.io/v1" }}
      {{- $managed = lookup "cert-manager.io/v1" "Certificate" .Release.Namespace "silkkv-node" }}
    {{- end }}
  {{- end }}
  {{- if $managed }}cert-manager{{ else }}job{{ end }}
{{- end }}
{{- end }}
