{{- if eq (include "silkkv.issuer" .) "cert-manager" }}
# Two unrelated CAs: whoever has a certificate from silkkv-node-ca is a node.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: silkkv-self-signed
  namespace: {{ .Release.Namespace | quote }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-node-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  isCA: true
  commonName: silkkv-node-ca
  secretName: silkkv-node-ca
  duration: 87600h
  # With a new key, a renewed CA would not vouch for the certificates in use.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: silkkv-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: silkkv-node-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  ca: {secretName: silkkv-node-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-client-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  isCA: true
  commonName: silkkv-client-ca
  secretName: silkkv-client-ca
  duration: 87600h
  # With a new key, a renewed CA would not vouch for the certificates in use.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: silkkv-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: silkkv-client-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  ca: {secretName: silkkv-client-ca}
---
# One for all pods. They reload it when it is renewed.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-node
  namespace: {{ .Release.Namespace | quote }}
spec:
  commonName: silkkv-node
  secretName: silkkv-node
  dnsNames:
    - "*.silkkv-nodes.{{ .Release.Namespace }}.svc"
    - silkkv
    - silkkv.{{ .Release.Namespace }}
    - silkkv.{{ .Release.Namespace }}.svc
    - silkkv.{{ .Release.Namespace }}.svc.cluster.local
    - localhost
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: silkkv-node-ca}
---
# The built-in administrator. Copy this for other users: commonName is the user.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-root
  namespace: {{ .Release.Namespace | quote }}
spec:
  commonName: root
  secretName: silkkv-root
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: silkkv-client-ca}
{{- if (.Values.gateway).enabled }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-gateway-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  isCA: true
  commonName: silkkv-gateway-ca
  secretName: silkkv-gateway-ca
  duration: 87600h
  # With a new key, a renewed CA would not vouch for the certificates in use.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: silkkv-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: silkkv-gateway-ca
  namespace: {{ .Release.Namespace | quote }}
spec:
  ca: {secretName: silkkv-gateway-ca}
---
# From a third CA, so that its key gives no permissions in the cluster.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: silkkv-gateway
  namespace: {{ .Release.Namespace | quote }}
spec:
  commonName: silkkv-gateway
  secretName: silkkv-gateway
  dnsNames:
    - silkkv-resp
    - silkkv-resp.{{ .Release.Namespace }}
    - silkkv-resp.{{ .Release.Namespace }}.svc
    - silkkv-resp.{{ .Release.Namespace }}.svc.cluster.local
    - localhost
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {name: silkkv-gateway-ca}
{{- end }}
{{- end }}
