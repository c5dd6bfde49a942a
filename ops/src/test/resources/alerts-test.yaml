# For promtool test rules. A fault of n1 lasts, and one of n2 passes.
rule_files: [../../../dashboards/alerts.yaml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - {series: 'silkkv_node_slow{instance="n1", reason="cpu"}', values: 1+0x8}
      - {series: 'silkkv_node_slow{instance="n1", reason="disk"}', values: 0+0x8}
      - {series: 'silkkv_node_slow{instance="n2", reason="disk"}', values: 0+0x5 1 1 1}
      - {series: 'silkkv_node_cut_links{instance="n1"}', values: 2+0x8}
      - {series: 'silkkv_node_cut_links{instance="n2"}', values: 1 1 1 0+0x5}
      - {series: 'silkkv_group_stalled_seconds{instance="n1", group="2"}', values: 5+15x8}
      - {series: 'silkkv_group_stalled_seconds{instance="n2", group="3"}', values: 0+0x7 5}
      - {series: 'silkkv_group_apply_lag_seconds{instance="n1", group="2"}', values: 4+1x8}
      - {series: 'silkkv_group_apply_lag_seconds{instance="n2", group="2"}', values: 0.5+0x6 9 9}
    alert_rule_test:
      - alertname: ApplyLag
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: n1, group: "2", severity: warning}
            exp_annotations:
              summary: n1 applies the log of group 2 12 s late
              runbook: docs/operate/runbooks.md#applylag
      - alertname: CommitsStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: {group: "2", severity: critical}
            exp_annotations:
              summary: group 2 has a leader and writes to commit, but commits none
              runbook: docs/operate/runbooks.md#commitsstalled
      - alertname: NodeSlow
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: n1, reason: cpu, severity: warning}
            exp_annotations:
              summary: "n1 is slower than the other nodes: cpu"
              runbook: docs/operate/runbooks.md#nodeslow
      - alertname: LinkCut
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: n1, severity: warning}
            exp_annotations:
              summary: n1 cannot reach a node that others can reach
              runbook: docs/operate/runbooks.md#linkcut
  - name: overload that lasts, with or without refusals, but no burst
    interval: 30s
    input_series:
      - {series: 'silkkv_node_overloaded{instance="n1"}', values: 1 1 1 0 1+0x16}
      - {series: 'silkkv_node_overloaded{instance="n2"}', values: 0+0x16 1 1 1 1}
      - {series: 'silkkv_calls_failed_total{instance="n3", reason="overloaded"}', values: 0+300x20}
    alert_rule_test:
      - alertname: Overloaded
        eval_time: 9m
        exp_alerts:
          - exp_labels: {instance: n1, severity: warning}
            exp_annotations:
              summary: n1 refuses calls, or lets them wait long
              runbook: docs/operate/runbooks.md#overloaded
          - exp_labels: {instance: n3, severity: warning}
            exp_annotations:
              summary: n3 refuses calls, or lets them wait long
              runbook: docs/operate/runbooks.md#overloaded
