# The Secret silkkv-bulk has AWS_REGION and the credentials. Make the other one with
#
#   silkkv backup key create backup.key
#   kubectl -n silkkv create secret generic silkkv-backup-key --from-file=backup.key
#
# and keep a copy of backup.key outside this cluster.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: silkkv-follow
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
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Leave a lost machine while the nodes still have the changes.
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: follow
          image: silkkv
          imagePullPolicy: IfNotPresent
          args:
            - backup
            - follow
            - $(DESTINATION)
            - --keep=$(KEEP)
            - --endpoint=silkkv.silkkv.svc:7400
            - --encryption-key-file=/etc/silkkv-backup/backup.key
          envFrom:
            - configMapRef: {name: silkkv-follow}
            - secretRef: {name: silkkv-bulk, optional: true}
          env:
            - {name: SILKKV_CACERT, value: /run/silkkv/node-ca/ca.crt}
            - {name: SILKKV_CERT, value: /run/silkkv/client/tls.crt}
            - {name: SILKKV_KEY, value: /run/silkkv/client/tls.key}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: key, mountPath: /etc/silkkv-backup, readOnly: true}
            - {name: node-ca, mountPath: /run/silkkv/node-ca, readOnly: true}
            - {name: client-tls, mountPath: /run/silkkv/client, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 8Gi}
        - name: key
          secret: {secretName: silkkv-backup-key, defaultMode: 288} # 0440
        # Only the CA: whoever has the key in this Secret is a node.
        - name: node-ca
          secret: {secretName: silkkv-node, items: [{key: ca.crt, path: ca.crt}]}
        - name: client-tls
          secret: {secretName: silkkv-root, defaultMode: 288} # 0440
