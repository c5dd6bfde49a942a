# Three nodes on one machine. --profile resp adds a gateway for Redis clients, and
# --profile monitoring Prometheus and Grafana.
# docs/containers.md shows it in use.
#
#   SILKKV_IMAGE      an image that exists; otherwise it is built from the sources
#   BASE_IMAGE, BUILD_IMAGE   what it is built on, see ops/docker/Dockerfile
x-node: &node
  image: ${SILKKV_IMAGE:-silkkv:0.6.0}
  build:
    context: ../..
    dockerfile: ops/docker/Dockerfile
    args:
      BASE_IMAGE: ${BASE_IMAGE:-eclipse-temurin:25-jre}
      BUILD_IMAGE: ${BUILD_IMAGE:-maven:3-eclipse-temurin-25}
  restart: on-failure
  # node.shutdown-millis, and time to close files.
  stop_grace_period: 30s
  # The launcher gives Java what fits in here.
  mem_limit: 1280m

services:
  n1:
    <<: *node
    hostname: n1
    environment: {SILKKV_NODE_ID: n1}
    ports: ["127.0.0.1:7400:7400", "127.0.0.1:7402:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n1:/var/lib/silkkv"]
  n2:
    <<: *node
    hostname: n2
    environment: {SILKKV_NODE_ID: n2}
    ports: ["127.0.0.1:7410:7400", "127.0.0.1:7412:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n2:/var/lib/silkkv"]
  n3:
    <<: *node
    hostname: n3
    environment: {SILKKV_NODE_ID: n3}
    ports: ["127.0.0.1:7420:7400", "127.0.0.1:7422:7402"]
    volumes: ["./node.yaml:/etc/silkkv/node.yaml:ro", "n3:/var/lib/silkkv"]
  # redis://127.0.0.1:6379. The image's health check asks port 7402.
  resp:
    <<: *node
    profiles: [resp]
    command: [resp, "--endpoint=n1:7400,n2:7400,n3:7400", "--listen=0.0.0.0:6379", "--metrics=0.0.0.0:7402", --allow-non-loopback]
    depends_on: [n1, n2, n3]
    ports: ["127.0.0.1:6379:6379"]
  # http://127.0.0.1:9090, alerts included.
  prometheus:
    profiles: [monitoring]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    restart: on-failure
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../dashboards/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus
  # http://127.0.0.1:3000, without a login: it only looks.
  grafana:
    profiles: [monitoring]
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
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
