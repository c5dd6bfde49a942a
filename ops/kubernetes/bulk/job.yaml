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
          # AWS_REGION and the credentials. With TLS, also mount certificates and name them in
          # SILKKV_CACERT, SILKKV_CERT and SILKKV_KEY.
          envFrom:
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
        # load --ingest needs room for all its records.
        - name: tmp
          emptyDir: {sizeLimit: 8Gi}
