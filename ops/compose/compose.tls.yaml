# Adds TLS and access control to compose.yaml; see docs/containers.md.
x-settings: &settings
  SILKKV_TLS_CERT: /etc/silkkv/tls/node.crt
  SILKKV_TLS_KEY: /etc/silkkv/tls/node.key
  SILKKV_TLS_CA: /etc/silkkv/tls/ca.crt
  SILKKV_TLS_CLIENT_CA: /etc/silkkv/tls/client-ca.crt
  SILKKV_ACCESS_ENFORCE: "true"
  # Commands in the container call as root. The node's key beside it has all rights anyway.
  SILKKV_CACERT: /etc/silkkv/tls/ca.crt
  SILKKV_CERT: /etc/silkkv/tls/client.root.crt
  SILKKV_KEY: /etc/silkkv/tls/client.root.key

x-after-certs: &after-certs
  certs: {condition: service_completed_successfully}

services:
  # Runs at every 'up'. No other container sees the keys of the CAs.
  certs:
    image: ${SILKKV_IMAGE:-silkkv:0.6.0}
    build:
      context: ../..
      dockerfile: ops/docker/Dockerfile
      args:
        BASE_IMAGE: ${BASE_IMAGE:-eclipse-temurin:25-jre}
        BUILD_IMAGE: ${BUILD_IMAGE:-maven:3-eclipse-temurin-25}
    # To give each key to the user that reads it.
    user: "0"
    network_mode: none
    healthcheck: {disable: true}
    entrypoint: [env]
    command: [bash, /etc/silkkv/install-certs]
    volumes:
      - ./install-certs:/etc/silkkv/install-certs:ro
      - certs:/var/lib/silkkv
      - n1-tls:/tls/n1
      - n2-tls:/tls/n2
      - n3-tls:/tls/n3
      - prometheus-tls:/tls/prometheus
  n1:
    depends_on: *after-certs
    environment: *settings
    volumes: ["n1-tls:/etc/silkkv/tls:ro"]
  n2:
    depends_on: *after-certs
    environment: *settings
    volumes: ["n2-tls:/etc/silkkv/tls:ro"]
  n3:
    depends_on: *after-certs
    environment: *settings
    volumes: ["n3-tls:/etc/silkkv/tls:ro"]
  # Clients give a token as their password. n1's certificate also names localhost and 127.0.0.1.
  resp:
    command:
      - resp
      - --endpoint=n1:7400,n2:7400,n3:7400
      - --cacert=/etc/silkkv/tls/ca.crt
      - --listen=0.0.0.0:6379
      - --metrics=0.0.0.0:7402
      - --tls-cert=/etc/silkkv/tls/node.crt
      - --tls-key=/etc/silkkv/tls/node.key
      - --auth=required
    volumes: ["n1-tls:/etc/silkkv/tls:ro"]
  prometheus:
    depends_on: *after-certs
    volumes:
      - ./prometheus.tls.yml:/etc/prometheus/prometheus.yml:ro
      - prometheus-tls:/etc/prometheus/tls:ro

volumes:
  certs:
  n1-tls:
  n2-tls:
  n3-tls:
  prometheus-tls:
