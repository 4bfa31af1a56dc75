import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { touches } from '../../../client/internal/spans.ts';
import { SpanIndex } from '../../../client/order/span-index.ts';
import { Turn } from '../../../client/order/turn.ts';

const key = fc
  .array(fc.constantFrom(0, 1, 2, 0x40), { maxLength: 3 })
  .map((bytes) => Uint8Array.from(bytes));
const step = fc.oneof(
  fc.record({ kind: fc.constantFrom('set', 'setVersionstampedKey', 'deleteRange'), key, end: key }),
  fc.record({ start: key, end: key }),
  fc.nat(),
);

const callsOf = (turn) => (turn.isJoin ? (turn.earlier ?? []).flatMap(callsOf) : [turn]);
const isPending = ({ state }) => state !== 'over';

test('a search finds exactly the pending calls that touch its range', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const index = new SpanIndex();
      const added = new Map();
      const [all, expected] = [[], []];
      for (const each of steps) {
        if (typeof each === 'number') {
          const turn = [...added.keys()][each % added.size];
          if (turn) Object.assign(turn, { hasEnded: true }).update();
        } else if ('kind' in each) {
          const turn = Object.assign(new Turn(), { number: added.size });
          added.set(turn, each);
          index.add(each, turn);
        } else {
          const found = index.find(each).flatMap(callsOf).filter(isPending);
          const wanted = [...added.keys()].filter(
            (turn) => isPending(turn) && touches(added.get(turn), each),
          );
          all.push(found.map(({ number }) => number).toSorted((a, b) => a - b));
          expected.push(wanted.map(({ number }) => number));
        }
      }
      expect(all).toEqual(expected);
    }),
    { seed: 1, numRuns: 60 },
  );
});

test('a search of many calls returns few turns', () => {
  const index = new SpanIndex();
  const counts = Array.from({ length: 5000 }, (_, n) => {
    index.add({ kind: 'set', key: Uint8Array.of(1, n % 251, n % 241) }, new Turn());
    return index.find({ start: Uint8Array.of(1), end: Uint8Array.of(2) }).length;
  });
  expect(Math.max(...counts)).toBeLessThan(14);
});
