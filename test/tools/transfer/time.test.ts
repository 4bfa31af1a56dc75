import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseTime, parseTimeZone } from '../../../tools/transfer/time.ts';

const evening = Date.UTC(2030, 0, 31, 18);
const inZone = (time: unknown, zone?: string) => parseTime(time, { timeZone: parseTimeZone(zone) });

test.each([
  ['2030-01-31 18:00:00.123956+00', undefined, evening + 123],
  ['2030-01-31 23:30:00+05:30', 'Asia/Tokyo', evening],
  ['2030-01-31 13:00:00 -0500', undefined, evening],
  ['2030-01-31 18:00:00 UTC', undefined, evening],
  ['2030-01-31T18:00:00.000000001Z', undefined, evening],
  ['2030-02-01T03:00[Asia/Tokyo]', 'UTC', evening],
  ['2030-01-31', undefined, Date.UTC(2030, 0, 31)],
  ['2030-01-31', '+01:00', Date.UTC(2030, 0, 30, 23)],
  ['2030-01-31 19:00:00', 'Europe/Berlin', evening],
  ['2030-10-27 02:30', 'Europe/Berlin,earlier', Date.UTC(2030, 9, 27, 0, 30)],
  ['2030-10-27 02:30', 'Europe/Berlin,later', Date.UTC(2030, 9, 27, 1, 30)],
  [evening / 1000, undefined, evening],
  ['1896112800.001', undefined, evening + 1],
  [BigInt(evening), undefined, evening],
])('%s in the zone %s', (time, zone, ms) => {
  expect(inZone(time, zone)).toBe(ms);
});

test.each([
  ['2030-01-31 18:00:00', undefined, '--time-zone'],
  ['2030-10-27 02:30', 'Europe/Berlin', 'Europe/Berlin,earlier'],
  ['2030-03-31 02:30', 'Europe/Berlin', 'Europe/Berlin,later'],
  ['2030-02-31', undefined, 'is not a date'],
  ['01/02/2030', 'UTC', 'is not a date'],
  ['0044-03-15 12:00:00+00 BC', 'UTC', 'is not a date'],
  [true, undefined, 'is not a date'],
  [86_400_000, undefined, 'unix-seconds or unix-ms'],
  ['20300131180000', undefined, 'unix-seconds or unix-ms'],
  ['2030-01-31', 'Mars/Olympus', 'is not a zone'],
])('refuses %s in the zone %s', (time, zone, problem) => {
  expect(() => inZone(time, zone)).toThrow(problem);
});

test('any Date reads back from its text and from its number', async () => {
  await fc.assert(
    fc.property(fc.date({ noInvalidDate: true }), (date) => {
      expect(parseTime(date.toISOString())).toBe(date.getTime());
      expect(parseTime(date.getTime(), { unitMs: 1 })).toBe(date.getTime());
    }),
    { seed: 1 },
  );
});
