/** The cases of the comparison with etcd, their data sets and their order. Pure. */
import { InvalidArgumentError } from 'commander';

import type { CallWorkload } from './load/workloads.ts';

/**
 * The watches count events, and the others calls. `restart` is the time until a restarted follower serves a strong get,
 * and `first-second` the rate of `mixed` at that follower right afterwards.
 */
export type Case = {
  readonly workload:
    | CallWorkload
    | 'watch'
    | 'prefix-watch'
    | 'enqueue'
    | 'dequeue'
    | 'restart'
    | 'first-second';
  /** Callers, watches or consumers. */
  readonly concurrency: number;
};

/**
 * The target of a run: either database over gRPC from the load generator, or Kvorum over KV Connect (HTTP/2) or through
 * its client library. `follower` is `kvorum` at one follower, which forwards writes and uses ReadIndex.
 */
export type Subject = 'etcd' | 'kvorum' | 'follower' | 'connect' | 'client';

export type DataSet = {
  readonly keys: number;
  /** Otherwise every value has 100 bytes. */
  readonly hasMixedSizes?: boolean;
  /** Its cases only write large values. etcd then needs no reset, and Kvorum time to collect its value log. */
  readonly isGrowing?: boolean;
};

/** Each gets clusters of its own. */
export const dataSets = {
  /** The default: several times the size of a node's caches. */
  large: { keys: 1_000_000, hasMixedSizes: true },
  /** Fits the caches. */
  small: { keys: 100_000 },
  /** Is overwritten with large values. */
  growing: { keys: 100_000, isGrowing: true },
} as const satisfies Record<string, DataSet>;

export type ListedCase = Case & {
  readonly subjects: readonly Subject[];
  readonly data?: keyof typeof dataSets;
  /** How many turns the subjects take within each round, sharing its time. Default 1. */
  readonly slices?: number;
  /** Runs after all rounds of the other cases on its data set, which it would slow down. */
  readonly isLate?: boolean;
};

const both = ['etcd', 'kvorum'] as const;
const all = [...both, 'connect', 'client'] as const;

function on(data: keyof typeof dataSets, listed: readonly ListedCase[]): readonly ListedCase[] {
  return listed.map((one) => ({ ...one, data }));
}

/**
 * In measurement order. KV Connect has no dequeue, and its eventual reads are strong. A single caller's put latency
 * follows the machine's speed, which can change by half within ten seconds; slices expose both databases to the same
 * drift.
 */
export const cases: readonly ListedCase[] = [
  { workload: 'get-uncached', concurrency: 64, subjects: both },
  { workload: 'list-uncached', concurrency: 64, subjects: both },
  { workload: 'ycsb-a', concurrency: 64, subjects: both, isLate: true },
  { workload: 'ycsb-b', concurrency: 64, subjects: both, isLate: true },
  { workload: 'ycsb-e', concurrency: 64, subjects: both, isLate: true },
  { workload: 'ycsb-f', concurrency: 64, subjects: both, isLate: true },
  ...on('growing', [
    { workload: 'put-4k', concurrency: 64, subjects: both },
    { workload: 'put-60k', concurrency: 16, subjects: both },
  ]),
  ...on('small', [
    { workload: 'put', concurrency: 1, subjects: both, slices: 10 },
    { workload: 'put', concurrency: 64, subjects: [...both, 'follower', 'connect'] },
    { workload: 'put', concurrency: 256, subjects: [...both, 'client'] },
    { workload: 'put', concurrency: 1000, subjects: both },
    { workload: 'get', concurrency: 1, subjects: both },
    { workload: 'get', concurrency: 64, subjects: [...both, 'follower', 'connect'] },
    { workload: 'get', concurrency: 256, subjects: [...both, 'client'] },
    { workload: 'get-eventual', concurrency: 64, subjects: [...both, 'client'] },
    { workload: 'list', concurrency: 64, subjects: all },
    { workload: 'mixed', concurrency: 64, subjects: all },
    { workload: 'atomic', concurrency: 64, subjects: all },
    { workload: 'watch', concurrency: 1000, subjects: all },
    { workload: 'prefix-watch', concurrency: 100, subjects: both },
    { workload: 'restart', concurrency: 1, subjects: both, isLate: true },
    { workload: 'first-second', concurrency: 64, subjects: both, isLate: true },
    {
      workload: 'enqueue',
      concurrency: 64,
      subjects: ['kvorum', 'connect', 'client'],
      isLate: true,
    },
    { workload: 'dequeue', concurrency: 64, subjects: ['kvorum', 'client'], isLate: true },
  ]),
];

/** Parses a list of cases, each named as `workload:callers`. */
export function chooseCases(names: string): typeof cases {
  return names.split(',').map((name) => {
    const found = cases.find((one) => nameOf(one) === name.trim());
    if (found !== undefined) return found;
    throw new InvalidArgumentError(`The cases are ${cases.map(nameOf).join(', ')}.`);
  });
}

function nameOf({ workload, concurrency }: Case): string {
  return `${workload}:${concurrency}`;
}

/** Groups the cases by data set. `keys` replaces the size of each. */
export function byDataSet(
  chosen: readonly ListedCase[],
  keys: number | undefined,
): readonly { readonly data: DataSet; readonly cases: readonly ListedCase[] }[] {
  return Object.entries(dataSets)
    .map(([name, data]) => ({
      data: { ...data, keys: keys ?? data.keys },
      cases: chosen.filter((one) => (one.data ?? 'large') === name),
    }))
    .filter((group) => group.cases.length > 0);
}

/** One case, run on each of its subjects. Rounds and slices count from 0. */
export type Step = { readonly one: ListedCase; readonly round: number; readonly slice: number };

export function inRounds(chosen: readonly ListedCase[], rounds: number): readonly Step[] {
  // The queue cases leave hundreds of thousands of messages behind, and only in Kvorum, so they come last.
  const phaseOf = ({ isLate, subjects }: ListedCase): number =>
    Number(isLate === true) + Number(!subjects.includes('etcd'));
  return [0, 1, 2].flatMap((phase) => {
    const group = chosen.filter((one) => phaseOf(one) === phase);
    return Array.from({ length: rounds }, (_, round) =>
      group.flatMap((one) => inSlices(one, round)),
    ).flat();
  });
}

function inSlices(one: ListedCase, round: number): readonly Step[] {
  return Array.from({ length: one.slices ?? 1 }, (_, slice) => ({ one, round, slice }));
}

export function isReadOnly(workload: Case['workload']): boolean {
  return /^(?:get|list|restart)/.test(workload);
}
