/** The targets and result tables of the comparison with etcd. Pure. */
import type { LoadResult } from '../../cmd/bench/index.ts';
import { median, passOrMiss, sum, table } from '../lib/report.ts';
import { cases, type Case, type Subject } from './cases.ts';

/** One run of one case on one cluster. */
export type Run = Case &
  LoadResult & {
    readonly cluster: Subject;
    /** User and system time of all three nodes per operation. */
    readonly serverCpuUs: number;
    readonly memoryMiB: number;
  };

const metrics = {
  perSecond: (run: Run): number => run.perSecond,
  p50Us: (run: Run): number => run.latency.p50Us,
  p99Us: (run: Run): number => run.latency.p99Us,
  serverCpuUs: (run: Run): number => run.serverCpuUs,
  generatorCpuUs: (run: Run): number => run.generatorCpuUs,
  memoryMiB: (run: Run): number => run.memoryMiB,
} as const;

/** A ratio to etcd. Its target, if any, is a minimum for `perSecond` and a maximum for the other metrics. */
type Ratio = Case & {
  readonly of: Exclude<Subject, 'etcd' | 'baseline' | 'follower'>;
  readonly metric: 'perSecond' | 'p50Us' | 'p99Us' | 'memoryMiB';
  readonly target: number | undefined;
};

type RatioRow = readonly [Case['workload'], callers: number, Ratio['metric'], target?: number];

function ratiosOf(of: Ratio['of'], rows: readonly RatioRow[]): readonly Ratio[] {
  return rows.map(([workload, concurrency, metric, target]) => ({
    of,
    workload,
    concurrency,
    metric,
    target,
  }));
}

const ratios: readonly Ratio[] = [
  ...ratiosOf('kvorum', [
    ['put', 1, 'perSecond', 1.1],
    ['put', 64, 'perSecond', 2.2],
    ['put', 256, 'perSecond', 2.5],
    ['put', 1000, 'perSecond', 3],
    ['cas', 64, 'perSecond', 2],
    ['first-put', 64, 'perSecond', 0.8],
    ['cold-put', 64, 'perSecond', 2],
    ['cold-cas', 64, 'perSecond', 2],
    ['put-4k', 64, 'perSecond', 1.5],
    ['put-4k', 64, 'p99Us', 1],
    ['put-60k', 16, 'perSecond', 1.1],
    ['put-60k', 16, 'p99Us', 1],
    ['get', 1, 'p50Us', 0.5],
    ['get', 64, 'perSecond', 2.5],
    ['get', 256, 'perSecond', 2.5],
    ['get-eventual', 64, 'perSecond', 3],
    ['get-uncached', 64, 'perSecond'],
    ['list', 64, 'perSecond', 1.8],
    ['list-uncached', 64, 'perSecond', 1.2],
    ['mixed', 64, 'perSecond', 2.2],
    ['atomic', 64, 'perSecond', 2.2],
    ['ycsb-a', 64, 'perSecond'],
    ['ycsb-b', 64, 'perSecond'],
    ['ycsb-e', 64, 'perSecond'],
    ['ycsb-f', 64, 'perSecond'],
    ['watch', 1000, 'perSecond', 2],
    ['prefix-watch', 100, 'perSecond', 1.5],
    ['prefix-watch', 100, 'p50Us', 1],
    ['restart', 1, 'p50Us', 1.5],
    ['first-second', 64, 'perSecond', 0.8],
    ['catch-up', 1, 'p50Us', 1.5],
    ['catch-up-default', 1, 'p50Us', 1.5],
    ['mixed', 64, 'memoryMiB', 1.1],
    ['ycsb-b', 64, 'memoryMiB', 0.45],
  ]),
  ...ratiosOf('connect', [
    ['put', 64, 'perSecond', 1.8],
    ['get', 64, 'perSecond', 2.2],
    ['list', 64, 'perSecond'],
    ['mixed', 64, 'perSecond'],
    ['atomic', 64, 'perSecond'],
    ['watch', 1000, 'perSecond'],
  ]),
  ...ratiosOf('client', [
    ['put', 256, 'perSecond', 4],
    ['get', 256, 'perSecond', 4],
    ['get-eventual', 64, 'perSecond'],
    ['list', 64, 'perSecond'],
    ['mixed', 64, 'perSecond'],
    ['atomic', 64, 'perSecond'],
    ['watch', 1000, 'perSecond'],
  ]),
];

function runsOf(runs: readonly Run[], one: Case, subject: Subject): readonly Run[] {
  return runs.filter(
    ({ cluster, workload, concurrency }) =>
      cluster === subject && workload === one.workload && concurrency === one.concurrency,
  );
}

/** A measured ratio. */
export type Verdict = {
  readonly ratio: Ratio;
  /** The ratio of the medians. NaN if either side completed no operation. */
  readonly seen: number;
  /** Undefined where there is no target. */
  readonly passed: boolean | undefined;
};

/** Returns every ratio for which both sides were measured. */
export function checkRatios(runs: readonly Run[]): readonly Verdict[] {
  return ratios.flatMap((ratio) => {
    const seen = ratioToEtcd(runs, ratio, ratio.of);
    return seen === undefined ? [] : [{ ratio, seen, passed: isReached(ratio, seen) }];
  });
}

function ratioToEtcd(runs: readonly Run[], ratio: Ratio, subject: Subject): number | undefined {
  const pick = metrics[ratio.metric];
  const ours = median(runsOf(runs, ratio, subject).map(pick));
  const theirs = median(runsOf(runs, ratio, 'etcd').map(pick));
  if (ours === undefined || theirs === undefined) return undefined;
  // No completed operation is a miss for any metric.
  return ours === 0 || theirs === 0 ? Number.NaN : ours / theirs;
}

function isReached({ metric, target }: Ratio, seen: number): boolean | undefined {
  if (target === undefined) return undefined;
  return metric === 'perSecond' ? seen >= target : seen <= target;
}

/** Formats the medians, then the ratios with their targets, as Markdown. */
export function formatComparison(runs: readonly Run[]): string {
  const rows = cases.flatMap((one) =>
    one.subjects.flatMap((subject) => {
      const found = runsOf(runs, one, subject);
      if (found.length === 0) return [];
      const cells = Object.values(metrics).map((metric) => median(found.map(metric)));
      const errors = sum(found.flatMap((run) => Object.values(run.errors)));
      return [[subject, one.workload, one.concurrency, ...cells, errors]];
    }),
  );
  const verdicts = checkRatios(runs).map(({ ratio, seen, passed }) => [
    `${ratio.of}: ${ratio.workload}, ${ratio.concurrency}: ${ratio.metric}`,
    targetOf(ratio),
    seen.toFixed(2),
    passed === undefined ? '' : passOrMiss(passed),
    ratio.of === 'kvorum' ? ratioToEtcd(runs, ratio, 'baseline')?.toFixed(2) : undefined,
  ]);
  const head = ['', 'workload', 'callers', '/s', 'p50 µs', 'p99 µs', 'server CPU µs/op'];
  const tables = [
    table([...head, 'generator CPU µs/op', 'MiB largest node', 'errors'], rows),
    ...(verdicts.length === 0
      ? []
      : [table(['ratio to etcd', 'target', 'seen', '', 'baseline'], verdicts)]),
  ];
  return tables.join('\n\n');
}

function targetOf({ metric, target }: Ratio): string {
  if (target === undefined) return '';
  return `${metric === 'perSecond' ? '≥' : '≤'} ${target}`;
}
