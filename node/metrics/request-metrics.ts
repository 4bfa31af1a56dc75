/** The metrics of clients' requests. Their labels come from fixed sets. */
import { readThreads } from '../../base/read-threads.ts';
import type { Labels } from '../../base/metrics.ts';
import type { OperationMeter } from '../../rpc/index.ts';
import { counter, gauge, histogram } from './node-sample.ts';
import type { Definition, Labelled, NodeSample } from './node-sample.ts';

/** Errors that are the cluster's fault. Their series start at 0, because `rate` misses the first value of a series. */
export const serverErrorCodes: readonly string[] = [
  'NO_LEADER',
  'OUTCOME_UNKNOWN',
  'DEADLINE_EXCEEDED',
  'OVERLOADED',
  'DISK_FULL',
  'TOO_STALE',
  'DIVERGED',
];

export const requestMetrics: readonly Definition[] = [
  counter('kvorum_requests_total', 'Requests that clients sent to this node.', (sample) =>
    metersOf(sample).map((meter) => [labelsOf(meter), meter.count]),
  ),
  counter(
    'kvorum_request_errors_total',
    'Requests that failed, by error code. A failed check is no error.',
    (sample) => metersOf(sample).flatMap((meter) => errorsOf(meter)),
  ),
  counter(
    'kvorum_conflicts_total',
    'Requests with a failed check, of the type commit or validation. A transaction then runs again.',
    ({ requests }) => [
      [{ type: 'commit' }, requests.conflicts.commits],
      [{ type: 'validation' }, requests.conflicts.validations],
    ],
  ),
  histogram(
    'kvorum_request_duration_seconds',
    'Time from the arrival of a whole request to the start of its response.',
    (sample) => timedMetersOf(sample).map((meter) => [labelsOf(meter), meter.latency]),
  ),
  counter(
    'kvorum_slow_requests_total',
    'Requests that took at least slow-request-threshold, logged or not.',
    (sample) => timedMetersOf(sample).map((meter) => [labelsOf(meter), meter.slowCount]),
  ),
  counter(
    'kvorum_reads_served_total',
    'Reads, by how they were ordered: lease, read_lease, read_lease_waited, read_index or eventual.',
    ({ requests }) => [
      [{ path: 'lease' }, requests.reads.lease],
      [{ path: 'read_lease' }, requests.reads.readLease],
      [{ path: 'read_lease_waited' }, requests.reads.readLeaseWaited],
      [{ path: 'read_index' }, requests.reads.readIndex],
      [{ path: 'eventual' }, requests.reads.eventual],
    ],
  ),
  counter(
    'kvorum_cold_reads_total',
    'Times that a read of keys waited for the disk, off the main thread.',
    ({ requests }) => requests.reads.cold,
  ),
  gauge(
    'kvorum_read_threads',
    'How many reads of the disk may run at once.',
    () => readThreads.countMax,
  ),
  gauge(
    'kvorum_writes_in_flight',
    'Commands of this node that await their outcome. One may hold several writes.',
    ({ writesInFlight }) => writesInFlight,
  ),
  gauge('kvorum_watchers', 'Open watches, of the type keys or changes.', ({ streams }) => [
    [{ type: 'keys' }, streams.watches],
    [{ type: 'changes' }, streams.changeFeeds],
  ]),
];

function metersOf({ requests }: NodeSample): readonly OperationMeter[] {
  return Object.values(requests.operations);
}

/** Histograms are most of a scrape's cost, and a node serves few of the operations. */
function timedMetersOf(sample: NodeSample): readonly OperationMeter[] {
  const { unknown } = sample.requests.operations;
  return metersOf(sample).filter(
    (meter) => meter.count > 0 && meter.kind !== 'stream' && meter !== unknown,
  );
}

function labelsOf({ name, kind }: OperationMeter): Labels {
  return { operation: name, kind };
}

function errorsOf(meter: OperationMeter): Labelled {
  const { name, kind, errors } = meter;
  const expected = kind === 'read' || kind === 'write' ? serverErrorCodes : [];
  const codes = new Set([...expected, ...errors.keys()]);
  return [...codes].map((code) => [{ operation: name, kind, code }, errors.get(code) ?? 0]);
}
