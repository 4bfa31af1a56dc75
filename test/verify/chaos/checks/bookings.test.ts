import { expect, test } from 'vitest';
import { checkBookings, findBookingViolation } from '../../../../verify/chaos/checks/bookings.ts';

/** One list of seats for each show. Seat 0 is the guest's. */
function violationOf(...lists: number[][]): string | undefined {
  return findBookingViolation(
    lists.map((seats, show) => ({
      query: { show },
      found: seats.map((seat) => ({ id: `t${seat}`, show, seat })),
    })),
  );
}

test('a show may be full, but not overbooked', () => {
  expect(violationOf([1, 2, 3])).toBeUndefined();
  expect(violationOf([1, 2, 3, 4])).toContain('overbooked');
});

test('an audit must find the guest once', () => {
  expect(violationOf([0, 1], [1])).toBeUndefined();
  expect(violationOf([0], [0])).toContain('guest 2 times');
  expect(violationOf([1], [])).toContain('guest 0 times');
});

test.each([
  ['committed', [1]],
  ['validated', [0]],
  ['failed', [0]],
  ['unknown', [0, 1]],
] as const)('a transaction that is %s may take effect %j times', (outcome, allowed) => {
  const passes = (count: number) => {
    const effects = new Map([1, count].entries());
    return checkBookings({ outcomes: ['committed', outcome], effects, violations: [] }).passed;
  };
  expect([0, 1, 2].filter(passes)).toEqual(allowed);
});

test('a violation fails the check, and so does a run without a commit', () => {
  const effects = new Map([[0, 1]]);
  expect(checkBookings({ outcomes: ['committed'], effects, violations: ['x'] }).passed).toBe(false);
  expect(checkBookings({ outcomes: ['unknown'], effects, violations: [] }).passed).toBe(false);
});
