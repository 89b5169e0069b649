# Prometheus rules for a cluster of Lectern. They expect the jobs `lectern` (nodes) and `lectern-tutor` (tutors).

groups:
  - name: lectern
    rules:
      - alert: LecternNodeDown
        expr: up{job="lectern"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.instance }} does not answer"
          description: "Of three nodes, one more stops the cluster. See `journalctl -u lectern` on that machine."

      - alert: LecternNoLeader
        expr: lectern_raft_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} hears of no leader"
          description: "This node is cut off, or a majority is missing and no changes are accepted. See `lectern-monitor status`."

      - alert: LecternStalled
        expr: lectern_raft_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} completes no writes"
          description: "Its disk hangs, or its entries reach no majority. If it leads, nobody can submit. See `lectern-monitor doctor`."

      - alert: LecternFilesBlocked
        # Only the leader's view counts. Without its instance, the alert lasts through a change of leader.
        expr: max by (job, cause) (lectern_files_blocked and on (job, instance) lectern_raft_is_leader == 1) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Students' files don't get in: {{ $labels.cause }}"
          description: "Most disks are below their reserve, or large packets don't reach the leader. See `lectern-monitor doctor`."

      - alert: LecternNotReplicating
        expr: lectern_membership_not_replicating > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A member does not replicate from {{ $labels.instance }}"
          description: "It can't replace another node, even if it runs. See `lectern-monitor doctor`."

      - alert: LecternLostHistory
        expr: lectern_history_conflicts > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows of a node that was restored from an old copy"
          description: "Keep all data directories. See `lectern-monitor doctor`."

      - alert: LecternDiskDamaged
        expr: lectern_disk_damaged > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has a damaged file"
          description: "See `lectern-monitor doctor`."

      - alert: LecternBackupDamaged
        expr: lectern_backup_damaged > 0
        labels: {severity: critical}
        annotations:
          summary: "The backup of {{ $labels.instance }} failed its verification"
          description: "`systemctl start lectern-backup` replaces damaged files. Check both disks."

      - alert: LecternBackupFailed
        expr: lectern_backup_step_failed > 0
        labels: {severity: critical}
        annotations:
          summary: "The step {{ $labels.step }} of the backup job failed on {{ $labels.instance }}"
          description: "`lectern-monitor doctor` shows the error."

      - alert: LecternPanics
        expr: increase(lectern_panics_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A call to {{ $labels.instance }} met a bug"
          description: "Only that call failed. Please report the backtrace in the node's log."

      - alert: LecternNodeBehind
        expr: max by (job) (lectern_raft_commit_index) - on (job) group_right () lectern_raft_applied_index > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: "Its disk or network is slow, or it waits for a snapshot. See `lectern-monitor status`."

      - alert: LecternDamage
        expr: increase(lectern_damaged_reads_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} read damaged data"
          description: "The node checks its whole disk now. `lectern-monitor doctor` shows the result."

      - alert: LecternScrubOverdue
        expr: time() - lectern_scrub_finished_seconds > 14 * 86400
        for: 2d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not checked its disk for two weeks"
          description: "Damage would go unnoticed. See the node's log, and scrub_days in server.toml."

      - alert: LecternDiskNearlyFull
        expr: lectern_disk_free_bytes < 1.5 * lectern_disk_reserve_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free"
          description: "Uploads are refused when most nodes have no more than their reserve. Make room, or use a larger disk."

      - alert: LecternSlowDisk
        expr: increase(lectern_raft_disk_hand_overs_total[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gave leadership away because of its disk"
          description: "Its disk is slow or nearly full. Other nodes lead meanwhile."

      - alert: LecternPurgeOverdue
        expr: lectern_purge_pending == 1
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} still has deleted data in its files"
          description: "`lectern-monitor status --json` shows the step that its purge waits at."

      - alert: LecternBackupOverdue
        # Over two days, so that it also counts while the node that makes the backups is down.
        expr: time() - max by (job) (max_over_time(lectern_backup_finished_seconds[2d])) > 2 * 86400
        for: 1h
        labels: {severity: critical}
        annotations:
          summary: "The newest backup is older than two days"
          description: "See `systemctl status lectern-backup` on the node that makes backups."

      - alert: LecternClockOff
        expr: abs(lectern_clock_offset_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value }} s"
          description: "A node that is off by more than a second cannot lead. Check its time synchronisation."

      - alert: LecternTimeUnconfirmed
        expr: lectern_time_confirmed == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Nothing confirms the time of {{ $labels.instance }}"
          description: "No exam opens, and receipts carry an unconfirmed time. Check the time synchronisation of all nodes."

      - alert: LecternClusterTimeOff
        expr: abs(lectern_cluster_time_seconds - timestamp(lectern_cluster_time_seconds)) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Cluster time at {{ $labels.instance }} is off by {{ $value }} s from Prometheus's clock"
          description: "Deadlines and exams follow cluster time. Compare the clocks of all machines."

      - alert: LecternCertificateExpires
        expr: lectern_tls_certificate_expiry_seconds - time() < 21 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Renew {{ $labels.file }} with `lectern-server certs`. A node with an expired certificate does not start."

      - alert: LecternCertificatesUnreadable
        expr: increase(lectern_tls_reloads_total{result="failed"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read its new certificates"
          description: "It keeps the old ones. Its log says which file does not fit."

      - alert: LecternConnectionsRefused
        expr: sum by (instance, listener, reason) (increase(lectern_refused_connections_total[15m])) > 50
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} refuses connections: {{ $labels.reason }}"
          description: "A certificate is wrong, or somebody calls who should not. The node's log names the addresses."

      - alert: LecternCallsFail
        expr: >-
          sum by (instance) (rate(lectern_rpc_requests_total{code=~"INTERNAL|DATA_LOSS|UNKNOWN"}[10m])) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Calls to {{ $labels.instance }} fail with internal errors"
          description: "The node's log says why."

      - alert: LecternOpenFilesNearlyUsedUp
        expr: process_open_fds{job="lectern"} > 0.8 * process_max_fds{job="lectern"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} files open"
          description: "New connections will be refused. Raise LimitNOFILE in the unit."

      - alert: LecternRestarts
        expr: changes(process_start_time_seconds{job="lectern"}[1h]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} restarts again and again"
          description: "See `journalctl -u lectern` on that machine."

      - alert: LecternMixedVersions
        expr: count by (job) (count by (job, version) (lectern_build_info)) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "Nodes run different releases"
          description: "Finish the upgrade. Nodes of different data formats can't replace each other."

      - alert: LecternSearchFull
        expr: lectern_search_full == 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "The search index of {{ $labels.instance }} is full"
          description: "New things are found by their titles only. Raise search_mib in server.toml, or make room on the disk."

  - name: lectern-autograder
    rules:
      - alert: LecternTestsWait
        expr: min(lectern_autograder_oldest_wait_seconds) > 600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A test run has waited for a runner for over ten minutes"
          description: "Run `lectern-monitor doctor`. If all runners work, add one."

  - name: lectern-tutor
    rules:
      - alert: LecternTutorDown
        expr: up{job="lectern-tutor"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Tutor {{ $labels.instance }} does not answer"
          description: "See `journalctl -u lectern-tutor` on that machine."

      - alert: LecternTutorWithoutModel
        expr: lectern_tutor_breaker_open == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The model of tutor {{ $labels.instance }} fails"
          description: "Students get quotations only. Run `lectern-tutor doctor`."

      - alert: LecternTutorCutsPrompts
        expr: increase(lectern_tutor_cut_prompts_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The model of tutor {{ $labels.instance }} lost the beginning of a prompt"
          description: "Raise OLLAMA_CONTEXT_LENGTH, or lower ollama.context in tutor.toml."
