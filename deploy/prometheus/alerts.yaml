# Alerts for Kvorum. They expect one job per cluster (and namespace, on Kubernetes), with "kvorum" in its name.
# The label raft_group exists only in a cluster of several groups.
# Each `runbook` is a section of the manual, and `help` the command that prints it.
# Test changes with `promtool test rules alerts.test.yaml`.
groups:
  - name: kvorum-availability
    rules:
      - alert: KvorumClusterDown
        expr: max by (namespace, job) (up{job=~".*kvorum.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No node of {{ $labels.job }} can be scraped.'
          runbook: docs/operations/runbook.md#a-node-is-down
          help: kvorum help a-node-is-down

      # Without pods there are no targets, so `up` vanishes instead of becoming 0. The first part names a cluster for a
      # day; older charts scraped replicas as the job NAME-reads. The second part fires while there is no cluster at all.
      - alert: KvorumTargetsAbsent
        expr: |
          (
            group by (namespace, job) (last_over_time(up{job=~".*kvorum.*", job!~".*-reads"}[1d]))
            unless on (namespace, job) up{job=~".*kvorum.*"}
          )
          or absent({job=~".*kvorum.*"})
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: 'Prometheus finds no node of {{ or $labels.job "Kvorum" }} to scrape.'
          runbook: docs/operations/runbook.md#a-node-is-down
          help: kvorum help a-node-is-down

      - alert: KvorumNodeDown
        expr: up{job=~".*kvorum.*"} == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot be scraped.'
          runbook: docs/operations/runbook.md#a-node-is-down
          help: kvorum help a-node-is-down

      # Also covers a node that service discovery no longer lists.
      - alert: KvorumMemberUnreachable
        expr: max by (namespace, job, raft_group, peer) (kvorum_raft_peer_up) == 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.peer }} does not respond to the leader of {{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }}.'
          runbook: docs/operations/runbook.md#a-node-is-down
          help: kvorum help a-node-is-down

      - alert: KvorumNoLeader
        expr: max by (namespace, job, raft_group) (kvorum_raft_has_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} has no leader, so writes and strong reads fail.'
          runbook: docs/operations/runbook.md#no-leader
          help: kvorum help no-leader

      - alert: KvorumNoFailureTolerated
        expr: |
          max by (namespace, job, raft_group) (kvorum_raft_failures_tolerated) == 0
          and max by (namespace, job, raft_group) (kvorum_raft_voters) > 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} loses its quorum if one more voter fails.'
          runbook: docs/operations/runbook.md#no-failure-is-tolerated
          help: kvorum help no-failure-is-tolerated

      # A rolling restart of three nodes may change the leader three times.
      - alert: KvorumFrequentElections
        expr: max by (namespace, job, raft_group) (increase(kvorum_raft_leader_changes_total[15m])) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} had {{ $value | printf "%.0f" }} leader changes in 15 minutes.'
          runbook: docs/operations/runbook.md#frequent-elections
          help: kvorum help frequent-elections

      - alert: KvorumMemberLags
        expr: max by (namespace, job, raft_group, peer) (kvorum_raft_peer_lag_entries) > 1000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.peer }} lacks {{ $value | humanize }} committed entries.'
          runbook: docs/operations/runbook.md#a-node-lags
          help: kvorum help a-node-lags

      - alert: KvorumApplyLags
        expr: kvorum_raft_unapplied_entries > 1000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize }} committed entries to apply.'
          runbook: docs/operations/runbook.md#a-node-lags
          help: kvorum help a-node-lags

      # A move seals a database for a moment, unless the target does not respond.
      - alert: KvorumDatabaseSealed
        expr: max by (namespace, job, raft_group) (kvorum_group_databases{state="sealed"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A database of {{ $labels.job }}/{{ $labels.raft_group }} stays sealed for a move, so its requests may fail.'
          runbook: docs/operations/runbook.md#a-move-is-stuck
          help: kvorum help a-move-is-stuck

  - name: kvorum-requests
    rules:
      # Only the codes that are the cluster's fault.
      - alert: KvorumRequestsFail
        expr: |
          sum by (namespace, job, raft_group) (rate(kvorum_request_errors_total{
            kind=~"read|write",
            code=~"NO_LEADER|OUTCOME_UNKNOWN|DEADLINE_EXCEEDED|OVERLOADED|DISK_FULL|TOO_STALE|DIVERGED"
          }[5m]))
          / sum by (namespace, job, raft_group) (rate(kvorum_requests_total{kind=~"read|write"}[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} fails {{ $value | humanizePercentage }} of reads and writes.'
          runbook: docs/operations/runbook.md#requests-fail
          help: kvorum help requests-fail

      - alert: KvorumRequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (namespace, job, raft_group, kind, le) (
            rate(kvorum_request_duration_seconds_bucket{kind=~"read|write"}[5m])
          )) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The p99 of a {{ $labels.kind }} on {{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} is {{ $value | humanizeDuration }}.'
          runbook: docs/operations/runbook.md#requests-are-slow
          help: kvorum help requests-are-slow

      - alert: KvorumQueueBacksUp
        expr: max by (namespace, job, database, topic) (kvorum_queue_oldest_message_age_seconds) > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A message in the queue "{{ $labels.topic }}" of {{ $labels.database }} has been due for {{ $value | humanizeDuration }}.'
          runbook: docs/operations/runbook.md#a-queue-backs-up
          help: kvorum help a-queue-backs-up

      - alert: KvorumDeadLetters
        expr: max by (namespace, job, database, topic) (kvorum_queue_dead_letters) > 0
        for: 5m
        labels:
          severity: info
        annotations:
          summary: 'The queue "{{ $labels.topic }}" of {{ $labels.database }} has {{ $value }} dead letters.'
          runbook: docs/operations/runbook.md#a-job-has-failed
          help: kvorum help a-job-has-failed

  - name: kvorum-nodes
    rules:
      - alert: KvorumDiskSlow
        expr: histogram_quantile(0.99, rate(kvorum_wal_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The p99 of fsync on {{ $labels.instance }} is {{ $value | humanizeDuration }}.'
          runbook: docs/operations/runbook.md#the-disk-is-slow
          help: kvorum help the-disk-is-slow

      - alert: KvorumDiskFull
        expr: kvorum_disk_low == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The disk of {{ $labels.instance }} is nearly full.'
          runbook: docs/operations/runbook.md#the-disk-is-full
          help: kvorum help the-disk-is-full

      - alert: KvorumDiskFillsUp
        expr: predict_linear(kvorum_disk_free_bytes[6h], 24 * 3600) < 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'At this rate the disk of {{ $labels.instance }} is full within a day.'
          runbook: docs/operations/runbook.md#the-disk-is-full
          help: kvorum help the-disk-is-full

      - alert: KvorumDatabaseNearQuota
        expr: max by (job, database) (kvorum_database_quota_ratio) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The database {{ $labels.database }} is near its limit on size.'
          runbook: docs/operations/runbook.md#a-database-is-near-its-quota
          help: kvorum help a-database-is-near-its-quota

      - alert: KvorumEventLoopBlocked
        expr: rate(kvorum_event_loop_delay_seconds_sum[5m]) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is late {{ $value | humanizePercentage }} of the time.'
          runbook: docs/operations/runbook.md#the-event-loop-is-blocked
          help: kvorum help the-event-loop-is-blocked

      - alert: KvorumClockSkew
        expr: kvorum_clock_alarm == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from those of the other voters.'
          runbook: docs/operations/runbook.md#clocks
          help: kvorum help clocks

      - alert: KvorumDiskStalled
        expr: kvorum_disk_stalled == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The writes to the disk of {{ $labels.instance }} hang or fail.'
          runbook: docs/operations/runbook.md#the-disk-is-stalled
          help: kvorum help the-disk-is-stalled

      - alert: KvorumNodeNotReady
        expr: kvorum_ready == 0 unless kvorum_disk_stalled == 1 unless kvorum_diverged == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is not ready. Its /readyz says why.'
          runbook: docs/operations/runbook.md#a-node-lags
          help: kvorum help a-node-lags

      - alert: KvorumDiverged
        expr: kvorum_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: 'The state of {{ $labels.instance }} differs from that of the quorum.'
          runbook: docs/operations/runbook.md#a-node-has-diverged
          help: kvorum help a-node-has-diverged

      - alert: KvorumMixedVersions
        expr: count by (namespace, job) (count by (namespace, job, version) (kvorum_node_info)) > 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The nodes of {{ $labels.job }} run {{ $value }} different versions.'
          runbook: docs/operations/runbook.md#mixed-versions
          help: kvorum help mixed-versions

  - name: kvorum-security
    rules:
      - alert: KvorumPortOpen
        expr: kvorum_warning{code=~"PEER_PORT_OPEN|CLIENT_PORT_CLEAR_TEXT"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} warns of {{ $labels.code }}.'
          runbook: docs/operations/runbook.md#a-port-is-open
          help: kvorum help a-port-is-open

      - alert: KvorumNodeWarns
        expr: kvorum_warning{code=~"CONNECTIONS_REFUSED|CREDENTIALS_UNUSABLE|LARGEST_DATABASE_REFUSED"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} warns of {{ $labels.code }}.'
          runbook: docs/operations/runbook.md#findings
          help: kvorum help findings

      - alert: KvorumCertificateExpiresSoon
        expr: kvorum_certificate_expiry_timestamp_seconds - time() < 30 * 86400 >= 7 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The {{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
          runbook: docs/operations/runbook.md#a-certificate-expires
          help: kvorum help a-certificate-expires

      - alert: KvorumCertificateExpires
        expr: kvorum_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: 'The {{ $labels.setting }} of {{ $labels.instance }} expires within a week, or has expired.'
          runbook: docs/operations/runbook.md#a-certificate-expires
          help: kvorum help a-certificate-expires

  - name: kvorum-backup
    rules:
      - alert: KvorumNoBackup
        expr: |
          max by (namespace, job, raft_group) (kvorum_backup_enabled) == 0
          and time() - max by (namespace, job, raft_group) (max_over_time(kvorum_backup_saved_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'Continuous backup of {{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} is off, and no backup was saved in 26 hours.'
          runbook: docs/operations/runbook.md#no-recent-backup
          help: kvorum help no-recent-backup

      - alert: KvorumBackupFails
        expr: max by (namespace, job, raft_group) (kvorum_backup_failing) == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} cannot use its backup target.'
          runbook: docs/operations/runbook.md#the-backup-fails
          help: kvorum help the-backup-fails

      # The newest restorable point of an idle cluster is old, and that is fine.
      - alert: KvorumBackupStale
        expr: |
          time() - max by (namespace, job, raft_group) (kvorum_backup_restorable_timestamp_seconds) > 3600
          and sum by (namespace, job, raft_group) (increase(kvorum_raft_commit_duration_seconds_count[10m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }}{{ with $labels.raft_group }}/{{ . }}{{ end }} commits writes, but none of the last hour can be restored.'
          runbook: docs/operations/runbook.md#no-recent-backup
          help: kvorum help no-recent-backup
