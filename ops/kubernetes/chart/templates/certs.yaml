{{- if eq (include "silkkv.issuer" .) "job" }}
# Makes the Secrets silkkv-node and silkkv-root, and those of their CAs. It changes none that exists.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other values make another one.
  name: {{ include "silkkv.configName" (list "silkkv-certs" (list .Chart.Version .Values.image .Values.tolerations (.Values.gateway).enabled)) }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  # It fails until it has its permissions, or while the API server is away.
  backoffLimit: 100
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv-certs
    spec:
      {{- include "silkkv.pullSecrets" . | nindent 6 }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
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
          {{- include "silkkv.container" . | nindent 10 }}
          args: [certs, kubernetes{{ if (.Values.gateway).enabled }}, --gateway{{ end }}]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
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
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: silkkv-certs
  namespace: {{ .Release.Namespace | quote }}
rules:
  # Kubernetes cannot limit this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [silkkv-node, silkkv-node-ca, silkkv-root, silkkv-client-ca{{ if (.Values.gateway).enabled }}, silkkv-gateway, silkkv-gateway-ca{{ end }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: silkkv-certs
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: silkkv-certs}
subjects:
  - {kind: ServiceAccount, name: silkkv-certs, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
