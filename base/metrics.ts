/**
 * The metrics port. The parts of a node count into plain numbers and `Histogram`s, which cost a request no lookup and no
 * allocation. A scrape reads them into `Metric`s, and a `MetricsFormat` turns those into text.
 */

/** The inclusive upper bounds of every histogram's buckets. One more bucket holds the rest. */
export const latencyBoundsMs: readonly number[] = [
  0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000,
];

/** Counts durations since the node started. */
export class Histogram {
  /** Per bucket, not cumulative. */
  readonly counts = new Float64Array(latencyBoundsMs.length + 1);
  sumMs = 0;

  observe(durationMs: number): void {
    let bucket = 0;
    for (; bucket < latencyBoundsMs.length; bucket += 1) {
      if (durationMs <= (latencyBoundsMs[bucket] ?? 0)) break;
    }
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
    this.sumMs += durationMs;
  }
}

export type Labels = Readonly<Record<string, string>>;

/** One metric, as of one scrape. Durations are exposed in seconds. */
export type Metric = {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly samples: readonly { readonly labels: Labels; readonly value: number | Histogram }[];
};

export type MetricsFormat = (
  metrics: readonly Metric[],
) => Promise<{ readonly contentType: string; readonly text: string }>;
