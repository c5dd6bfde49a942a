# Three nodes on one machine, with TLS and access control. --profile resp adds a gateway for Redis
# clients, and --profile monitoring Prometheus and Grafana.
# docs/operate/containers.md shows it in use.
#
#   SILKKV_IMAGE      an image that exists; otherwise it is built here
#   BASE_IMAGE, BUILD_IMAGE   what it is built on, see ops/docker/Dockerfile
x-image: &image
  image: ${SILKKV_IMAGE:-silkkv:0.7.0}
  build:
    context: ../..
    dockerfile: ops/docker/Dockerfile
    args:
      BASE_IMAGE: ${BASE_IMAGE:-eclipse-temurin:25-jre}
      BUILD_IMAGE: ${BUILD_IMAGE:-maven:3-eclipse-temurin-25}

x-after-certs: &after-certs
  certs: {condition: service_completed_successfully}

x-server: &server
  <<: *image
  depends_on: *after-certs
  restart: on-failure
  # node.shutdown-millis, and time to close files.
  stop_grace_period: 30s
  # The launcher gives Java what fits in here.
  mem_limit: 1280m

x-as-root: &as-root
  SILKKV_CACERT: /etc/silkkv/tls/ca.crt
  SILKKV_CERT: /etc/silkkv/tls/client.root.crt
  SILKKV_KEY: /etc/silkkv/tls/client.root.key

x-settings: &settings
  # For commands in the container. The node's key beside root's has all permissions anyway.
  <<: *as-root
  SILKKV_TLS_CERT: /etc/silkkv/tls/node.crt
  SILKKV_TLS_KEY: /etc/silkkv/tls/node.key
  SILKKV_TLS_CA: /etc/silkkv/tls/ca.crt
  SILKKV_TLS_CLIENT_CA: /etc/silkkv/tls/client-ca.crt
  SILKKV_ACCESS_ENFORCE: "true"
  # Unset, unless your shell or .env has them. See "Without TLS" in docs/operate/containers.md.
  SILKKV_TLS_MODE:
  SILKKV_NODE_ALLOW_NON_LOOPBACK:

services:
  # Runs at every 'up'. No other container sees the keys of the CAs.
  certs:
    <<: *image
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
      - root-tls:/tls/root
      - resp-tls:/tls/resp
      - prometheus-tls:/tls/prometheus
  n1:
    <<: *server
    hostname: n1
    environment: {<<: *settings, SILKKV_NODE_ID: n1}
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n1:/var/lib/silkkv", "n1-tls:/etc/silkkv/tls:ro"]
  n2:
    <<: *server
    hostname: n2
    environment: {<<: *settings, SILKKV_NODE_ID: n2}
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:7412:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n2:/var/lib/silkkv", "n2-tls:/etc/silkkv/tls:ro"]
  n3:
    <<: *server
    hostname: n3
    environment: {<<: *settings, SILKKV_NODE_ID: n3}
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:7422:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n3:/var/lib/silkkv", "n3-tls:/etc/silkkv/tls:ro"]
  # rediss://127.0.0.1:6379. It has no permissions of its own: clients give a token as their password.
  resp:
    <<: *server
    profiles: [resp]
    command:
      - resp
      - --endpoint=n1:7400,n2:7400,n3:7400
      - --cacert=/etc/silkkv/tls/ca.crt
      - --listen=0.0.0.0:6379
      # For the image's health check.
      - --metrics=127.0.0.1:7402
      - --tls-cert=/etc/silkkv/tls/gateway.resp.crt
      - --tls-key=/etc/silkkv/tls/gateway.resp.key
      - --auth=required
    depends_on: [n1, n2, n3]
    ports: ["127.0.0.1:6379:6379"]
    volumes: ["resp-tls:/etc/silkkv/tls:ro"]
  prometheus-user:
    <<: *image
    profiles: [monitoring]
    depends_on: [n1, n2, n3]
    restart: on-failure
    healthcheck: {disable: true}
    environment: {<<: *as-root, SILKKV_ENDPOINT: "n1:7400,n2:7400,n3:7400"}
    entrypoint: [bash, -c]
    command: ["silkkv user list --deadline 60 | grep -q '^prometheus ' || silkkv user add prometheus --role monitor"]
    volumes: ["root-tls:/etc/silkkv/tls:ro"]
  # http://127.0.0.1:9090, alerts included.
  prometheus:
    profiles: [monitoring]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.16.0}
    depends_on: *after-certs
    restart: on-failure
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../dashboards/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus-tls:/etc/prometheus/tls:ro
      - prometheus:/prometheus
  # http://127.0.0.1:3000, without a login: it is read-only.
  grafana:
    profiles: [monitoring]
    image: ${GRAFANA_IMAGE:-grafana/grafana:13.3.2}
    restart: on-failure
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/overview.json
    volumes:
      - ./grafana/datasource.yaml:/etc/grafana/provisioning/datasources/silkkv.yaml:ro
      - ./grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/silkkv.yaml:ro
      - ../dashboards:/var/lib/grafana/dashboards:ro

volumes:
  n1:
  n2:
  n3:
  prometheus:
  certs:
  n1-tls:
  n2-tls:
  n3-tls:
  root-tls:
  resp-tls:
  prometheus-tls:
