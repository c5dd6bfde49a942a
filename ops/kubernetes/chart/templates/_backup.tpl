{{/* Of (chart, "follower" or "nightly"). The variables that the command's arguments name. */}}
{{- define "silkkv.backupVariables" -}}
{{- $values := get (first .).Values.backup (last .) }}
{{- $missing := printf "backup.%s.destination is empty: set it, e.g. to s3://my-bucket/prod" (last .) -}}
DESTINATION: {{ required $missing $values.destination | quote }}
KEEP: {{ quote $values.keep }}
{{- end }}

{{/*
The next three let a container call the nodes over TLS. Not in the mode allow: while that rolls out,
some nodes have no TLS yet.
*/}}
{{- define "silkkv.clientEnv" -}}
{{- if and (include "silkkv.tls" .) (ne .Values.tls.mode "allow") -}}
env:
  - {name: SILKKV_CACERT, value: /run/silkkv/node-ca/ca.crt}
  - {name: SILKKV_CERT, value: /run/silkkv/client/tls.crt}
  - {name: SILKKV_KEY, value: /run/silkkv/client/tls.key}
{{- end }}
{{- end }}

{{- define "silkkv.clientMounts" -}}
{{- if include "silkkv.clientEnv" . -}}
- {name: node-ca, mountPath: /run/silkkv/node-ca, readOnly: true}
- {name: client-tls, mountPath: /run/silkkv/client, readOnly: true}
{{- end }}
{{- end }}

{{- define "silkkv.clientVolumes" -}}
{{- if include "silkkv.clientEnv" . -}}
# Only the CA: whoever has the key in this Secret is a node.
- name: node-ca
  secret: {secretName: silkkv-node, items: [{key: ca.crt, path: ca.crt}]}
- name: client-tls
  secret: {secretName: {{ quote .Values.backup.clientSecret }}, defaultMode: 288} # 0440
{{- end }}
{{- end }}
