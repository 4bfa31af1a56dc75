/** The cases of the comparison with etcd, their data sets and their order. Pure. */
import { InvalidArgumentError } from 'commander';

import type { CallWorkload } from './load/workloads.ts';

/**
 * The watches count events, and the others calls. `restart` is the time until a restarted follower serves a strong get,
 * and `first-second` the rate of `mixed` at that follower right afterwards. A `catch-up` is a restart of a follower that
 * missed all keys. The `cold` workloads follow a restart of all nodes and a short warm-up. `first-put` is the first 3 s
 * of a new cluster, and `cas` is compare-and-set.
 */
export type Case = {
  readonly workload:
    | CallWorkload
    | 'watch'
    | 'prefix-watch'
    | 'enqueue'
    | 'dequeue'
    | 'restart'
    | 'first-second'
    | 'catch-up'
    | 'catch-up-default'
    | 'cas'
    | 'first-put'
    | 'cold-put'
    | 'cold-cas';
  /** Callers, watches or consumers. */
  readonly concurrency: number;
};

/**
 * The target of a run: either database over gRPC from the load generator, or Kvorum over KV Connect (HTTP/2) or through
 * its client library. `follower` is `kvorum` at one follower, which forwards writes and uses ReadIndex. `baseline` is
 * `kvorum` of another build, or on another runtime.
 */
export type Subject = 'etcd' | 'baseline' | 'kvorum' | 'follower' | 'connect' | 'client';

export type DataSet = {
  readonly keys: number;
  /** Otherwise every value has 100 bytes. */
  readonly hasMixedSizes?: boolean;
  /** Its cases only write large values. etcd then needs no reset, and Kvorum time to collect its value log. */
  readonly isGrowing?: boolean;
  /** Its one case writes the keys, while a follower is down. So it has one round. */
  readonly isMissed?: boolean;
  /** Each round gets new clusters, which are not filled. */
  readonly isNew?: boolean;
  /** The entries after which both databases compact their logs, instead of 100,000. */
  readonly logEntriesMax?: number;
};

/** Each gets clusters of its own. */
export const dataSets = {
  empty: { keys: 100_000, isNew: true },
  /** The follower needs a snapshot, as after a million commits, although the fill has 100 keys in each. */
  compacted: { keys: 1_000_000, isMissed: true, logEntriesMax: 1000 },
  /** The logs still have the whole fill. */
  logged: { keys: 1_000_000, isMissed: true },
  /** The default: several times the size of a node's caches. */
  large: { keys: 1_000_000, hasMixedSizes: true },
  /** Fits the caches. */
  small: { keys: 100_000 },
  /** Is overwritten with large values. */
  growing: { keys: 100_000, isGrowing: true },
  /** Its cases restart the nodes, which would undo the warm-up of others. */
  cold: { keys: 100_000 },
} as const satisfies Record<string, DataSet>;

export type ListedCase = Case & {
  readonly subjects: readonly Subject[];
  readonly data?: keyof typeof dataSets;
  /** How many turns the subjects take within each round, sharing its time. Default 1. */
  readonly slices?: number;
  /** Runs after all rounds of the other cases on its data set, which it would slow down. */
  readonly isLate?: boolean;
};

const both = ['etcd', 'baseline', 'kvorum'] as const;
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
  { workload: 'first-put', concurrency: 64, subjects: both, data: 'empty' },
  { workload: 'catch-up', concurrency: 1, subjects: both, data: 'compacted' },
  { workload: 'catch-up-default', concurrency: 1, subjects: both, data: 'logged' },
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
    { workload: 'cas', concurrency: 64, subjects: both },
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
  ...on('cold', [
    { workload: 'cold-put', concurrency: 64, subjects: both },
    { workload: 'cold-cas', concurrency: 64, subjects: both },
  ]),
];

/** What `headline` stands for in a list of cases. */
const headline =
  'first-put:64,catch-up:1,list-uncached:64,put-4k:64,put-60k:16,put:1,put:64,cas:64,get:64';

/** Parses a list of cases, each named as `workload:callers`. */
export function chooseCases(names: string): typeof cases {
  return names
    .replace('headline', headline)
    .split(',')
    .map((name) => {
      const found = cases.find((one) => nameOf(one) === name.trim());
      if (found !== undefined) return found;
      throw new InvalidArgumentError(`The cases are headline, ${cases.map(nameOf).join(', ')}.`);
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

export function isCold(workload: Case['workload']): workload is 'cold-put' | 'cold-cas' {
  return workload.startsWith('cold');
}

export function isReadOnly(workload: Case['workload']): boolean {
  return /^(?:get|list|restart)/.test(workload);
}
