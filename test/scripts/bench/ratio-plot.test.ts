import { expect, test } from 'vitest';
import { checkRatios } from '../../../scripts/bench/comparison.ts';
import type { Case } from '../../../scripts/bench/cases.ts';
import { plotRatios, rowsOf } from '../../../scripts/bench/ratio-plot.ts';
import { makeRun } from './runs.ts';

const get1: Case = { workload: 'get', concurrency: 1 };
const put64: Case = { workload: 'put', concurrency: 64 };
const mixed: Case = { workload: 'ycsb-a', concurrency: 64 };

type Bar = { readonly start: number; readonly end: number };

function plot(verdicts: Parameters<typeof rowsOf>[0]): string {
  return plotRatios(rowsOf(verdicts));
}

function barsOf(picture: string): readonly Bar[] {
  return [...picture.matchAll(/<rect x="([\d.]+)" y="[\d.]+" width="([\d.]+)"/g)].map(
    ([, x, width]) => ({ start: Number(x), end: Number(x) + Number(width) }),
  );
}

test('better than etcd extends right, and worse extends equally far left', () => {
  const picture = plot(
    checkRatios([
      makeRun('etcd', get1, { p50Us: 100 }),
      makeRun('kvorum', get1, { p50Us: 50 }),
      makeRun('etcd', put64, { perSecond: 1000 }),
      makeRun('kvorum', put64, { perSecond: 500 }),
    ]),
  );
  const [throughput, latency] = barsOf(picture);
  expect(latency?.start).toBeCloseTo(throughput?.end ?? 0, 0);
  const lengths = [latency, throughput].map((bar) => (bar?.end ?? 0) - (bar?.start ?? 0));
  expect(lengths[0]).toBeGreaterThan(50);
  expect(lengths[0]).toBeCloseTo(lengths[1] ?? 0, 0);
});

test('all bars are within the picture', () => {
  const picture = plot(
    checkRatios([
      makeRun('etcd', put64, { perSecond: 10 }),
      makeRun('kvorum', put64, { perSecond: 1_000_000 }),
      makeRun('etcd', mixed, {}),
      makeRun('kvorum', mixed, { perSecond: 1 }),
    ]),
  );
  const bars = barsOf(picture);
  expect(bars).toHaveLength(2);
  expect(Math.min(...bars.map(({ start }) => start))).toBeGreaterThanOrEqual(230);
  expect(Math.max(...bars.map(({ end }) => end))).toBeLessThan(720);
});

test('a run without operations has no bar', () => {
  const picture = plot(
    checkRatios([makeRun('etcd', put64, {}), makeRun('kvorum', put64, { perSecond: 0 })]),
  );
  expect(barsOf(picture)).toEqual([]);
  expect(picture).toContain('failed');
  expect(picture).not.toContain('NaN');
});
