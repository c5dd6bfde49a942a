{{/* The volumes of a node beside "data", by the names of their claims. Each is mounted at /mnt/NAME. */}}
{{- define "silkkv.furtherVolumes" -}}
{{- $volumes := dict }}
{{- if .Values.volumes.log.enabled }}
  {{- $_ := set $volumes "log" .Values.volumes.log }}
{{- end }}
{{- range until (int .Values.volumes.extra.count) }}
  {{- $_ := set $volumes (print "extra-" (add1 .)) $.Values.volumes.extra }}
{{- end }}
{{- toYaml $volumes }}
{{- end }}

{{/* The configuration of all nodes. */}}
{{- define "silkkv.nodeYaml" -}}
{{- $id := .Values.cluster.id }}
{{- if and $id (not (regexMatch "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$" $id)) }}
  {{- fail (printf "cluster.id is %q: set it to a UUID, or leave it out" $id) }}
{{- end }}
{{- range $key, $_ := .Values.settings.cluster }}
  {{- if hasKey $.Values.cluster $key }}
    {{- fail (printf "settings.cluster.%s has a value of its own: set cluster.%s instead" $key $key) }}
  {{- end }}
{{- end }}
{{- /* Names that resolve in all namespaces: clients connect to the leader of a shard directly. */}}
{{- $founders := list }}
{{- range until 3 }}
  {{- $host := printf "silkkv-%d.silkkv-nodes.%s.svc" . $.Release.Namespace }}
  {{- $founders = append $founders (dict "id" (print "silkkv-" .) "address" (print $host ":7400")
        "raft-address" (print $host ":7401") "http-address" (print $host ":7402")) }}
{{- end }}
{{- $cluster := set (omit .Values.cluster (ternary "id" "" (empty $id))) "nodes" $founders }}
{{- $node := dict }}
{{- range $name, $_ := include "silkkv.furtherVolumes" . | fromYaml }}
  {{- if eq $name "log" }}
    {{- $_ := set $node "log-dir" "/mnt/log" }}
  {{- else }}
    {{- $before := get $node "data-dirs" | default (list "/var/lib/silkkv/data") }}
    {{- $_ := set $node "data-dirs" (append $before (print "/mnt/" $name)) }}
  {{- end }}
{{- end }}
{{- $all := dict "cluster" $cluster }}
{{- with $node }}
  {{- $_ := set $all "node" . }}
{{- end }}
{{- toYaml (mergeOverwrite $all .Values.settings) }}
{{ end }}
