import { expect, test } from 'vitest';
import { formatResults, judge, longestGap } from '../../../../scripts/bench/regions/report.ts';
import type { Results, Run } from '../../../../scripts/bench/regions/report.ts';
import { requiredWriteMs } from '../../../../scripts/bench/regions/topology.ts';

const runs: readonly Run[] = (['Deno', 'our client'] as const).flatMap((program) => [
  { program, region: 'asia', hasLeases: false, readMs: [192], writeMs: [285], errors: [] },
  { program, region: 'asia', hasLeases: true, readMs: [1, 2, 3], writeMs: [385], errors: [] },
]);
const outage = { pauseMs: 900, acknowledged: 10, lost: 0 };
const good: Results = { runs, servedAtOnce: 1, regionLosses: [outage], holderLosses: [outage] };

function withLeases(change: Partial<Run>): Partial<Results> {
  return { runs: runs.map((run, at) => (at === 1 ? { ...run, ...change } : run)) };
}

function missed(change: Partial<Results>): readonly string[] {
  return judge({ ...good, ...change }).flatMap(({ text, isMet }) => (isMet ? [] : text));
}

const required = (hasLeases: boolean) =>
  ['us', 'eu', 'asia'].map((region) => requiredWriteMs(region, hasLeases));

test('a write needs the way to the leader, and the quorum or the farthest holder', () => {
  expect([required(false), required(true)]).toEqual([
    [90, 180, 280],
    [190, 280, 380],
  ]);
});

test('the pause is the longest time between two acknowledgements', () => {
  expect([longestGap([0, 10, 900, 910, 1000]), longestGap([5])]).toEqual([890, 0]);
});

test('good results meet every target', () => {
  expect(missed({})).toEqual([]);
  expect(formatResults(good)).toContain('| Deno | asia | on | 380 | 385 | 1.01 | 385 |');
});

test.each([
  [withLeases({ readMs: [7] }), 'Deno: strong reads in asia are 27.4 times faster'],
  [withLeases({ readMs: [1, 1, 17] }), 'Deno: 66.7 % of them'],
  [withLeases({ writeMs: [460] }), 'writes take up to 1.21 times'],
  [withLeases({ errors: ['timeout'] }), '1 calls fail without a fault (target 0), such as timeout'],
  [{ servedAtOnce: 0.9 }, 'counts 90.0 %'],
  [{ regionLosses: [outage, { ...outage, pauseMs: 3010 }] }, '3.01 election timeouts'],
  [{ regionLosses: [] }, 'NaN election timeouts'],
  [{ holderLosses: [{ ...outage, pauseMs: 909 }] }, '1.01 leases'],
  [{ regionLosses: [{ ...outage, lost: 2 }] }, '2 acknowledged writes are lost'],
])('each target can be missed (%#)', (change, text) => {
  expect(missed(change)).toEqual([expect.stringContaining(text)]);
});
