import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { BookingModel, receiptKey } from '../../../../verify/sim/bookings/booking-model.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';

const bookingOf = (seat: number) => ({ id: `b${seat}`, show: 0, seat });
const attemptOf = (id: string, hasWritten: boolean, lists: number[][]) => ({
  id,
  hasWritten,
  readings: lists.map((seats) => ({ query: { show: 0 }, found: seats.map(bookingOf) })),
});

/** Seat 1 is booked during `early`, and every booking expires at 100. */
function setUp() {
  const findings = new Findings(() => 0);
  const model = new BookingModel(findings);
  const book = (seat: number, lists: number[][] = [], transaction = model.begin()) => {
    const booking = bookingOf(seat);
    model.onSigned(transaction, attemptOf(booking.id, true, lists));
    const receipt = { encoding: 'bytes', bytes: Buffer.from(booking.id) } as const;
    const value = { encoding: 'v8', bytes: serialize(booking) } as const;
    model.onCommitted(
      [
        { kind: 'set', key: encodeKey(receiptKey), value: receipt },
        { kind: 'set', key: encodeKey([seat]), value, expiry: { kind: 'in', ms: 100 } },
      ],
      seat,
    );
  };
  const read = (lists: number[][], transaction = model.begin()) =>
    model.onReturned(transaction, attemptOf('r', false, lists));
  const [early, first] = [model.begin(), model.begin()];
  book(1, [[]], first);
  return { findings, model, book, read, early, first };
}

test.each<[string, string | undefined, (world: ReturnType<typeof setUp>) => unknown]>([
  ['a repeat with the stored result', undefined, ({ book, first }) => book(1, [[]], first)],
  ['a read before a concurrent commit', undefined, ({ read, early }) => read([[]], early)],
  ['a phantom', 'A-1', ({ book }) => book(2, [[]])],
  ['overbooking', 'A-1', ({ book }) => [2, 3, 4].map((seat) => book(seat))],
  ['a hold that has expired', 'A-1', ({ model, book }) => [model.advance(100), book(2, [[1]])]],
  ['a second effect', 'A-6', ({ book, first }) => book(2, [[1]], first)],
  ['a stale read', 'A-7', ({ read }) => read([[]])],
  ['reads of two states', 'A-7', ({ read, early }) => read([[], [1]], early)],
  ['a failure after the commit', 'I-23', ({ model, first }) => model.onAborted(first)],
  ['a commit after the failure', 'I-23', (it) => [it.read([], it.early), it.book(2, [], it.early)]],
  [
    'a lost commit',
    'lost',
    ({ model, early }) => model.onReturned(early, attemptOf('w', true, [])),
  ],
])('%s violates %s', (_, rule, act) => {
  const world = setUp();
  act(world);
  expect(world.findings.first?.rule).toBe(rule);
});
