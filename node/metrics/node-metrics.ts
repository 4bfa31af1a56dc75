/** All metrics of a node. The table in docs/operations/monitoring.md is generated from them. */
import type { Metric } from '../../base/metrics.ts';
import { databaseMetrics } from './database-metrics.ts';
import { groupMetrics, withGroupLabel } from './group-metrics.ts';
import { counter, gauge, histogram, seconds } from './node-sample.ts';
import type { Definition, NodeSample } from './node-sample.ts';
import type { SurveyedQueues } from './queue-survey.ts';
import { raftMetrics } from './raft-metrics.ts';
import { requestMetrics } from './request-metrics.ts';

const storageMetrics: readonly Definition[] = [
  histogram(
    'kvorum_wal_fsync_duration_seconds',
    'Time of a durable write to the log.',
    ({ fsync }) => fsync,
  ),
  gauge('kvorum_wal_size_bytes', 'Size of the log.', ({ logBytes }) => logBytes),
  gauge(
    'kvorum_backlog',
    "What a background task has left to do, in the task's unit.",
    ({ status }) => status.backlogs?.map(({ task, amount }) => [{ task }, amount]),
  ),
  gauge(
    'kvorum_backlog_ratio',
    "A backlog's share of its limit. From 1 on, the task is behind.",
    ({ status }) => status.backlogs?.map(({ task, ratio }) => [{ task }, ratio]),
  ),
  gauge(
    'kvorum_data_size_bytes',
    'Size of the data directory, measured every 5 seconds.',
    ({ status }) => status.diskBytes,
  ),
  gauge(
    'kvorum_disk_free_bytes',
    'Free space on the disk of the data directory.',
    ({ status }) => status.diskRoom?.freeBytes,
  ),
  gauge(
    'kvorum_disk_low',
    '1 if the free space is below the reserve.',
    ({ status }) => status.diskRoom?.isLow,
  ),
  gauge(
    'kvorum_scrub_completed_timestamp_seconds',
    'When the last scrub that left no damage ended; 0 if none has.',
    ({ scrub }) => seconds(scrub.completedAtMs),
  ),
  counter(
    'kvorum_repaired_records_total',
    'Damaged records and table blocks that were repaired in place.',
    ({ scrub }) => scrub.repairedCount,
  ),
];

function perQueue(
  name: string,
  help: string,
  read: (depth: SurveyedQueues['depths'][number]) => number,
): Definition {
  return gauge(name, help, ({ queues }) =>
    queues?.depths.map((depth) => [{ database: depth.database, topic: depth.topic }, read(depth)]),
  );
}

const queueMetrics: readonly Definition[] = [
  perQueue(
    'kvorum_queue_messages',
    'Messages that are delayed, held, due or being handled. Leader only.',
    ({ messages }) => messages,
  ),
  perQueue(
    'kvorum_queue_oldest_message_age_seconds',
    'Time since the oldest message became due. Leader only.',
    ({ ageMs }) => ageMs / 1000,
  ),
  perQueue(
    'kvorum_queue_held_messages',
    'Messages that wait for an earlier one with their ordering key. Leader only.',
    ({ held }) => held?.count ?? 0,
  ),
  perQueue(
    'kvorum_queue_oldest_held_message_age_seconds',
    'Time since the oldest held message was enqueued. Leader only.',
    ({ held }) => (held?.ageMs ?? 0) / 1000,
  ),
  perQueue(
    'kvorum_queue_dead_letters',
    'Messages that ran out of retries. Leader only.',
    ({ deadLetters }) => deadLetters,
  ),
  gauge(
    'kvorum_queues_truncated',
    '1 if there may be more queues than the metrics cover. Leader only.',
    ({ queues }) => queues?.isTruncated,
  ),
  gauge('kvorum_queue_consumers', 'Consumers on this node.', ({ streams }) => streams.consumers),
  gauge(
    'kvorum_queue_messages_in_flight',
    'Messages that the consumers on this node hold.',
    ({ streams }) => streams.claims,
  ),
];

const backupMetrics: readonly Definition[] = [
  gauge(
    'kvorum_backup_enabled',
    '1 if continuous backup is on. Otherwise its other metrics have no series.',
    ({ status }) => status.backup !== undefined,
  ),
  gauge(
    'kvorum_backup_failing',
    '1 if the leader cannot use the backup target.',
    ({ status: { backup } }) => backup && backup.problem !== undefined,
  ),
  gauge(
    'kvorum_backup_restorable_timestamp_seconds',
    'Time of the newest point that can be restored, or 0. On an idle cluster, it advances every minute on the leader only.',
    ({ status: { backup }, backupWatermarkMs = 0 }) =>
      backup &&
      seconds(backup.restorable ? Math.max(backup.restorable.timeMs, backupWatermarkMs) : 0),
  ),
  gauge(
    'kvorum_backup_last_full_timestamp_seconds',
    'Time of the point in the newest full backup; 0 if there is none.',
    ({ status: { backup } }) => backup && seconds(backup.lastFull?.timeMs ?? 0),
  ),
  gauge(
    'kvorum_backup_saved_timestamp_seconds',
    'When this node last sent a whole backup to a client; 0 if it has not since it started.',
    ({ backupSavedAtMs = 0 }) => seconds(backupSavedAtMs),
  ),
];

