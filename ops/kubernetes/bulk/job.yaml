# In a node's pod these commands would share its memory limit and its small /tmp, and get it killed.
apiVersion: batch/v1
kind: Job
metadata:
  name: silkkv-bulk
spec:
  # A backup and a restore resume.
  backoffLimit: 3
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv-bulk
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
      containers:
        - name: command
          image: silkkv
          imagePullPolicy: IfNotPresent
          args: [backup, "s3://my-bucket/prod", --endpoint, "silkkv.silkkv.svc:7400"]
          # AWS_REGION and the credentials.
          envFrom:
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
      volumes:
        # load --ingest needs space for all its records.
        - name: tmp
          emptyDir: {sizeLimit: 8Gi}
        # Only the CA: whoever has the key in this Secret is a node.
        - name: node-ca
          secret: {secretName: silkkv-node, items: [{key: ca.crt, path: ca.crt}]}
        - name: client-tls
          secret: {secretName: silkkv-root, defaultMode: 288} # 0440
