/** Aggregates millions of calls in one pass. A call is counted at its start time. */
import { callKinds, transports } from '../record.ts';
import type { Calls, CallSample, Transport } from '../record.ts';
import type { TimeScale } from './time-scale.ts';
import type { Latency } from './latency.ts';
import { LatencyHistogram } from './latency.ts';

type Outcomes = Readonly<Record<CallSample['outcome'], number>>;

/** All calls of one kind over one transport. As everywhere in the report, latencies cover only successful calls. */
export type CallGroup = Outcomes & {
  readonly kind: CallSample['kind'];
  readonly transport: Transport;
  readonly latency: Latency | undefined;
};

export type CallStats = {
  /** Call counts per time bucket. */
  readonly outcomes: Readonly<Record<CallSample['outcome'], Float64Array>>;
  readonly reads: LatencyHistogram;
  readonly writes: LatencyHistogram;
  /** Omits groups without calls. */
  readonly groups: readonly CallGroup[];
};

export function callStatsOf(calls: Calls, scale: TimeScale): CallStats {
  const perBucket = (): Float64Array => new Float64Array(scale.buckets);
  const outcomes = { done: perBucket(), failed: perBucket(), unknown: perBucket() };
  const reads = new LatencyHistogram(scale.buckets);
  const writes = new LatencyHistogram(scale.buckets);
  const groups = callKinds.flatMap((kind) =>
    transports.map((transport) => ({ kind, transport, done: 0, failed: 0, unknown: 0 })),
  );
  const groupLatency = new LatencyHistogram(groups.length);
  for (const { at, tookMs, kind, transport, outcome } of calls) {
    const bucket = scale.bucketOf(at);
    outcomes[outcome][bucket] = (outcomes[outcome][bucket] ?? 0) + 1;
    const group = callKinds.indexOf(kind) * transports.length + transports.indexOf(transport);
    const counts = groups[group];
    if (counts !== undefined) counts[outcome] += 1;
    if (outcome !== 'done') continue;
    groupLatency.add(group, tookMs);
    if (kind === 'read') reads.add(bucket, tookMs);
    if (kind === 'write') writes.add(bucket, tookMs);
  }
  const used = groups.flatMap((group, at) =>
    group.done + group.failed + group.unknown > 0
      ? [{ ...group, latency: groupLatency.of(at) }]
      : [],
  );
  return { outcomes, reads, writes, groups: used };
}
