/** What the manual says about cron expressions, and what the leader assumes of the library. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  findScheduleProblem,
  findZoneProblem,
  parseTiming,
} from '../../../../storage/kv/schedule/cron.ts';

function ticks(cron: string, timeZone: string, fromMs: number, count: number): number[] {
  const tickFrom = parseTiming({ cron, timeZone });
  if (typeof tickFrom === 'string') throw new Error(tickFrom);
  let last = fromMs - 1;
  return Array.from({ length: count }, () => (last = tickFrom(last + 1) ?? Number.NaN));
}

const at = (time: string): number => Date.parse(`2027-${time}Z`);
const berlin = 'Europe/Berlin';

// The year begins on a Friday. Berlin changes its clocks at 01:00 UTC on 28 March and 31 October.
test.each([
  ['0 0 * * 0', 'UTC', '01-01T12:00', '01-03T00:00'],
  ['0 0 * * 7', 'UTC', '01-01T12:00', '01-03T00:00'],
  ['0 0 * * 2', 'UTC', '01-01T12:00', '01-05T00:00'],
  ['0 0 ? * mon-fri', 'utc', '01-01T12:00', '01-04T00:00 01-05T00:00'],
  ['0 0 13 * FRI', 'UTC', '01-01T12:00', '01-08T00:00 01-13T00:00'],
  ['0 0 * * MON#2', 'UTC', '01-01T12:00', '01-11T00:00'],
  ['0 0 L * *', 'UTC', '01-01T12:00', '01-31T00:00 02-28T00:00'],
  ['5/30 * * * *', 'UTC', '01-01T12:05', '01-01T12:05 01-01T12:35'],
  ['*/20 * * * * *', 'UTC', '01-01T12:00:00.001', '01-01T12:00:20'],
  [
    '0 22-1 * * *',
    'UTC',
    '01-01T12:00',
    '01-01T22:00 01-01T23:00 01-02T00:00 01-02T01:00 01-02T22:00',
  ],
  ['0 21-4/2 * * *', 'UTC', '01-01T22:00', '01-01T23:00 01-02T01:00 01-02T03:00 01-02T21:00'],
  ['0 0 * * fri-MON', 'UTC', '01-02T12:00', '01-03T00:00 01-04T00:00 01-08T00:00'],
  ['0 0 * * 7-1', 'UTC', '01-01T12:00', '01-03T00:00 01-04T00:00 01-10T00:00'],
  ['0 0 * * L', 'UTC', '01-01T12:00', '01-02T00:00 01-09T00:00'],
  ['0 0 1 NOV-FEB *', 'UTC', '01-01T12:00', '02-01T00:00 11-01T00:00'],
  ['0 0 30-1 * *', 'UTC', '01-30T12:00', '01-31T00:00 02-01T00:00 03-01T00:00'],
  ['0 9 L-3 * *', berlin, '01-01T12:00', '01-28T08:00 02-25T08:00 03-28T07:00'],
  ['0 0 L-3 * MON', 'UTC', '01-20T12:00', '01-25T00:00 01-28T00:00 02-01T00:00'],
  ['0 0 L-1W * *', 'UTC', '01-01T12:00', '01-29T00:00 02-26T00:00 03-30T00:00'],
  ['0 0 L-30W * *', 'UTC', '03-02T12:00', '05-03T00:00 07-01T00:00 08-02T00:00'],
  ['@daily', 'asia/kolkata', '01-01T12:00', '01-01T18:30'],
  ['30 2 * * *', berlin, '03-27T12:00', '03-28T01:00 03-29T00:30'],
  ['30 2,14 * * *', berlin, '03-28T00:00', '03-28T01:00 03-28T12:30'],
  ['30 2 * * *', berlin, '10-30T12:00', '10-31T00:30 11-01T01:30'],
  ['30 2 * * *', berlin, '10-31T01:10', '11-01T01:30'],
  // The skipped hour is the last of its day.
  ['30 23 * * *', 'America/Nuuk', '03-27T12:00', '03-28T01:00 03-29T00:30'],
  ['30 * * * *', berlin, '03-28T00:00', '03-28T00:30 03-28T01:30'],
  ['30 * * * *', berlin, '10-31T00:00', '10-31T00:30 10-31T01:30 10-31T02:30'],
])('%s in %s from %s ticks at %s', (cron, zone, from, times) => {
  const expected = times.split(' ').map(at);
  expect(ticks(cron, zone, at(from), expected.length)).toEqual(expected);
});

