/** Checks what the booking transactions returned, and how often each took effect. */
import { capacity, describeReadings, guestSeat, type Reading } from '../../sim/index.ts';
import type { CheckResult } from '../record.ts';
import { formatCount, summarize } from './format.ts';

/** A validated transaction returned or threw without a write. */
export type BookingOutcome = 'committed' | 'validated' | 'failed' | 'unknown';

type BookingFacts = {
  /** Both are by the number of the transaction. */
  readonly outcomes: readonly BookingOutcome[];
  readonly effects: ReadonlyMap<number, number>;
  readonly violations: readonly string[];
};

const effectsAllowed: Readonly<Record<BookingOutcome, readonly number[]>> = {
  committed: [1],
  validated: [0],
  failed: [0],
  unknown: [0, 1],
};

/** Takes the reads of an attempt that reached its caller. Only an audit or a report has two, those of a pair of shows. */
export function findBookingViolation(readings: readonly Reading[]): string | undefined {
  if (readings.some(({ found, count = found.length }) => count > capacity))
    return `a show is overbooked: ${describeReadings(readings)}`;
  const guests = readings.flatMap(({ found }) => found.filter(({ seat }) => seat === guestSeat));
  return readings.length === 2 && guests.length !== 1
    ? `an audit found the guest ${guests.length} times: ${describeReadings(readings)}`
    : undefined;
}

export function checkBookings({ outcomes, effects, violations }: BookingFacts): CheckResult {
  const name = 'bookings';
  const findings = [...violations];
  for (const [number, outcome] of outcomes.entries()) {
    const count = effects.get(number) ?? 0;
    if (!effectsAllowed[outcome].includes(count))
      findings.push(`transaction ${number} (${outcome}) took effect ${count} times`);
  }
  if (findings.length > 0) return { name, passed: false, text: summarize(findings) };
  const countOf = (outcome: BookingOutcome): string =>
    formatCount(outcomes.filter((each) => each === outcome).length);
  const text = `no show was overbooked; ${countOf('committed')} transactions took effect once, ${countOf('validated')} only read, ${countOf('failed')} failed without an effect, and ${countOf('unknown')} had an unknown outcome`;
  return { name, passed: outcomes.includes('committed'), text };
}