const healthMetrics: readonly Definition[] = [
  gauge('kvorum_node_info', 'Always 1. The labels identify this node.', ({ status }) => [
    [{ name: status.name, version: status.version, cluster_id: status.clusterId ?? '' }, 1],
  ]),
  gauge(
    'kvorum_ready',
    '1 if this node serves strong reads and has caught up.',
    ({ status: { health } }) => health && health.unready === undefined,
  ),
  gauge(
    'kvorum_ready_eventual',
    '1 if this node serves eventual reads.',
    ({ status }) => status.health?.servesEventual,
  ),
  gauge(
    'kvorum_lag_seconds',
    'This node has applied every write that was acknowledged longer ago.',
    ({ status }) => seconds(status.health?.lagMs),
  ),
  gauge(
    'kvorum_disk_stalled',
    '1 if the writes to the disk hang or fail.',
    ({ status: { health } }) => health && health.disk.state === 'stalled',
  ),
  gauge('kvorum_cluster_version', 'The cluster version.', ({ status }) => status.clusterVersion),
  gauge(
    'kvorum_diverged',
    "1 if this node's state differs from the quorum's.",
    ({ status }) => status.divergence.fence !== undefined,
  ),
  gauge(
    'kvorum_clock_skew_seconds',
    "How far this node's clock is ahead of the voters' median.",
    ({ status: { clock } }) => ('skewMs' in clock ? seconds(clock.skewMs) : undefined),
  ),
  gauge(
    'kvorum_clock_alarm',
    '1 if this clock is beyond max-clock-skew, or no majority of clocks agrees.',
    ({ status: { clock } }) => clock.kind === 'off' || clock.kind === 'disputed',
  ),
  gauge(
    'kvorum_certificate_expiry_timestamp_seconds',
    'The earliest expiry in tls-cert, peer-tls-cert or peer-tls-ca, as in use.',
    ({ certificates }) =>
      certificates.map(({ setting, expiresAtMs }) => [{ setting }, seconds(expiresAtMs)]),
  ),
  gauge(
    'kvorum_connections',
    'Open connections of both client ports.',
    ({ connections }) => connections.open,
  ),
  gauge(
    'kvorum_connections_limit',
    'The most connections that one database can have on a client port.',
    ({ connections }) => connections.limit,
  ),
  counter(
    'kvorum_connection_refusals_total',
    'Connections and requests that were refused at a limit on connections.',
    ({ connections }) => connections.refusals,
  ),
  gauge('kvorum_warning', '1 for each warning that applies to this node.', ({ warnings }) =>
    [...new Set(warnings.map(({ code }) => code))].map((code) => [{ code }, 1]),
  ),
];

/** prom-client's default metrics would list every socket at each scrape. These take constant time. */
const processMetrics: readonly Definition[] = [
  histogram(
    'kvorum_event_loop_delay_seconds',
    'How late a timer fired that is set every 100 ms.',
    ({ eventLoopDelay }) => eventLoopDelay,
  ),
  counter('process_cpu_seconds_total', 'User and system CPU time.', ({ status }) =>
    seconds(status.cpuUs / 1000),
  ),
  gauge('process_resident_memory_bytes', 'Resident memory.', ({ status }) => status.memoryBytes),
  gauge(
    'kvorum_memory_budget_bytes',
    'The memory budget; 0 if there is none.',
    ({ memoryBudgetBytes }) => memoryBudgetBytes ?? 0,
  ),
  gauge('process_start_time_seconds', 'When the process started.', ({ startedAtMs }) =>
    seconds(startedAtMs),
  ),
  gauge('nodejs_heap_size_used_bytes', 'JavaScript heap in use.', ({ heapBytes }) => heapBytes),
  counter(
    'kvorum_log_lines_dropped_total',
    'Log lines that standard error did not take.',
    ({ droppedLogLines }) => droppedLogLines,
  ),
];

const definitions = [
  ...requestMetrics,
  ...raftMetrics,
  ...storageMetrics,
  ...databaseMetrics,
  ...groupMetrics,
  ...queueMetrics,
  ...backupMetrics,
  ...healthMetrics,
  ...processMetrics,
];

/** Returns every metric, also those that have no series now. */
export function collectMetrics(sample: NodeSample): readonly Metric[] {
  return definitions.map((define) => withGroupLabel(define(sample), sample.status.group));
}
