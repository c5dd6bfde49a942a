# Alerts for Prometheus; it scrapes /metrics of every node as job silkkv. Each has a paragraph of its
# name in docs/operate/runbooks.md. In a rolling upgrade, load them once all nodes show silkkv_node_info.
#
# Prometheus may scrape other programs and other clusters too. So a metric that is not SilkKV's own names
# the job, and every aggregation keeps the labels job, cluster and namespace. A rule that compares nodes
# also keeps cluster_id, which it takes from silkkv_node_info; "or" keeps the nodes that do not show one.
groups:
  - name: silkkv
    rules:
      - alert: NodeDown
        expr: up{job="silkkv"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/operate/runbooks.md#nodedown
      - alert: NodeMissing
        expr: >-
          max_over_time(count by (job, cluster, namespace) (up{job="silkkv"})[1h:1m])
          - (count by (job, cluster, namespace) (up{job="silkkv"})
            or 0 * max_over_time(count by (job, cluster, namespace) (up{job="silkkv"})[1h:1m])) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes have vanished from the scrape targets"
          runbook: docs/operate/runbooks.md#nodemissing
      - alert: NodeNotReady
        expr: silkkv_node_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been up for ten minutes and is not ready"
          runbook: docs/operate/runbooks.md#nodenotready
      - alert: NoQuorum
        expr: >-
          sum by (job, cluster, namespace, cluster_id, group) (
            silkkv_group_role{role="leader"} * ignoring (group, role, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_group_role{role="leader"}
          ) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has no leader: its shards neither read nor write"
          runbook: docs/operate/runbooks.md#noquorum
      - alert: CommitsStalled
        expr: >-
          max by (job, cluster, namespace, cluster_id, group) (
            silkkv_group_stalled_seconds * ignoring (group, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_group_stalled_seconds
          ) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "group {{ $labels.group }} has a leader and writes to commit, but commits none"
          runbook: docs/operate/runbooks.md#commitsstalled
      - alert: LeaderFlapping
        expr: >-
          max by (job, cluster, namespace, cluster_id, group) (
            changes(silkkv_group_term[15m]) * ignoring (group, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) changes(silkkv_group_term[15m])
          ) > 4
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} had {{ $value }} elections in 15 minutes"
          runbook: docs/operate/runbooks.md#leaderflapping
      - alert: ReplicaLag
        expr: >-
          max by (job, cluster, namespace, cluster_id, group) (
            silkkv_group_committed_index * ignoring (group, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_group_committed_index
          ) - on (job, cluster, namespace, cluster_id, group) group_right () (
            silkkv_group_applied_index * ignoring (group, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_group_applied_index
          ) > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind in group {{ $labels.group }}"
          runbook: docs/operate/runbooks.md#replicalag
      - alert: ApplyLag
        expr: silkkv_group_apply_lag_seconds > 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} applies the log of group {{ $labels.group }} {{ $value }} s late"
          runbook: docs/operate/runbooks.md#applylag
      - alert: ShardsLacking
        expr: silkkv_group_shards_lacking > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} shards of group {{ $labels.group }}"
          runbook: docs/operate/runbooks.md#shardslacking
      - alert: PlacementAlarm
        expr: silkkv_placement_alarms > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "too many nodes are silent, so {{ $labels.instance }} replaces none"
          runbook: docs/operate/runbooks.md#placementalarm
      - alert: DebtGrowing
        expr: >-
          sum by (job, cluster, namespace, instance) (silkkv_engine_debt_bytes) > 4e9
          and sum by (job, cluster, namespace, instance) (deriv(silkkv_engine_debt_bytes[30m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "compaction of {{ $labels.instance }} is {{ $value | humanize1024 }}B behind, and more by the hour"
          runbook: docs/operate/runbooks.md#debtgrowing
      - alert: DiskWatermark
        expr: disk_free_bytes{job="silkkv"} / disk_total_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          runbook: docs/operate/runbooks.md#diskwatermark
      - alert: DiskFull
        expr: disk_free_bytes{job="silkkv"} / disk_total_bytes < 0.05
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          runbook: docs/operate/runbooks.md#diskfull
      - alert: WritesRefused
        expr: silkkv_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no free space on its disk: its shards take deletes only"
          runbook: docs/operate/runbooks.md#writesrefused
      - alert: DiskSlow
        expr: silkkv_disk_slow == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is too slow for leaders"
          runbook: docs/operate/runbooks.md#diskslow
      - alert: NodeSlow
        expr: silkkv_node_slow == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is slower than the other nodes: {{ $labels.reason }}"
          runbook: docs/operate/runbooks.md#nodeslow
      - alert: LinkCut
        expr: silkkv_node_cut_links > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a node that others can reach"
          runbook: docs/operate/runbooks.md#linkcut
      - alert: FsyncSlow
        expr: >-
          sum by (job, cluster, namespace, instance) (rate(silkkv_raft_log_sync_seconds_sum[5m]))
          / sum by (job, cluster, namespace, instance) (rate(silkkv_raft_log_sync_seconds_count[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync its log"
          runbook: docs/operate/runbooks.md#fsyncslow
      - alert: SlowCalls
        expr: >-
          histogram_quantile(0.99, sum by (le, job, cluster, namespace, instance, class)
          (rate(silkkv_call_seconds_bucket{class=~"short_.*"}[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "p99 of {{ $labels.class }} at {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#slowcalls
      - alert: Overloaded
        expr: >-
          max by (job, cluster, namespace, instance) (max_over_time(silkkv_node_overloaded[1m])) == 1
          or sum by (job, cluster, namespace, instance) (rate(silkkv_calls_failed_total{reason="overloaded"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses calls, or lets them wait long"
          runbook: docs/operate/runbooks.md#overloaded
      - alert: OldTransactionLock
        expr: silkkv_transactions_oldest_lock_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "a transaction has kept keys locked on {{ $labels.instance }} for {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#oldtransactionlock
      - alert: DamagedReplica
        expr: silkkv_replica_damaged == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a file of shard {{ $labels.shard }} that cannot be read"
          runbook: docs/operate/runbooks.md#damagedreplica
      - alert: RepairedReplica
        expr: increase(silkkv_replica_repairs_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} replaced damaged files of shard {{ $labels.shard }}"
          runbook: docs/operate/runbooks.md#repairedreplica
      - alert: Restarts
        expr: changes(process_start_time_seconds{job="silkkv"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in half an hour"
          runbook: docs/operate/runbooks.md#restarts
      - alert: OpenFiles
        expr: process_files_open_files{job="silkkv"} / process_files_max_files > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          runbook: docs/operate/runbooks.md#openfiles
      - alert: LongPauses
        expr: max by (job, cluster, namespace, instance) (jvm_gc_pause_seconds_max{job="silkkv"}) > 0.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the collector of {{ $labels.instance }} stopped it for {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#longpauses
      - alert: CertificateExpiring
        expr: silkkv_tls_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "tls.{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#certificateexpiring
      - alert: CertificateReloadFailing
        expr: silkkv_tls_reload_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has broken TLS files and would not start again"
          runbook: docs/operate/runbooks.md#certificatereloadfailing
      - alert: AccessRulesStale
        expr: silkkv_access_rules_age_seconds > 30 and silkkv_access_enforced == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "revocations have not reached {{ $labels.instance }} for {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#accessrulesstale
      - alert: AuditLinesDropped
        expr: increase(silkkv_audit_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} dropped lines of its audit log"
          runbook: docs/operate/runbooks.md#auditlinesdropped
      - alert: BackupOld
        expr: >-
          time() - (max by (job, cluster, namespace, cluster_id) (
            silkkv_backup_last_timestamp_seconds * ignoring (kind, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_backup_last_timestamp_seconds
          ) > 0) > 26 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the last backup or restore point is {{ $value | humanizeDuration }} old"
          runbook: docs/operate/runbooks.md#backupold
      - alert: RestorePointOld
        expr: >-
          time() - (max by (job, cluster, namespace, cluster_id) (
            silkkv_backup_last_timestamp_seconds{kind="point"} * ignoring (kind, cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_backup_last_timestamp_seconds{kind="point"}
          ) > 0) > 10 * 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the last restore point is {{ $value | humanizeDuration }} old"
          runbook: docs/operate/runbooks.md#restorepointold
      - alert: BaseBackupLate
        expr: >-
          time() - (max by (job, cluster, namespace, cluster_id) (
            silkkv_backup_base_due_timestamp_seconds * ignoring (cluster_id) group_left (cluster_id) silkkv_node_info
            or ignoring (cluster_id) silkkv_backup_base_due_timestamp_seconds
          ) > 0) > 2 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a base backup has been due for {{ $value | humanizeDuration }}"
          runbook: docs/operate/runbooks.md#basebackuplate
