{{- if .Values.backup.nightly.enabled }}
{{- $config := include "silkkv.backupVariables" (list . "nightly") | fromYaml }}
{{- /* Without a hash: a Job that runs during an upgrade still needs it to prune. */}}
{{- $configName := "silkkv-backup" }}
{{ include "silkkv.configMap" (list . $configName $config) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: silkkv-backup
  namespace: {{ .Release.Namespace | quote }}
spec:
  schedule: {{ quote .Values.backup.nightly.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup resumes, also in the next Job. So one that hangs may be ended before that is due.
      backoffLimit: 3
      activeDeadlineSeconds: 82800
      template:
        metadata:
          labels:
            app.kubernetes.io/name: silkkv-backup
        spec:
          restartPolicy: Never
          {{- include "silkkv.clientPod" . | nindent 10 }}
          # Old backups are pruned only after a new one has succeeded.
          initContainers:
            - name: backup
              {{- include "silkkv.container" . | nindent 14 }}
              args: [backup, $(DESTINATION), --endpoint, "silkkv.{{ .Release.Namespace }}.svc:7400"]
              envFrom:
                - configMapRef: {name: {{ $configName }}}
                - secretRef: {name: {{ quote .Values.backup.credentialsSecret }}, optional: true}
              {{- include "silkkv.clientEnv" . | nindent 14 }}
              resources: {{- toYaml .Values.backup.nightly.resources | nindent 16 }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- include "silkkv.clientMounts" . | nindent 16 }}
          containers:
            - name: prune
              {{- include "silkkv.container" . | nindent 14 }}
              args: [backup, prune, $(DESTINATION), --keep, $(KEEP)]
              envFrom:
                - configMapRef: {name: {{ $configName }}}
                - secretRef: {name: {{ quote .Values.backup.credentialsSecret }}, optional: true}
              resources: {{- toYaml .Values.backup.nightly.resources | nindent 16 }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: tmp
              emptyDir: {sizeLimit: 8Gi}
            {{- include "silkkv.clientVolumes" . | nindent 12 }}
{{- end }}
