# Run with `promtool test rules alerts.test.yaml`. A sample is a minute. Each check lists every alert that fires.
rule_files:
  - alerts.yaml
evaluation_interval: 1m

tests:
  - name: one node is down
    interval: 1m
    input_series:
      - series: up{job="kvorum", instance="n1"}
        values: 1x20
      - series: up{job="kvorum", instance="n2"}
        values: 0x20
      - series: kvorum_raft_peer_up{job="kvorum", instance="n1", peer="n2"}
        values: 0x20
      - series: kvorum_raft_peer_up{job="kvorum", instance="n1", peer="n3"}
        values: 1x20
      - series: kvorum_raft_failures_tolerated{job="kvorum", instance="n1"}
        values: 0x20
      - series: kvorum_raft_voters{job="kvorum", instance="n1"}
        values: 3x20
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="KvorumMemberUnreachable"}', value: 1 }
          - { labels: '{alertname="KvorumNodeDown"}', value: 1 }
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="KvorumMemberUnreachable"}', value: 1 }
          - { labels: '{alertname="KvorumNoFailureTolerated"}', value: 1 }
          - { labels: '{alertname="KvorumNodeDown"}', value: 1 }

  - name: a sole voter is not expected to tolerate a failure
    interval: 1m
    input_series:
      - series: kvorum_raft_failures_tolerated{job="kvorum", instance="n1"}
        values: 0x20
      - series: kvorum_raft_voters{job="kvorum", instance="n1"}
        values: 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []

  - name: all nodes are down, and other jobs do not count
    interval: 1m
    input_series:
      - series: up{job="kvorum", instance="n1"}
        values: 0x5
      - series: up{job="kvorum", instance="n2"}
        values: 0x5
      - series: up{job="web", instance="web"}
        values: 0x5
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="KvorumClusterDown"}', value: 1 }

  - name: the targets of one cluster vanish, and some of another
    interval: 1m
    input_series:
      - series: up{namespace="a", job="kvorum-nodes", instance="n1"}
        values: 1x5 stale
      - series: up{namespace="b", job="kvorum-nodes", instance="n1"}
        values: 1x60
      - series: up{namespace="b", job="kvorum-nodes", instance="n2"}
        values: 1x5 stale
      - series: up{namespace="b", job="kvorum-reads", instance="r1"}
        values: 1x5 stale
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - { labels: '{alertname="KvorumTargetsAbsent", namespace="a"}', value: 1 }

  - name: there never was a target
    interval: 1m
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="KvorumTargetsAbsent"}', value: 1 }

  - name: there is no leader only when no node knows one
    interval: 1m
    input_series:
      - series: kvorum_raft_has_leader{job="kvorum", instance="n1"}
        values: 0x10
      - series: kvorum_raft_has_leader{job="kvorum", instance="n2"}
        values: 1x4 0x5
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="KvorumNoLeader"}', value: 1 }

  - name: the leader changes three times, and later every minute
    interval: 1m
    input_series:
      - series: kvorum_raft_leader_changes_total{job="kvorum", instance="n1"}
        values: 1x15 2 3 4x20 5+1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples: []
      - expr: *firing
        eval_time: 55m
        exp_samples:
          - { labels: '{alertname="KvorumFrequentElections"}', value: 1 }

  - name: lag keeps counting across a change of the leader
    interval: 1m
    input_series:
      - series: kvorum_raft_peer_lag_entries{job="kvorum", instance="n1", peer="n3"}
        values: 5000x5 stale
      - series: kvorum_raft_peer_lag_entries{job="kvorum", instance="n2", peer="n3"}
        values: _x6 5000x10
      - series: kvorum_raft_unapplied_entries{job="kvorum", instance="n3"}
        values: 10x5 2000x15
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="KvorumMemberLags"}', value: 1 }
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="KvorumApplyLags"}', value: 1 }
          - { labels: '{alertname="KvorumMemberLags"}', value: 1 }

  - name: requests fail, first by the client's fault
    interval: 1m
    input_series:
      - series: kvorum_requests_total{job="kvorum", instance="n1", kind="write"}
        values: 0+100x40
      - series: kvorum_request_errors_total{job="kvorum", instance="n1", kind="write", code="INVALID_REQUEST"}
        values: 0+50x40
      - series: kvorum_request_errors_total{job="kvorum", instance="n1", kind="write", code="NO_LEADER"}
        values: 0x20 10+10x19
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KvorumRequestsFail"}', value: 1 }

  - name: requests become slow
    interval: 1m
    input_series:
      - series: kvorum_request_duration_seconds_bucket{job="kvorum", instance="n1", le="0.5", kind="write"}
        values: 0+100x20 2000x20
      - series: kvorum_request_duration_seconds_bucket{job="kvorum", instance="n1", le="1", kind="write"}
        values: 0+100x40
      - series: kvorum_request_duration_seconds_bucket{job="kvorum", instance="n1", le="+Inf", kind="write"}
        values: 0+100x40
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KvorumRequestsSlow"}', value: 1 }

  - name: a queue has no consumer, then dead letters
    interval: 1m
    input_series:
      - series: kvorum_queue_oldest_message_age_seconds{job="kvorum", instance="n1", database="shop", topic="mail"}
        values: 0+60x30
      - series: kvorum_queue_dead_letters{job="kvorum", instance="n1", database="shop", topic="mail"}
        values: 0x20 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - { labels: '{alertname="KvorumQueueBacksUp"}', value: 1 }
      - expr: *firing
        eval_time: 27m
        exp_samples:
          - { labels: '{alertname="KvorumDeadLetters"}', value: 1 }
          - { labels: '{alertname="KvorumQueueBacksUp"}', value: 1 }
    alert_rule_test:
      - alertname: KvorumQueueBacksUp
        eval_time: 17m
        exp_alerts:
          - exp_labels: { job: kvorum, database: shop, topic: mail, severity: warning }
            exp_annotations:
              summary: A message in the queue "mail" of shop has been due for 17m 0s.
              runbook: docs/operations/runbook.md#a-queue-backs-up
              help: kvorum help a-queue-backs-up

  - name: the disk becomes slow
    interval: 1m
    input_series:
      - series: kvorum_wal_fsync_duration_seconds_bucket{job="kvorum", instance="n1", le="0.1"}
        values: 0+100x20 2000x20
      - series: kvorum_wal_fsync_duration_seconds_bucket{job="kvorum", instance="n1", le="0.25"}
        values: 0+100x40
      - series: kvorum_wal_fsync_duration_seconds_bucket{job="kvorum", instance="n1", le="+Inf"}
        values: 0+100x40
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KvorumDiskSlow"}', value: 1 }

  - name: one disk fills up within a day, and another does not
    interval: 1m
    input_series:
      - series: kvorum_disk_free_bytes{job="kvorum", instance="n1"}
        values: 1000-1x90
      - series: kvorum_disk_free_bytes{job="kvorum", instance="n2"}
        values: 100000-1x90
      - series: kvorum_disk_low{job="kvorum", instance="n1"}
        values: 0x80 1x10
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="KvorumDiskFillsUp"}', value: 1 }
      - expr: *firing
        eval_time: 85m
        exp_samples:
          - { labels: '{alertname="KvorumDiskFillsUp"}', value: 1 }
          - { labels: '{alertname="KvorumDiskFull"}', value: 1 }

  - name: a move passes, and the target of the next loses its leader
    interval: 1m
    input_series:
      - series: kvorum_group_databases{job="kvorum", instance="n1", raft_group="g1", state="sealed"}
        values: 0 1 0x8 1x10
      - series: kvorum_raft_has_leader{job="kvorum", instance="n1", raft_group="g1"}
        values: 1x20
      - series: kvorum_raft_has_leader{job="kvorum", instance="n4", raft_group="g2"}
        values: 1x10 0x10
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KvorumDatabaseSealed"}', value: 1 }
          - { labels: '{alertname="KvorumNoLeader"}', value: 1 }

  - name: a database grows to its limit on size
    interval: 1m
    input_series:
      - series: kvorum_database_quota_ratio{job="kvorum", instance="n1", database="shop"}
        values: 0.5x10 0.95x10
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvorumDatabaseNearQuota"}', value: 1 }

  - name: the event loop is late for one second a minute, then for thirty
    interval: 1m
    input_series:
      - series: kvorum_event_loop_delay_seconds_sum{job="kvorum", instance="n1"}
        values: 0+1x20 50+30x20
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="KvorumEventLoopBlocked"}', value: 1 }

  - name: a clock is off, then a node diverges
    interval: 1m
    input_series:
      - series: kvorum_clock_alarm{job="kvorum", instance="n1"}
        values: 1x10
      - series: kvorum_diverged{job="kvorum", instance="n1"}
        values: 0x7 1x3
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="KvorumClockSkew"}', value: 1 }
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="KvorumClockSkew"}', value: 1 }
          - { labels: '{alertname="KvorumDiverged"}', value: 1 }

  - name: a disk stalls, and its node does not catch up afterwards
    interval: 1m
    input_series:
      - series: kvorum_disk_stalled{job="kvorum", instance="n1"}
        values: 1x15 0x15
      - series: kvorum_ready{job="kvorum", instance="n1"}
        values: 0x30
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - { labels: '{alertname="KvorumDiskStalled"}', value: 1 }
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 28m
        exp_samples:
          - { labels: '{alertname="KvorumNodeNotReady"}', value: 1 }

  - name: an upgrade is left unfinished
    interval: 1m
    input_series:
      - series: kvorum_node_info{job="kvorum", instance="n1", version="0.2.0"}
        values: 1x70
      - series: kvorum_node_info{job="kvorum", instance="n2", version="0.3.0"}
        values: 1x70
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="KvorumMixedVersions"}', value: 1 }

  - name: a port is open; other warnings do not count
    interval: 1m
    input_series:
      - series: kvorum_warning{job="kvorum", instance="n1", code="PEER_PORT_OPEN"}
        values: 1x20
      - series: kvorum_warning{job="kvorum", instance="n1", code="ADDRESS_OUTDATED"}
        values: 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="KvorumPortOpen"}', value: 1 }

  - name: a node refuses connections
    interval: 1m
    input_series:
      - series: kvorum_warning{job="kvorum", instance="n1", code="CONNECTIONS_REFUSED"}
        values: 1x20
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="KvorumNodeWarns"}', value: 1 }

  - name: a certificate has 90 days left, then 20, then 2
    interval: 1m
    input_series:
      - series: kvorum_certificate_expiry_timestamp_seconds{job="kvorum", instance="n1", setting="tls-cert"}
        values: 7776000x19 1728000x19 172800x19
    promql_expr_test:
      - expr: *firing
        eval_time: 19m
        exp_samples: []
      - expr: *firing
        eval_time: 39m
        exp_samples:
          - { labels: '{alertname="KvorumCertificateExpiresSoon"}', value: 1 }
      - expr: *firing
        eval_time: 59m
        exp_samples:
          - { labels: '{alertname="KvorumCertificateExpires"}', value: 1 }

  - name: the last saved backup becomes too old
    interval: 1m
    input_series:
      - series: kvorum_backup_enabled{job="kvorum", instance="n1"}
        values: 0x130
      - series: kvorum_backup_saved_timestamp_seconds{job="kvorum", instance="n1"}
        values: -90000x130
    promql_expr_test:
      - expr: *firing
        eval_time: 100m
        exp_samples: []
      - expr: *firing
        eval_time: 125m
        exp_samples:
          - { labels: '{alertname="KvorumNoBackup"}', value: 1 }

  - name: the backup of an idle cluster is old, which is fine
    interval: 1m
    input_series:
      - series: kvorum_backup_restorable_timestamp_seconds{job="kvorum", instance="n1"}
        values: 0x120
      - series: kvorum_raft_commit_duration_seconds_count{job="kvorum", instance="n1"}
        values: 5x70 6x50
    promql_expr_test:
      - expr: *firing
        eval_time: 80m
        exp_samples: []
      - expr: *firing
        eval_time: 115m
        exp_samples: []

  - name: the backup target fails while writes go on
    interval: 1m
    input_series:
      - series: kvorum_backup_failing{job="kvorum", instance="n1"}
        values: 1x120
      - series: kvorum_backup_restorable_timestamp_seconds{job="kvorum", instance="n1"}
        values: 0x120
      - series: kvorum_raft_commit_duration_seconds_count{job="kvorum", instance="n1"}
        values: 0+1x120
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KvorumBackupFails"}', value: 1 }
      - expr: *firing
        eval_time: 100m
        exp_samples:
          - { labels: '{alertname="KvorumBackupFails"}', value: 1 }
          - { labels: '{alertname="KvorumBackupStale"}', value: 1 }
