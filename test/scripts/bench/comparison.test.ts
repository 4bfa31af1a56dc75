import { expect, test } from 'vitest';
import { byDataSet, cases, chooseCases, inRounds } from '../../../scripts/bench/cases.ts';
import type { Case } from '../../../scripts/bench/cases.ts';
import { formatComparison, checkRatios } from '../../../scripts/bench/comparison.ts';
import { makeRun } from './runs.ts';

const put64: Case = { workload: 'put', concurrency: 64 };
const get1: Case = { workload: 'get', concurrency: 1 };

test('the ratio is that of the medians', () => {
  const theirs = [900, 1000, 5000].map((perSecond) => makeRun('etcd', put64, { perSecond }));
  const ours = [100, 2300, 9000].map((perSecond) => makeRun('kvorum', put64, { perSecond }));
  const verdicts = checkRatios([...theirs, ...ours]);
  expect(verdicts).toHaveLength(1);
  expect(verdicts[0]).toMatchObject({ seen: 2.3, passed: true });
});

test('low throughput and high latency miss their targets', () => {
  const verdicts = checkRatios([
    makeRun('etcd', put64, { perSecond: 1000 }),
    makeRun('kvorum', put64, { perSecond: 2190 }),
    makeRun('etcd', get1, { p50Us: 100 }),
    makeRun('kvorum', get1, { p50Us: 51 }),
  ]);
  expect(verdicts.map(({ passed }) => passed)).toEqual([false, false]);
});

test('a run without operations misses, whatever the metric', () => {
  const runs = [makeRun('etcd', get1, {}), makeRun('kvorum', get1, { perSecond: 0, p50Us: 0 })];
  expect(checkRatios(runs)).toMatchObject([{ seen: Number.NaN, passed: false }]);
  expect(formatComparison(runs)).toContain('| kvorum: get, 1: p50Us | ≤ 0.5 | NaN | MISS |');
});

test('the baseline has a ratio of its own, and no part in the verdict', () => {
  const catchUp: Case = { workload: 'catch-up', concurrency: 1 };
  const runs = [
    makeRun('etcd', catchUp, { p50Us: 4e6 }),
    makeRun('baseline', catchUp, { p50Us: 30e6 }),
    makeRun('kvorum', catchUp, { p50Us: 5e6 }),
  ];
  expect(formatComparison(runs)).toContain('catch-up, 1: p50Us | ≤ 1.5 | 1.25 | pass | 7.50 |');
});

test('each catch-up has clusters of its own, which start empty', () => {
  const groups = byDataSet(chooseCases('headline,catch-up-default:1'), undefined);
  const missed = groups.filter(({ data }) => data.isMissed === true);
  expect(missed.map((group) => group.cases.map(({ workload }) => workload))).toEqual([
    ['catch-up'],
    ['catch-up-default'],
  ]);
});

test('a ratio needs both sides', () => {
  expect(checkRatios([makeRun('kvorum', put64, {})])).toEqual([]);
  expect(formatComparison([makeRun('kvorum', put64, {})])).not.toContain('ratio');
});

test('a full run checks every ratio and lists every case', () => {
  const runs = cases.flatMap((one) => one.subjects.map((subject) => makeRun(subject, one, {})));
  expect(checkRatios(runs)).toHaveLength(47);
  const rows = formatComparison(runs)
    .split('\n')
    .filter((line) => /^\| (?:etcd|baseline|kvorum|follower|connect|client) /.test(line));
  expect(rows).toHaveLength(runs.length);
});

test('Kvorum-only cases follow all rounds of the compared ones', () => {
  const chosen = cases.filter(({ workload }) => ['list', 'watch', 'enqueue'].includes(workload));
  const plan = inRounds(chosen, 2).map(({ one, round }) => one.workload + (round === 0 ? '!' : ''));
  expect(plan).toEqual(['list!', 'watch!', 'list', 'watch', 'enqueue!', 'enqueue']);
});

test('the slices of a case follow each other in every round', () => {
  const sliced = { ...get1, subjects: ['etcd'], slices: 2 } as const;
  const plan = inRounds([sliced, { ...put64, subjects: ['etcd'] }], 2);
  expect(plan.map(({ one, round, slice }) => `${one.concurrency} ${round}.${slice}`)).toEqual([
    '1 0.0',
    '1 0.1',
    '64 0.0',
    '1 1.0',
    '1 1.1',
    '64 1.0',
  ]);
});

test('cases are grouped by data set, and the default one is larger than the caches', () => {
  const groups = byDataSet(chooseCases('put:64, ycsb-a:64,put-60k:16,get:64'), undefined);
  expect(
    groups.map((group) => [group.data.keys, ...group.cases.map(({ workload }) => workload)]),
  ).toEqual([
    [1_000_000, 'ycsb-a'],
    [100_000, 'put', 'get'],
    [100_000, 'put-60k'],
  ]);
});
