global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: silkkv
    scheme: https
    # The service prometheus-user adds its user.
    tls_config:
      ca_file: tls/ca.crt
      cert_file: tls/client.prometheus.crt
      key_file: tls/client.prometheus.key
    static_configs:
      - targets: ["n1:7402", "n2:7402", "n3:7402"]
