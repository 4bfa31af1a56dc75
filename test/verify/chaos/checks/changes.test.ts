import { expect, test } from 'vitest';
import { checkChanges } from '../../../../verify/chaos/checks/changes.ts';
import type { NumberedWrite, ReceivedChanges } from '../../../../verify/chaos/checks/changes.ts';

const [first, second, third] = [
  { stamp: 10n, write: 1 },
  { stamp: 20n, write: 2 },
  { stamp: 30n, write: 3 },
] as const;
/** In response order. The outcome of write 4 is unknown. */
const written = { acknowledged: [second, first, third], unknown: new Set([4]) };

const received = (reader: string, writes: readonly NumberedWrite[]): ReceivedChanges => ({
  reader,
  writes,
  gaps: [],
  anomalies: [],
});

function verdictOf(
  writes: readonly NumberedWrite[],
  others: Partial<ReceivedChanges> = {},
): string {
  const readers = [{ ...received('r', writes), ...others }];
  const { passed, text } = checkChanges({ ...written, readers });
  return `${passed ? 'passed' : 'failed'}: ${text}`;
}

test('passes a reader that received every write once and in order, with or without unknown writes', () => {
  const passed = 'passed: 1 readers received each of 3 writes once and in order';
  expect(verdictOf([first, second, third])).toBe(passed);
  expect(verdictOf([first, { stamp: 15n, write: 4 }, second, third])).toBe(passed);
});

test('allows missing writes only inside an announced gap', () => {
  expect(verdictOf([first, third], { gaps: [{ after: 10n, upTo: 20n }] })).toMatch(
    /^passed.* 1 announced gaps/,
  );
  expect(verdictOf([first], { gaps: [{ after: 10n, upTo: 20n }] })).toBe(
    'failed: r never received write 3',
  );
});

test.each([
  ['a missing write', [first, third], 'r never received write 2'],
  ['a duplicate write', [first, second, second, third], 'r received write 2 twice'],
  ['reordered writes', [second, first, third], 'r received write 1 out of order'],
  [
    'a write that was never committed',
    [first, second, third, { stamp: 40n, write: 5 }],
    'r received write 5, which was never committed',
  ],
  [
    'a wrong versionstamp',
    [first, { stamp: 21n, write: 2 }, third],
    'r received write 2 with the wrong versionstamp',
  ],
])('detects %s', (_, writes, text) => {
  expect(verdictOf(writes)).toBe(`failed: ${text}`);
});

test('reports an unexpected event', () => {
  const anomalies = ['had to resync: diverged'];
  expect(verdictOf([first, second, third], { anomalies })).toBe(
    'failed: r had to resync: diverged',
  );
});

test('a write with an unknown outcome must reach all readers or none', () => {
  const late = { stamp: 25n, write: 4 };
  const all = [first, second, third];
  const readers = [received('a', [first, second, late, third]), received('b', all)];
  expect(checkChanges({ ...written, readers })).toMatchObject({
    passed: false,
    text: 'b disagrees with other readers about write 4',
  });
  // After the last acknowledged write, it may simply not have arrived yet.
  const last = [received('a', [...all, { stamp: 40n, write: 4 }]), received('b', all)];
  expect(checkChanges({ ...written, readers: last }).passed).toBe(true);
});
