/** The table and the targets of the benchmark of gray failures. Pure. */
import { table } from '../../lib/report.ts';
import type { Target } from '../../lib/report.ts';
import type { ClusterName } from '../cluster.ts';

/** Whose disk is slow. */
export const grayCases = ['all', 'leader', 'follower', 'holder'] as const;
export type GrayCase = (typeof grayCases)[number];

const ratioMax = 1.5;

export type GrayResult = {
  readonly slow: GrayCase;
  readonly database: ClusterName;
  /** The median put before the fault, and at its end. */
  readonly normalMs: number;
  readonly slowMs: number;
  /** These three cover the whole fault. */
  readonly elections: number;
  readonly writes: number;
  readonly failed: number;
};

export function formatResults(results: readonly GrayResult[]): string {
  return table(
    ['Slow disk', 'Database', 'Normal put', 'With the fault', 'Ratio', 'Elections', 'Failed puts'],
    results.map(({ slow, database, normalMs, slowMs, elections, writes, failed }) => [
      slow,
      database,
      `${normalMs.toFixed(1)} ms`,
      slowMs === Infinity ? 'fails' : `${slowMs.toFixed(1)} ms`,
      slowMs === Infinity ? undefined : (slowMs / normalMs).toFixed(2),
      elections,
      `${failed} of ${writes}`,
    ]),
  );
}

/** Without a result of etcd, no put may fail. */
export function checkTargets(results: readonly GrayResult[]): readonly Target[] {
  const etcd = results.find(({ slow, database }) => slow === 'all' && database === 'etcd');
  const failedMax = etcd?.failed ?? 0;
  return results
    .filter(({ database }) => database === 'kvorum')
    .map(({ slow, normalMs, slowMs, elections, failed }) =>
      slow === 'all'
        ? {
            text: `all disks slow: no election, and at most ${failedMax} failed puts`,
            isMet: elections === 0 && failed <= failedMax,
          }
        : {
            text: `a slow ${slow}: the median put is within ${ratioMax} times normal`,
            isMet: slowMs / normalMs <= ratioMax,
          },
    );
}
