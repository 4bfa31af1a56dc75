/** The sizes of jumps, and the mapping between log indexes and stamps (N-10). */
import { expect, test } from 'vitest';
import { importedIndexMax } from '../../../api/model/index.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { decodeAssignment, encodeAssignment } from '../../../storage/kv/catalog/catalog-record.ts';
import { Slots } from '../../../storage/kv/catalog/slots.ts';
import { encodeReading } from '../../../storage/kv/command-codec.ts';
import {
  decodeJumps,
  encodeJumps,
  floorAbove,
  jump,
  noJumps,
  offsetAt,
  termJumpsMax,
} from '../../../storage/kv/jumps.ts';
import { encodeAccount, newAccount } from '../../../storage/kv/usage/account.ts';
import { slotKey } from '../../../storage/kv/model/keyspace.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';

const now = Date.UTC(2027, 0, 1);
const hour = 3_600_000;
const year = 8760 * hour;
const entriesPerTerm = 10_000;
const fresh = { index: 100, jumps: noJumps(100, now), firsts: [100] };

/** Runs a term for each clock. `firsts` has the first stamp of each. */
function run(from: typeof fresh, clocks: readonly number[], seed: number): typeof fresh {
  const random = seededRandom(seed);
  let { index, jumps } = from;
  const firsts = clocks.map((clockMs) => {
    jumps = jump(jumps, index, { clockMs, random: Math.floor(random.next() * 2 ** 32) });
    const first = index + offsetAt(jumps.steps, index);
    index += entriesPerTerm;
    return first;
  });
  return { index, jumps, firsts };
}

const stepsOf = (all: readonly number[]): number[] =>
  all.slice(1).map((each, at) => each - (all[at] ?? 0));
const errors = [0, 10 * year, 8000 * year, -now];

test.each(errors)('a later start of a copy is higher, if its clock was off by %d ms', (error) => {
  const copy = run(fresh, [now + error + 1000], 1);
  const lost = run(copy, [now + hour, now + hour + 100, now + 2 * hour], 2);
  const [once, twice] = [
    run(copy, [now + 2 * hour + 100], 3),
    run(copy, [now + 2 * hour + 200], 4),
  ];
  const all = [copy, lost, once, twice].flatMap(({ firsts }) => firsts);
  expect(Math.min(...stepsOf(all))).toBeGreaterThan(entriesPerTerm);
});

test('no stamp repeats, whichever clocks are wrong', () => {
  let seed = 0;
  for (const before of errors)
    for (const during of errors)
      for (const after of errors) {
        const copy = run(fresh, [now + before + 1000], ++seed);
        const lost = run(copy, [now + during + hour, now + 2 * hour], ++seed);
        const again = run(copy, [now + after + 3 * hour, now + 4 * hour], ++seed);
        const all = [...lost.firsts, ...again.firsts].toSorted((a, b) => a - b);
        expect(Math.min(...stepsOf(all))).toBeGreaterThan(entriesPerTerm);
      }
});

test.each([20_000, now, now - hour])(
  'starts at the unchanging time %d lie far apart',
  (clockMs) => {
    const all = Array.from({ length: 20 }, (_, seed) => run(fresh, [clockMs], seed).firsts).flat();
    expect(Math.min(...stepsOf(all.toSorted((a, b) => a - b)))).toBeGreaterThan(
      100 * entriesPerTerm,
    );
  },
);

test.each([
  ['right clocks', (at: number) => now + at * hour, 2 ** 46],
  ['skewed clocks', (at: number) => now + at * 1000 + (at % 2) * 5000, 2 ** 48],
  ['every other clock unset', (at: number) => (at % 2) * (now + at * hour), 2 ** 52],
  ['every other clock far ahead', (at: number) => now + at * hour + (at % 2) * 500 * year, 2 ** 52],
])('a year of hourly elections with %s keeps the state and the range', (_, clockAt, stampMax) => {
  const { jumps, firsts } = run(
    fresh,
    Array.from({ length: 8760 }, (_none, at) => clockAt(at)),
    1,
  );
  expect(Math.min(...stepsOf(firsts))).toBeGreaterThan(entriesPerTerm);
  expect(firsts.at(-1)).toBeLessThan(stampMax);
  expect(jumps.steps).toHaveLength(termJumpsMax + 1);
  expect(decodeJumps(encodeJumps(jumps))).toEqual(jumps);
});

test.each([0, now, now + 8000 * year])(
  'a floor at the time %d is above its source, and bounded',
  (ms) => {
    for (const known of [0, 2 ** 40, importedIndexMax]) {
      expect(floorAbove(known, ms)).toBeGreaterThanOrEqual(known + 2 ** 32);
      expect(floorAbove(known, ms + 1000) - floorAbove(known, ms)).toBe(1_024_000);
      expect(floorAbove(known, ms)).toBeLessThan(2 ** 52);
    }
  },
);

test('each remembered stamp maps to its entry, and a stamp that was jumped over to the entry before', () => {
  const random = seededRandom(1);
  let slots = new Slots();
  const stamps = [0];
  for (let index = 1; index <= 1000; index += 1) {
    const draw = random.next();
    const reading = { clockMs: now + index, random: index };
    if (draw < 0.3)
      slots = slots.withJumps(jump(slots.jumps ?? noJumps(index, now), index, reading));
    else if (draw < 0.33) {
      const raised = slots.raised(7, index, index + slots.offsetOf(7) + 2 ** 32);
      slots = slots.with(new Map([decodeAssignment(slotKey(7), encodeAssignment(raised))]));
    }
    stamps.push(index + slots.offsetOf(7));
  }
  expect(slots.knownFrom(7)).toBeGreaterThan(slots.knownFrom(0));
  expect(slots.knownFrom(0)).toBeGreaterThan(0);
  for (const [index, stamp] of [...stamps.entries()].slice(slots.knownFrom(7))) {
    const found = [slots.stampAt(7, index), slots.indexAt(7, stamp), slots.indexAt(7, stamp - 1)];
    expect(found).toEqual([stamp, index, index - 1]);
  }
});

test('the stored forms and the sizes of jumps never change', async () => {
  const { jumps } = run(fresh, [now + hour, now, 0, now + 500 * year], 1);
  const lines = [
    `reading ${Buffer.from(encodeReading({ clockMs: now, random: 258 })).toString('hex')}`,
    `mjumps ${encodeJumps(jumps)}`,
    `mslot ${encodeAssignment(new Slots().raised(7, 258, floorAbove(5, now)))}`,
    `mjumps ${encodeJumps({ ...noJumps(258, now), skewMs: hour })}`,
    `mu ${encodeAccount({ ...newAccount(7), writes: 3, committedMs: now })}`,
  ];
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../golden/jumps.txt');
});

test.each(['', '1', '1 2 3', '1 2 3+', '1 -2', `1 ${2 ** 53}`])(
  'the record %j is damage',
  (text) => {
    expect(() => decodeJumps(text)).toThrow(CorruptionError);
  },
);
