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
{{- if not $cluster.bootstrap }}
  {{- $_ := set $cluster "join" true }}
{{- end }}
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

{{/* The number of pods. Fails if that would drop one that was not drained. */}}
{{- define "silkkv.replicas" -}}
{{- $namespace := .Release.Namespace }}
{{- $present := lookup "apps/v1" "StatefulSet" $namespace "silkkv" | dig "spec" "replicas" 0 | int }}
{{- /* The claims outlast an uninstall, and a stop of all pods. */}}
{{- if eq $present 0 }}
  {{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
    {{- if regexMatch "^data-silkkv-[0-9]+$" .metadata.name }}
      {{- $present = trimPrefix "data-silkkv-" .metadata.name | atoi | add1 | max $present | int }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $wanted := int .Values.replicas | default (max 3 $present) | int }}
{{- range untilStep $wanted $present 1 }}
  {{- $pod := print "silkkv-" . }}
  {{- if ne (lookup "v1" "Pod" $namespace $pod | dig "metadata" "labels" "silkkv.io/forgotten" "") "true" }}
    {{- fail (printf "replicas=%d would drop %s, which may hold replicas. Set replicas=%d. Or first run 'silkkv drain %s --forget', and then 'kubectl -n %s label pod %s silkkv.io/forgotten=true'" $wanted $pod $present $pod $namespace $pod) }}
  {{- end }}
{{- end }}
{{- $wanted }}
{{- end }}

{{/* "yes" if pods must ask for their zone. From 1.35 on, Kubernetes puts it into their labels. */}}
{{- define "silkkv.asksForZone" -}}
{{- if and (ne .Values.clusterWide false) (semverCompare "<1.35-0" .Capabilities.KubeVersion.Version) }}yes{{ end }}
{{- end }}
