{{- if (.Values.gateway).enabled }}
{{- $secure := include "silkkv.secure" . }}
# The gateway has no permissions of its own: clients give a token as their password.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: silkkv-resp
  namespace: {{ .Release.Namespace | quote }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv-resp
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv-resp
      annotations: {{- mergeOverwrite (dict "prometheus.io/scrape" "true" "prometheus.io/port" "7402") (.Values.gateway.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "silkkv.clientPod" . | nindent 6 }}
      {{- include "silkkv.scheduling" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: silkkv-resp
      containers:
        - name: resp
          {{- include "silkkv.container" . | nindent 10 }}
          args:
            - resp
            - --endpoint=silkkv.{{ .Release.Namespace }}.svc:7400
            - --listen=0.0.0.0:6379
            - --metrics=0.0.0.0:7402
            {{- if $secure }}
            - --cacert=/run/silkkv/node-ca/ca.crt
            - --tls-cert=/run/silkkv/gateway/tls.crt
            - --tls-key=/run/silkkv/gateway/tls.key
            - --auth=required
            {{- else }}
            # As open as the cluster, which has no users to check a password against.
            - --allow-non-loopback
            {{- end }}
            {{- range .Values.gateway.args }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: resp, containerPort: 6379}
            - {name: http, containerPort: 7402}
          readinessProbe:
            httpGet: {port: http, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 3
          # The Service sends new connections for a moment longer.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          resources: {{- toYaml .Values.gateway.resources | nindent 12 }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $secure }}
            - {name: node-ca, mountPath: /run/silkkv/node-ca, readOnly: true}
            - {name: gateway-tls, mountPath: /run/silkkv/gateway, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- if $secure }}
        # Only the CA: whoever has the key in this Secret is a node.
        - name: node-ca
          secret: {secretName: silkkv-node, items: [{key: ca.crt, path: ca.crt}]}
        - name: gateway-tls
          secret: {secretName: silkkv-gateway, defaultMode: 288} # 0440
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: silkkv-resp
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: silkkv-resp
  {{- with .Values.gateway.serviceAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    app.kubernetes.io/name: silkkv-resp
  ports:
    - {name: resp, port: 6379, targetPort: resp}
    - {name: http, port: 7402, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: silkkv-resp
  namespace: {{ .Release.Namespace | quote }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv-resp
---
# Admits the same namespaces as the nodes do.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: silkkv-resp
  namespace: {{ .Release.Namespace | quote }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: silkkv-resp
  policyTypes: [Ingress]
  ingress:
    {{- range $label, $port := dict "client" "resp" "monitoring" "http" }}
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              silkkv.io/{{ $label }}: "true"
      ports:
        - {port: {{ $port }}}
    {{- end }}
{{- end }}
