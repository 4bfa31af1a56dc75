/** Rates and latencies over time, worked out from the totals that each node counts since its start. */
import type { NodeDetails, RequestTotals } from '../../../../api/index.ts';
import type { MemberView } from '../../../doctor/index.ts';
import type { Sample } from './types.ts';

const sampleMs = 1000;
/** Timers are a little early or late. */
const slackMs = 100;
const samplesMax = 600;
export const historyMs = samplesMax * sampleMs;

type Reading = { readonly uptimeMs: number; readonly totals: NonNullable<NodeDetails['totals']> };

/** The requests of one kind that one node finished between two readings. */
type Interval = {
  readonly seconds: number;
  readonly requests: number;
  readonly errors: number;
  /** Not cumulative. */
  readonly buckets: readonly Bucket[];
};
type Bucket = { readonly upToMs: number; readonly count: number };

export class History {
  #samples: readonly Sample[] = [];
  /** The last reading of each member, by name. */
  #readings = new Map<string, Reading>();
  #sampledAt = -Infinity;

  /** Oldest first. */
  get samples(): readonly Sample[] {
    return this.#samples;
  }

  /** Returns the samples that came after `last`. */
  after(last: Sample | undefined): readonly Sample[] {
    return this.#samples.slice(last === undefined ? 0 : this.#samples.lastIndexOf(last) + 1);
  }

  /** Adds a sample if one is due. Nodes that do not respond add nothing to the sample. */
  record(
    members: readonly Pick<MemberView, 'name' | 'status'>[],
    { atMs, monotonicMs }: { readonly atMs: number; readonly monotonicMs: number },
  ): void {
    if (monotonicMs - this.#sampledAt < sampleMs - slackMs) return;
    this.#sampledAt = monotonicMs;
    const readings = new Map<string, Reading>();
    const [reads, writes]: [Interval[], Interval[]] = [[], []];
    for (const { name, status } of members) {
      const before = this.#readings.get(name);
      const totals = status?.details?.totals;
      const now = totals && { uptimeMs: status.uptimeMs, totals };
      const latest = now ?? before;
      if (latest !== undefined) readings.set(name, latest);
      if (now === undefined || before === undefined) continue;
      const start = hasRestarted(before, now) ? undefined : before;
      const seconds = (now.uptimeMs - (start?.uptimeMs ?? 0)) / 1000;
      if (seconds <= 0) continue;
      reads.push(subtract(now.totals.reads, start?.totals.reads, seconds));
      writes.push(subtract(now.totals.writes, start?.totals.writes, seconds));
    }
    this.#readings = readings;
    // A chart needs ascending times, and the wall clock may be set back.
    const earlier = this.#samples.filter((sample) => sample.atMs < atMs);
    this.#samples = [...earlier.slice(1 - samplesMax), sampleOf(atMs, reads, writes)];
  }

  clear(): void {
    this.#samples = [];
    this.#readings.clear();
  }
}

function hasRestarted(before: Reading, now: Reading): boolean {
  return (
    now.uptimeMs < before.uptimeMs ||
    now.totals.reads.requests < before.totals.reads.requests ||
    now.totals.writes.requests < before.totals.writes.requests
  );
}

function subtract(now: RequestTotals, start: RequestTotals | undefined, seconds: number): Interval {
  const earlier = start === undefined ? [] : bucketsOf(start);
  const buckets = bucketsOf(now).map(({ upToMs, count }, at) => ({
    upToMs,
    count: Math.max(0, count - (earlier[at]?.count ?? 0)),
  }));
  const requests = now.requests - (start?.requests ?? 0);
  return { seconds, requests, errors: Math.max(0, now.errors - (start?.errors ?? 0)), buckets };
}

function bucketsOf({ latencyBuckets, requests }: RequestTotals): readonly Bucket[] {
  return [...latencyBuckets, { upToMs: Infinity, count: requests }].map(
    ({ upToMs, count }, at) => ({
      upToMs,
      count: count - (latencyBuckets[at - 1]?.count ?? 0),
    }),
  );
}

function sampleOf(atMs: number, reads: readonly Interval[], writes: readonly Interval[]): Sample {
  return {
    atMs,
    readsPerSecond: rateOf(reads, 'requests'),
    writesPerSecond: rateOf(writes, 'requests'),
    errorsPerSecond: rateOf([...reads, ...writes], 'errors'),
    readP50Ms: quantileOf(reads, 0.5),
    readP99Ms: quantileOf(reads, 0.99),
    writeP50Ms: quantileOf(writes, 0.5),
    writeP99Ms: quantileOf(writes, 0.99),
  };
}

function rateOf(intervals: readonly Interval[], field: 'requests' | 'errors'): number | null {
  if (intervals.length === 0) return null;
  return round(intervals.reduce((sum, interval) => sum + interval[field] / interval.seconds, 0));
}

/** Interpolates within the bucket, as Prometheus does. Beyond the last bound, it returns that bound. */
function quantileOf(intervals: readonly Interval[], quantile: number): number | null {
  const counts = new Map<number, number>();
  for (const { upToMs, count } of intervals.flatMap(({ buckets }) => buckets)) {
    counts.set(upToMs, (counts.get(upToMs) ?? 0) + count);
  }
  let rank = quantile * [...counts.values()].reduce((sum, count) => sum + count, 0);
  let lowerMs = 0;
  for (const [upToMs, count] of [...counts].toSorted(([a], [b]) => a - b)) {
    if (count > 0 && rank <= count) {
      return round(upToMs === Infinity ? lowerMs : lowerMs + ((upToMs - lowerMs) * rank) / count);
    }
    rank -= count;
    lowerMs = upToMs;
  }
  return null;
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}