test('around a change of the clocks, the ticks do not depend on where the search starts', async () => {
  const changes = fc.constantFrom(
    [berlin, '03-28T01:00'],
    [berlin, '10-31T01:00'],
    ['America/Santiago', '09-05T04:00'],
    ['America/Santiago', '04-04T03:00'],
    ['Australia/Lord_Howe', '10-02T15:30'],
    ['Australia/Lord_Howe', '04-03T15:00'],
  );
  const minutes = fc.constantFrom('0', '15', '45', '0,30', '*/20');
  const hours = fc.constantFrom('*', '0', '1', '2', '23', '1-3', '*/2');
  const property = fc.property(
    changes,
    minutes,
    hours,
    fc.nat(4 * 3_600_000),
    ([zone, change], minute, hour, laterMs) => {
      const [cron, start] = [`${minute} ${hour} * * *`, at(change) - 2 * 3_600_000];
      const all = ticks(cron, zone, start, 15);
      const next = all.find((tick) => tick >= start + laterMs) ?? 0;
      expect([start + laterMs, next].flatMap((from) => ticks(cron, zone, from, 1))).toEqual([
        next,
        next,
      ]);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

const valid = {
  name: 'a',
  cron: '0 0 29 2 *',
  timeZone: 'UTC',
  payload: Uint8Array.of(1),
  topic: '',
  backoffMs: [],
  skipIfQueued: false,
};

test.each([
  [{ cron: '0 0 30 2 *' }, 'matches no date'],
  [{ cron: '0 0 31 2,4 *', timeZone: berlin }, 'matches no date'],
  // Only in the skipped hour. A search of each second would take minutes.
  [{ cron: '* * 2 * 3 SUN#L', timeZone: berlin }, 'matches no date'],
  [{ cron: '* * * *' }, 'not a cron expression'],
  [{ cron: '0 0 0 1 1 * 2030' }, 'not a cron expression'],
  [{ cron: '2030-01-01T00:00:00' }, 'not a cron expression'],
  [{ cron: '60 * * * *' }, 'is invalid'],
  [{ cron: '*/0 * * * *' }, 'is invalid'],
  [{ cron: '0 25-2 * * *' }, 'is invalid'],
  [{ cron: '0 0 L-29W 2 *' }, 'matches no date'],
  [{ cron: '@reboot' }, 'is invalid'],
  [{ cron: `${'1,'.repeat(200)}1 * * * *` }, 'at most 256'],
  [{ timeZone: 'Berlin' }, 'time zone "Berlin" is unknown'],
  [{ timeZone: '+01:00' }, 'is unknown'],
  [{ name: '' }, 'The name'],
  [{ name: 'a\u001B[2J' }, 'The name'],
  [{ name: 'é'.repeat(51) }, 'The name'],
  [{ payload: new Uint8Array(8193) }, 'not 8193'],
])('a bad schedule is refused with its cause (%#)', (change, cause) => {
  expect(findScheduleProblem({ ...valid, ...change }, at('01-01T00:00'))).toContain(cause);
});

test.each(['BST', 'ist', 'PST', 'SystemV/EST5'])(
  '%s cannot be chosen, but works if stored',
  (timeZone) => {
    expect(findZoneProblem(timeZone)).toContain('not an IANA name');
    expect(findScheduleProblem({ ...valid, timeZone }, at('01-01T00:00'))).toBeUndefined();
  },
);

test("IANA's names can be chosen, also the old ones", () => {
  const names = [...Intl.supportedValuesOf('timeZone'), 'utc', 'CET', 'GB', 'US/Pacific'];
  expect(names.filter((name) => findZoneProblem(name) !== undefined)).toEqual([]);
});

test('any expression is refused or keeps ticking', async () => {
  const part = fc.constantFrom(...'* ? , - / # + L W 0 1 2 5 31 SUN FEB'.split(' '));
  const field = fc.oneof(
    fc.constant('*'),
    fc.constant('2'),
    fc.string({ unit: part, minLength: 1, maxLength: 3 }),
  );
  const property = fc.property(fc.array(field, { minLength: 5, maxLength: 6 }), (fields) => {
    const [cron, now] = [fields.join(' '), at('01-01T00:00')];
    fc.pre(findScheduleProblem({ ...valid, cron }, now) === undefined);
    const [first = 0, second = 0] = ticks(cron, 'UTC', now, 2);
    expect(now <= first && first < second).toBe(true);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
