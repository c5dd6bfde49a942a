{{- $tls := include "silkkv.tls" . }}
{{- $further := include "silkkv.furtherVolumes" . | fromYaml }}
{{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7402" }}
{{- if $tls }}
  {{- $_ := set $annotations "prometheus.io/scheme" "https" }}
{{- end }}
{{- $annotations = mergeOverwrite $annotations (.Values.podAnnotations | default dict) (dict "silkkv.io/config" (include "silkkv.nodeYaml" .)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: silkkv
  namespace: {{ .Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: silkkv
spec:
  serviceName: silkkv-nodes
  replicas: {{ include "silkkv.replicas" . }}
  # All at once: no founder is ready before all three are there.
  podManagementPolicy: Parallel
  # With Parallel, a rolling update stops a pod while another is down. The script roll does not.
  updateStrategy: {type: OnDelete}
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: silkkv
  template:
    metadata:
      labels:
        app.kubernetes.io/name: silkkv
      # With node.yaml among them, each pod keeps its own until it is replaced, also in a rollback.
      annotations: {{- toYaml $annotations | nindent 8 }}
    spec:
      {{- include "silkkv.pullSecrets" . | nindent 6 }}
      {{- include "silkkv.scheduling" . | nindent 6 }}
      # Their variables would begin with SILKKV_, and the node would warn of them.
      enableServiceLinks: false
      serviceAccountName: silkkv
      # How long an evicted pod may wait until the cluster can spare it. The stop itself takes
      # node.shutdown-millis at most.
      terminationGracePeriodSeconds: 3600
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.separateMachines }}
      affinity:
        podAntiAffinity:
          # Two nodes on one machine are lost together, and with them the majority.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: silkkv
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: silkkv
      containers:
        - name: node
          {{- include "silkkv.container" . | nindent 10 }}
          # The script roll shows why a node refuses to start.
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: SILKKV_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # Empty before Kubernetes 1.35. Then the image's entry point asks for the machine's.
            - name: SILKKV_NODE_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- if include "silkkv.asksForZone" . }}
            - name: POD_MACHINE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            {{- end }}
            # With it, a pod that node.yaml does not list joins through those that it does.
            - name: SILKKV_NODE_ADDRESS
              value: $(SILKKV_NODE_ID).silkkv-nodes.$(POD_NAMESPACE).svc:7400
            # Without a CPU limit the node would size threads and Raft groups for the whole host.
            - name: SILKKV_CPUS
              value: {{ .Values.cpus | quote }}
            {{- if not (include "silkkv.secure" .) }}
            # Plaintext was asked for, or the cluster runs with it.
            - {name: SILKKV_NODE_ALLOW_NON_LOOPBACK, value: "true"}
            {{- end }}
            {{- if $tls }}
            - {name: SILKKV_TLS_CERT, value: /run/silkkv/node/tls.crt}
            - {name: SILKKV_TLS_KEY, value: /run/silkkv/node/tls.key}
            - {name: SILKKV_TLS_CA, value: /run/silkkv/node/ca.crt}
            - {name: SILKKV_TLS_CLIENT_CA, value: /run/silkkv/root/ca.crt}
            - {name: SILKKV_ACCESS_ENFORCE, value: {{ eq .Values.tls.mode "require" | quote }}}
            {{- if ne .Values.tls.mode "require" }}
            - {name: SILKKV_TLS_MODE, value: {{ .Values.tls.mode }}}
            {{- end }}
            # Commands in the pod call as root. The node's key beside it has all permissions anyway.
            - {name: SILKKV_CACERT, value: /run/silkkv/node/ca.crt}
            - {name: SILKKV_CERT, value: /run/silkkv/root/tls.crt}
            - {name: SILKKV_KEY, value: /run/silkkv/root/tls.key}
            {{- end }}
          ports:
            - {name: client, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
          # The probes come from inside the pod: the HTTPS port looks up the name of every other
          # caller, so a DNS outage would fail the kubelet's own probes on all pods at once.
          # They end themselves: the kubelet's timeout leaves their children, and then counts no failure.
          # Answered before tables are opened and logs replayed; those only delay readiness.
          startupProbe:
            exec: {command: [timeout, "2", /opt/silkkv/bin/silkkv-ready, "7402", /livez]}
            timeoutSeconds: 3
            periodSeconds: 2
            failureThreshold: 60
            terminationGracePeriodSeconds: 60
          # Fails on a fault that the node cannot get over; a node that waits for others is alive.
          livenessProbe:
            exec: {command: [timeout, "5", /opt/silkkv/bin/silkkv-ready, "7402", /livez]}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            exec: {command: [timeout, "3", /opt/silkkv/bin/silkkv-ready, "7402", /readyz]}
            periodSeconds: 5
            timeoutSeconds: 4
          lifecycle:
            preStop:
              exec: {command: [/opt/silkkv/bin/silkkv-pod, pre-stop]}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/silkkv}
            - {name: config, mountPath: /etc/silkkv, readOnly: true}
            # Native libraries are unpacked there.
            - {name: tmp, mountPath: /tmp}
            {{- range $name, $_ := $further }}
            # The node wants an empty directory, and the root of a volume may have lost+found.
            - {name: {{ $name }}, mountPath: /mnt/{{ $name }}, subPath: silkkv}
            {{- end }}
            {{- if $tls }}
            # Whole directories: a subPath would never show a renewal.
            - {name: node-tls, mountPath: /run/silkkv/node, readOnly: true}
            - {name: root-tls, mountPath: /run/silkkv/root, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          downwardAPI:
            items:
              - path: node.yaml
                fieldRef: {fieldPath: "metadata.annotations['silkkv.io/config']"}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- if $tls }}
        # 288 is 0440: readable through fsGroup.
        - name: node-tls
          secret: {secretName: silkkv-node, defaultMode: 288}
        - name: root-tls
          secret: {secretName: silkkv-root, defaultMode: 288}
        {{- end }}
  volumeClaimTemplates:
    {{- range $name, $volume := merge (dict "data" .Values.volumes.data) $further }}
    - metadata:
        name: {{ $name }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $volume.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $volume.size }}}
    {{- end }}
