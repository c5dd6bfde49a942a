apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: silkkv
spec:
  template:
    metadata:
      annotations:
        prometheus.io/scheme: https
    spec:
      containers:
        - name: node
          env:
            - {name: SILKKV_TLS_CERT, value: /run/silkkv/node/tls.crt}
            - {name: SILKKV_TLS_KEY, value: /run/silkkv/node/tls.key}
            - {name: SILKKV_TLS_CA, value: /run/silkkv/node/ca.crt}
            - {name: SILKKV_TLS_CLIENT_CA, value: /run/silkkv/root/ca.crt}
            - {name: SILKKV_ACCESS_ENFORCE, value: "true"}
            # Commands in the pod call as root. The node's key beside it has all rights anyway.
            - {name: SILKKV_CACERT, value: /run/silkkv/node/ca.crt}
            - {name: SILKKV_CERT, value: /run/silkkv/root/tls.crt}
            - {name: SILKKV_KEY, value: /run/silkkv/root/tls.key}
          # From inside the pod: the HTTPS port looks up the name of every other caller, so a DNS
          # outage would fail the kubelet's own probes on all pods at once.
          startupProbe:
            httpGet: null
            exec: {command: [/opt/silkkv/bin/silkkv-ready, "7402", /livez]}
            timeoutSeconds: 2
          livenessProbe:
            httpGet: null
            exec: {command: [/opt/silkkv/bin/silkkv-ready, "7402", /livez]}
          readinessProbe:
            httpGet: null
            exec: {command: [/opt/silkkv/bin/silkkv-ready, "7402", /readyz]}
          # Whole directories: a subPath would never show a renewal.
          volumeMounts:
            - {name: node-tls, mountPath: /run/silkkv/node, readOnly: true}
            - {name: root-tls, mountPath: /run/silkkv/root, readOnly: true}
      # 288 is 0440: readable through fsGroup.
      volumes:
        - name: node-tls
          secret: {secretName: silkkv-node, defaultMode: 288}
        - name: root-tls
          secret: {secretName: silkkv-root, defaultMode: 288}
