# What the alert rules say: promtool test rules lectern-alerts.yml

rule_files: [../examples/lectern-alerts.yml]
evaluation_interval: 5m
tests:
  - name: A backup of the last two days counts while the node that made it is down.
    interval: 5m
    input_series:
      - {series: 'lectern_backup_finished_seconds{job="lectern",instance="n1"}', values: '170000+0x576 _x100'}
      - {series: 'lectern_backup_finished_seconds{job="lectern",instance="n2"}', values: '0+0x700'}
    alert_rule_test:
      - {eval_time: 52h, alertname: LecternBackupOverdue, exp_alerts: []}

  - name: Three days without a backup are too many.
    interval: 5m
    input_series:
      - {series: 'lectern_backup_finished_seconds{job="lectern",instance="n1"}', values: '3600+0x900'}
      - {series: 'lectern_backup_finished_seconds{job="lectern",instance="n2"}', values: '0+0x900'}
    alert_rule_test:
      - eval_time: 72h
        alertname: LecternBackupOverdue
        exp_alerts:
          - exp_labels: {job: lectern, severity: critical}
            exp_annotations:
              summary: "The newest backup is older than two days"
              description: "See `systemctl status lectern-backup` on the node that makes backups."

  - name: One node of three that is down, and one that hears of no leader, are told apart.
    interval: 1m
    input_series:
      - {series: 'up{job="lectern",instance="n1"}', values: '0+0x20'}
      - {series: 'up{job="lectern",instance="n2"}', values: '1+0x20'}
      - {series: 'lectern_raft_leader{job="lectern",instance="n2"}', values: '0+0x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: LecternNodeDown
        exp_alerts:
          - exp_labels: {job: lectern, instance: n1, severity: critical}
            exp_annotations:
              summary: "Node n1 does not answer"
              description: "Of three nodes, one more stops the cluster. See `journalctl -u lectern` on that machine."
      - eval_time: 10m
        alertname: LecternNoLeader
        exp_alerts:
          - exp_labels: {job: lectern, instance: n2, severity: critical}
            exp_annotations:
              summary: "n2 hears of no leader"
              description: "This node is cut off, or a majority is missing and no changes are accepted. See `lectern-monitor status`."

  - name: A stall is reported if it lasts.
    interval: 1m
    input_series:
      - {series: 'lectern_raft_stalled{job="lectern",instance="n1"}', values: '0+0x4 1 0+0x3 1+0x10'}
    alert_rule_test:
      - {eval_time: 5m, alertname: LecternStalled, exp_alerts: []}
      - eval_time: 12m
        alertname: LecternStalled
        exp_alerts:
          - exp_labels: {job: lectern, instance: n1, severity: critical}
            exp_annotations:
              summary: "n1 completes no writes"
              description: "Its disk hangs, or its entries reach no majority. If it leads, nobody can submit. See `lectern-monitor doctor`."

  - name: Blocked files are reported if the leader says so.
    interval: 1m
    input_series:
      - {series: 'lectern_raft_is_leader{job="lectern",instance="n1"}', values: '1+0x15'}
      - {series: 'lectern_raft_is_leader{job="lectern",instance="n2"}', values: '0+0x15'}
      - {series: 'lectern_files_blocked{job="lectern",instance="n1",cause="disks_full"}', values: '0+0x7 1+0x7'}
      - {series: 'lectern_files_blocked{job="lectern",instance="n2",cause="disks_full"}', values: '1+0x15'}
    alert_rule_test:
      - {eval_time: 5m, alertname: LecternFilesBlocked, exp_alerts: []}
      - eval_time: 15m
        alertname: LecternFilesBlocked
        exp_alerts:
          - exp_labels: {job: lectern, cause: disks_full, severity: critical}
            exp_annotations:
              summary: "Students' files don't get in: disks_full"
              description: "Most disks are below their reserve, or large packets don't reach the leader. See `lectern-monitor doctor`."

  - name: A member that stops replicating is reported, unless it only restarts.
    interval: 1m
    input_series:
      - {series: 'lectern_membership_not_replicating{job="lectern",instance="n1"}', values: '0+0x4 1 0+0x3 1+0x10'}
    alert_rule_test:
      - {eval_time: 5m, alertname: LecternNotReplicating, exp_alerts: []}
      - eval_time: 20m
        alertname: LecternNotReplicating
        exp_alerts:
          - exp_labels: {job: lectern, instance: n1, severity: critical}
            exp_annotations:
              summary: "A member does not replicate from n1"
              description: "It can't replace another node, even if it runs. See `lectern-monitor doctor`."

  - name: A failed step of the backup job is named.
    interval: 5m
    input_series:
      - {series: 'lectern_backup_step_failed{job="lectern",instance="n1",step="backup"}', values: '0+0x4'}
      - {series: 'lectern_backup_step_failed{job="lectern",instance="n1",step="prune"}', values: '0 1+0x3'}
    alert_rule_test:
      - eval_time: 10m
        alertname: LecternBackupFailed
        exp_alerts:
          - exp_labels: {job: lectern, instance: n1, step: prune, severity: critical}
            exp_annotations:
              summary: "The step prune of the backup job failed on n1"
              description: "`lectern-monitor doctor` shows the error."
