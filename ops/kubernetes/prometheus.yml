# A scrape job that fits ../dashboards/alerts.yaml. Prometheus needs the right to list the pods of the
# namespace, and its own namespace needs the label silkkv.io/monitoring=true.
scrape_configs:
  - job_name: silkkv
    kubernetes_sd_configs:
      - role: pod
        namespaces: {names: [silkkv]}
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
        regex: silkkv;http
        action: keep
      # The name outlasts a restart of the pod, and its certificate has it.
      - source_labels: [__meta_kubernetes_pod_name, __meta_kubernetes_namespace]
        regex: (.+);(.+)
        replacement: $1.silkkv-nodes.$2.svc:7402
        target_label: __address__
      # Tells clusters apart, also while their pods do not answer.
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
    scheme: https
    tls_config: {ca_file: ca.crt}
    # Of a user with the role monitor.
    authorization: {credentials_file: prometheus.token}
