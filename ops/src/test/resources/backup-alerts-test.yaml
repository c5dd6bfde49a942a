# For promtool test rules. These span a day, so the rules are evaluated seldom.
rule_files: [../../../dashboards/alerts.yaml]
evaluation_interval: 5m
tests:
  - name: one backup at 0:05, which n2 has not read, and no restore points; silenced after 27 hours
    interval: 5m
    input_series:
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n1", kind="backup"}', values: 0 300+0x323 0+0x12}
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n2", kind="backup"}', values: 0+0x336}
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n1", kind="point"}', values: 0+0x336}
    alert_rule_test:
      - {alertname: BackupOld, eval_time: 26h}
      - {alertname: RestorePointOld, eval_time: 26h}
      - alertname: BackupOld
        eval_time: 27h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: the last backup or restore point is 1d 2h 55m 0s old
              runbook: docs/operate/runbooks.md#backupold
      - {alertname: BackupOld, eval_time: 27h30m}
  - name: restore points that stop after half an hour, beside a node with an old copy
    interval: 1m
    input_series:
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n1", kind="point"}', values: 0+60x30 1800+0x30}
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n2", kind="point"}', values: 0 60+0x60}
    alert_rule_test:
      - {alertname: RestorePointOld, eval_time: 40m}
      - alertname: RestorePointOld
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: the last restore point is 20m 0s old
              runbook: docs/operate/runbooks.md#restorepointold
  - name: restore points go on, but the base that is due at 1:00 takes until 4:00
    interval: 5m
    input_series:
      - {series: 'silkkv_backup_last_timestamp_seconds{instance="n1", kind="point"}', values: 0+300x60}
      - {series: 'silkkv_backup_base_due_timestamp_seconds{instance="n1"}', values: 3600+0x47 90000+0x12}
      - {series: 'silkkv_backup_base_due_timestamp_seconds{instance="n2"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: BaseBackupLate, eval_time: 3h}
      - alertname: BaseBackupLate
        eval_time: 3h30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: a base backup has been due for 2h 30m 0s
              runbook: docs/operate/runbooks.md#basebackuplate
      - {alertname: BaseBackupLate, eval_time: 4h10m}
