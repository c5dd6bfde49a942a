# The Secret silkkv-bulk has AWS_REGION and the credentials.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: silkkv-backup
spec:
  schedule: "17 2 * * *"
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
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 7400
            runAsGroup: 7400
            fsGroup: 7400
            seccompProfile: {type: RuntimeDefault}
          # Old backups are pruned only after a new one has succeeded.
          initContainers:
            - name: backup
              image: silkkv
              imagePullPolicy: IfNotPresent
              args: [backup, $(DESTINATION), --endpoint, "silkkv.silkkv.svc:7400"]
              envFrom:
                - configMapRef: {name: silkkv-backup}
                - secretRef: {name: silkkv-bulk, optional: true}
              env:
                - {name: SILKKV_CACERT, value: /run/silkkv/node-ca/ca.crt}
                - {name: SILKKV_CERT, value: /run/silkkv/client/tls.crt}
                - {name: SILKKV_KEY, value: /run/silkkv/client/tls.key}
              resources:
                requests: {cpu: "1", memory: 1Gi}
                limits: {memory: 1Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: node-ca, mountPath: /run/silkkv/node-ca, readOnly: true}
                - {name: client-tls, mountPath: /run/silkkv/client, readOnly: true}
          containers:
            - name: prune
              image: silkkv
              imagePullPolicy: IfNotPresent
              args: [backup, prune, $(DESTINATION), --keep, $(KEEP)]
              envFrom:
                - configMapRef: {name: silkkv-backup}
                - secretRef: {name: silkkv-bulk, optional: true}
              resources:
                requests: {cpu: "1", memory: 1Gi}
                limits: {memory: 1Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: tmp
              emptyDir: {sizeLimit: 8Gi}
            # Only the CA: whoever has the key in this Secret is a node.
            - name: node-ca
              secret: {secretName: silkkv-node, items: [{key: ca.crt, path: ca.crt}]}
            - name: client-tls
              secret: {secretName: silkkv-root, defaultMode: 288} # 0440
