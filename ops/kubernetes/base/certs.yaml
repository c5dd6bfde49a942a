# Makes the Secrets silkkv-node and silkkv-root, and those of their CAs. It changes none that exists.
apiVersion: batch/v1
kind: Job
metadata:
  name: silkkv-certs
spec:
  # A Job cannot be changed, so it is deleted before the next apply.
  ttlSecondsAfterFinished: 0
  # It fails until it has its permissions, or while the API server is away.
  backoffLimit: 100
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv-certs
    spec:
      restartPolicy: OnFailure
      serviceAccountName: silkkv-certs
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: certs
          image: silkkv
          imagePullPolicy: IfNotPresent
          args: [certs, kubernetes]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 16Mi}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: silkkv-certs
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: silkkv-certs
rules:
  # Kubernetes cannot limit this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [silkkv-node, silkkv-node-ca, silkkv-root, silkkv-client-ca]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: silkkv-certs
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: silkkv-certs}
subjects:
  - {kind: ServiceAccount, name: silkkv-certs, namespace: silkkv}
