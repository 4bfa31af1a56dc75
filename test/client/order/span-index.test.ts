import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { touches } from '../../../client/internal/spans.ts';
import { SpanIndex } from '../../../client/order/span-index.ts';
import { Ticket } from '../../../client/order/ticket.ts';

const key = fc
  .array(fc.constantFrom(0, 1, 2, 0x40), { maxLength: 3 })
  .map((bytes) => Uint8Array.from(bytes));
const step = fc.oneof(
  fc.record({ kind: fc.constantFrom('set', 'setVersionstampedKey', 'deleteRange'), key, end: key }),
  fc.record({ start: key, end: key }),
  fc.nat(),
);

const callsOf = (ticket) => (ticket.isJoin ? ticket.earlier.flatMap(callsOf) : [ticket]);
const isPending = ({ isOver }) => !isOver;

test('a search finds exactly the pending calls that touch its range', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const index = new SpanIndex();
      const added = new Map();
      const [all, expected] = [[], []];
      for (const each of steps) {
        if (typeof each === 'number') {
          const ticket = [...added.keys()][each % added.size];
          ticket?.end();
        } else if ('kind' in each) {
          const ticket = Object.assign(new Ticket(), { number: added.size });
          added.set(ticket, each);
          index.add(each, ticket);
        } else {
          const found = index.find(each).flatMap(callsOf).filter(isPending);
          const wanted = [...added.keys()].filter(
            (ticket) => isPending(ticket) && touches(added.get(ticket), each),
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

test('a search of many calls returns few tickets', () => {
  const index = new SpanIndex();
  const counts = Array.from({ length: 5000 }, (_, n) => {
    index.add({ kind: 'set', key: Uint8Array.of(1, n % 251, n % 241) }, new Ticket());
    return index.find({ start: Uint8Array.of(1), end: Uint8Array.of(2) }).length;
  });
  expect(Math.max(...counts)).toBeLessThan(14);
});
