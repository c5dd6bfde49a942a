{{- if .Values.backup.follower.enabled }}
{{- $config := include "silkkv.backupVariables" (list . "follower") | fromYaml }}
{{- $configName := include "silkkv.configName" (list "silkkv-follow" $config) }}
{{ include "silkkv.configMap" (list . $configName $config) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: silkkv-follow
  namespace: {{ .Release.Namespace | quote }}
spec:
  # Two followers may overlap during an update.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv-follow
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv-follow
    spec:
      {{- include "silkkv.clientPod" . | nindent 6 }}
      # Leave a lost machine while the nodes still have the changes.
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      containers:
        - name: follow
          {{- include "silkkv.container" . | nindent 10 }}
          args:
            - backup
            - follow
            - $(DESTINATION)
            - --keep=$(KEEP)
            - --endpoint=silkkv.{{ .Release.Namespace }}.svc:7400
            - --encryption-key-file=/etc/silkkv-backup/backup.key
          envFrom:
            - configMapRef: {name: {{ $configName }}}
            - secretRef: {name: {{ quote .Values.backup.credentialsSecret }}, optional: true}
          {{- include "silkkv.clientEnv" . | nindent 10 }}
          resources: {{- toYaml .Values.backup.follower.resources | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: key, mountPath: /etc/silkkv-backup, readOnly: true}
            {{- include "silkkv.clientMounts" . | nindent 12 }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 8Gi}
        - name: key
          secret: {secretName: {{ quote .Values.backup.follower.keySecret }}, defaultMode: 288} # 0440
        {{- include "silkkv.clientVolumes" . | nindent 8 }}
{{- end }}
