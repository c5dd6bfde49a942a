# The permissions of a node's pod in Kubernetes.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
---
# To learn whether it is being evicted.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: silkkv}
subjects:
  - {kind: ServiceAccount, name: silkkv, namespace: {{ .Release.Namespace | quote }}}
{{- if include "silkkv.asksForZone" . }}
---
# To read the zone of its machine. From Kubernetes 1.35 on, the pod has that as a label.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: silkkv-zones-{{ .Release.Namespace }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: silkkv-zones-{{ .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: silkkv-zones-{{ .Release.Namespace }}}
subjects:
  - {kind: ServiceAccount, name: silkkv, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
