import { sum } from '../../../scripts/lib/report.ts';
import type { Series } from './checks.ts';

/** Latencies are rounded up by at most 1 %, which is small beside the growth that is allowed. */
const binWidth = 1.01;

/** The means of gauges and the p99 of latencies over one period, in memory that does not grow with its length. */
export class Statistics {
  readonly #gauges = new Map<string, readonly [total: number, count: number]>();
  readonly #latencies = new Map<string, Map<number, number>>();

  addGauge(name: string, value: number): void {
    const [total, count] = this.#gauges.get(name) ?? [0, 0];
    this.#gauges.set(name, [total + value, count + 1]);
  }

  addLatency(kind: string, ms: number): void {
    const bins = this.#latencies.get(kind) ?? new Map<number, number>();
    const bin = Math.ceil(Math.log(ms) / Math.log(binWidth));
    this.#latencies.set(kind, bins.set(bin, (bins.get(bin) ?? 0) + 1));
  }

  summary(): Series {
    const summary: Record<string, number> = {};
    for (const [name, [total, count]] of this.#gauges) summary[name] = total / count;
    for (const [kind, bins] of this.#latencies) {
      let left = 0.99 * sum(bins.values());
      const sorted = [...bins].toSorted(([a], [b]) => a - b);
      const [bin = 0] = sorted.find(([, count]) => (left -= count) <= 0) ?? [];
      summary[`p99 ms ${kind}`] = binWidth ** bin;
    }
    return summary;
  }
}
