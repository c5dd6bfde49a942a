# For promtool test rules. One Prometheus scrapes several clusters, and an application.
rule_files: [../../../dashboards/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: clusters that differ only in their ids; a is in trouble, and b is far ahead of c
    interval: 1m
    input_series:
      - {series: 'silkkv_node_info{job="silkkv", instance="a1", cluster_id="a"}', values: 1+0x20}
      - {series: 'silkkv_node_info{job="silkkv", instance="a2", cluster_id="a"}', values: 1+0x20}
      - {series: 'silkkv_node_info{job="silkkv", instance="b1", cluster_id="b"}', values: 1+0x20}
      - {series: 'silkkv_node_info{job="silkkv", instance="b2", cluster_id="b"}', values: 1+0x20}
      - {series: 'silkkv_node_info{job="silkkv", instance="c1", cluster_id="c"}', values: 1+0x20}
      - {series: 'silkkv_group_role{job="silkkv", instance="a1", group="1", role="leader"}', values: 0+0x20}
      - {series: 'silkkv_group_role{job="silkkv", instance="b1", group="1", role="leader"}', values: 1+0x20}
      - {series: 'silkkv_group_role{job="silkkv", instance="b2", group="1", role="leader"}', values: 0+0x20}
      - {series: 'silkkv_group_stalled_seconds{job="silkkv", instance="a1", group="2"}', values: 9+0x20}
      - {series: 'silkkv_group_term{job="silkkv", instance="a1", group="1"}', values: 1 2 3 4 5 6+0x15}
      - {series: 'silkkv_group_committed_index{job="silkkv", instance="a1", group="1"}', values: 30000+0x20}
      - {series: 'silkkv_group_applied_index{job="silkkv", instance="a2", group="1"}', values: 10000+0x20}
      - {series: 'silkkv_group_committed_index{job="silkkv", instance="b1", group="1"}', values: 90000+0x20}
      - {series: 'silkkv_group_applied_index{job="silkkv", instance="b2", group="1"}', values: 90000+0x20}
      - {series: 'silkkv_group_committed_index{job="silkkv", instance="c1", group="1"}', values: 5+0x20}
      - {series: 'silkkv_group_applied_index{job="silkkv", instance="c1", group="1"}', values: 5+0x20}
    alert_rule_test:
      - alertname: NoQuorum
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: silkkv, cluster_id: a, group: "1", severity: critical}
            exp_annotations:
              summary: "group 1 has no leader: its shards neither read nor write"
              runbook: docs/operate/runbooks.md#noquorum
      - alertname: ReplicaLag
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: silkkv, cluster_id: a, instance: a2, group: "1", severity: warning}
            exp_annotations:
              summary: a2 is 20000 entries behind in group 1
              runbook: docs/operate/runbooks.md#replicalag
    promql_expr_test:
      - expr: count by (alertname, cluster_id) (ALERTS{alertname=~"CommitsStalled|LeaderFlapping"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CommitsStalled", cluster_id="a"}', value: 1}
          - {labels: '{alertname="LeaderFlapping", cluster_id="a"}', value: 1}
  - name: only b goes on with its backups
    interval: 1m
    input_series:
      - {series: 'silkkv_node_info{instance="a1", cluster_id="a"}', values: 1+0x1600}
      - {series: 'silkkv_node_info{instance="b1", cluster_id="b"}', values: 1+0x1600}
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="a1", kind="point"}', values: 1+0x1600}
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="b1", kind="point"}', values: 1+60x1600}
      - {series: 'silkkv_backup_base_due_timestamp_seconds{instance="a1"}', values: 1+0x1600}
      - {series: 'silkkv_backup_base_due_timestamp_seconds{instance="b1"}', values: 3600+60x1600}
    promql_expr_test:
      - expr: count by (alertname, cluster_id) (ALERTS)
        eval_time: 26h10m
        exp_samples:
          - {labels: '{alertname="BackupOld", cluster_id="a"}', value: 1}
          - {labels: '{alertname="RestorePointOld", cluster_id="a"}', value: 1}
          - {labels: '{alertname="BaseBackupLate", cluster_id="a"}', value: 1}
  - name: nodes without an id, of the same name; those of the namespace a and of the cluster east are in trouble
    interval: 1m
    input_series:
      - {series: 'silkkv_group_role{namespace="a", instance="n1", group="1", role="leader"}', values: 0+0x20}
      - {series: 'silkkv_group_role{namespace="b", instance="n1", group="1", role="leader"}', values: 1+0x20}
      - {series: 'silkkv_raft_log_sync_seconds_sum{cluster="east", instance="n1"}', values: 0+6x20}
      - {series: 'silkkv_raft_log_sync_seconds_count{cluster="east", instance="n1"}', values: 0+60x20}
      - {series: 'silkkv_raft_log_sync_seconds_sum{cluster="west", instance="n1"}', values: 0+6x20}
      - {series: 'silkkv_raft_log_sync_seconds_count{cluster="west", instance="n1"}', values: 0+6000x20}
      - {series: 'up{job="silkkv", namespace="a", instance="n1"}', values: 1+0x5 stale}
      - {series: 'up{job="silkkv", namespace="b", instance="n1"}', values: 1+0x20}
      - {series: 'up{job="silkkv", namespace="b", instance="n2"}', values: _x6 1+0x14}
    promql_expr_test:
      - expr: count by (alertname, cluster, namespace) (ALERTS)
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="NoQuorum", namespace="a"}', value: 1}
          - {labels: '{alertname="NodeMissing", namespace="a"}', value: 1}
          - {labels: '{alertname="FsyncSlow", cluster="east"}', value: 1}
  - name: the full disks of a node, a gateway and an application
    interval: 1m
    input_series:
      - {series: 'disk_free_bytes{job="silkkv", instance="n1"}', values: 1+0x10}
      - {series: 'disk_total_bytes{job="silkkv", instance="n1"}', values: 100+0x10}
      - {series: 'disk_free_bytes{job="silkkv-resp", instance="g1"}', values: 1+0x10}
      - {series: 'disk_total_bytes{job="silkkv-resp", instance="g1"}', values: 100+0x10}
      - {series: 'disk_free_bytes{job="shop", instance="s1"}', values: 1+0x10}
      - {series: 'disk_total_bytes{job="shop", instance="s1"}', values: 100+0x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS)
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="DiskFull", instance="n1"}', value: 1}
          - {labels: '{alertname="DiskWatermark", instance="n1"}', value: 1}
