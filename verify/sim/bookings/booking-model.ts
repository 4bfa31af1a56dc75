/**
 * Checks that the transactions of one database are strictly serializable in the order of the log. It knows what
 * each callback read, and nothing of checks or verdicts, so it covers the client, the leader and apply together.
 */
import { deserialize } from 'node:v8';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import { isInRange, textOf } from '../oracle/model/model-key.ts';
import type { Findings } from '../world/findings.ts';
import { bookingsPrefix, capacity, describeReadings, shows } from './booking-script.ts';
import type { Attempt, Booking, Reading } from './booking-script.ts';

/** Each commit stores the id of its attempt here, as bytes. */
export const receiptKey: readonly string[] = [bookingsPrefix, 'receipt'];
const receiptText = textOf(encodeKey(receiptKey));

type State = readonly (Booking & { readonly key: string; readonly expiresMs: number })[];
type Recorded = Pick<Attempt, 'id' | 'readings' | 'hasWritten'>;

export type Transaction = {
  /** The position of the latest state when the transaction began. */
  readonly floor: number;
  commit?: { readonly id: string; readonly index: number };
  /** The caller was told that the transaction has no effect. */
  isAborted?: true;
};

export class BookingModel {
  readonly #findings: Findings;
  /** Every state so far, each sorted by seat. */
  readonly #states: State[] = [[]];
  readonly #signed = new Map<string, readonly [Transaction, Recorded]>();
  #nowMs = 0;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  begin(): Transaction {
    return { floor: this.#states.length - 1 };
  }

  /** Call it before the attempt's commit is sent. */
  onSigned(transaction: Transaction, attempt: Recorded): void {
    this.#signed.set(attempt.id, [transaction, attempt]);
  }

  /** Takes the log time of each entry, before its commit. */
  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    const live = this.#latest.filter(({ expiresMs }) => expiresMs > nowMs);
    if (live.length < this.#latest.length) this.#states.push(live);
  }

  /** `index` is that of the versionstamp, which a repeat shares. Returns false for a commit of another workload. */
  onCommitted(mutations: readonly Mutation[], index: number): boolean {
    const receipt = mutations.find(({ key }) => textOf(key) === receiptText);
    const signed = receipt?.kind === 'set' && this.#signed.get(textOf(receipt.value.bytes));
    if (!signed) return false;
    const [transaction, { id, readings }] = signed;
    const { commit } = transaction;
    if (commit?.id === id && commit.index === index) return true;
    if (commit !== undefined)
      this.#findings.report('A-6', `${id} commits at ${index}, after ${commit.id} did`);
    transaction.commit = { id, index };
    this.#checkAborted(transaction);
    const before = this.#latest;
    let after = before;
    for (const each of mutations) if (each !== receipt) after = this.#mutate(after, each);
    this.#states.push(after.toSorted((a, b) => a.seat - b.seat));
    for (const show of shows) {
      if (after.filter((each) => each.show === show).length > capacity)
        this.#findings.report('A-1', `${id} overbooks show ${show} at ${index}`);
    }
    const [read, actual] = [describeReadings(readings), readAgain(readings, before)];
    if (read !== actual)
      this.#findings.report('A-1', `${id} has read ${read}, but commits at ${index} on ${actual}`);
    return true;
  }

  /** The result or exception of the attempt has reached the caller. */
  onReturned(transaction: Transaction, { id, readings, hasWritten }: Recorded): void {
    if (hasWritten) {
      if (transaction.commit?.id !== id)
        this.#findings.report('lost', `${id} is acknowledged, but no log has its commit`);
      return;
    }
    this.onAborted(transaction);
    const read = describeReadings(readings);
    this.#findings.require(
      this.#states.slice(transaction.floor).some((state) => readAgain(readings, state) === read),
      'A-7',
      () => `${id} returns after reading ${read}, which no state during the transaction had`,
    );
  }

  onAborted(transaction: Transaction): void {
    transaction.isAborted = true;
    this.#checkAborted(transaction);
  }

  get #latest(): State {
    return this.#states.at(-1) ?? [];
  }

  #checkAborted({ commit, isAborted }: Transaction): void {
    if (isAborted && commit !== undefined)
      this.#findings.report('I-23', `${commit.id} is reported as not applied, and commits`);
  }

  #mutate(state: State, mutation: Mutation): State {
    const start = textOf(mutation.key);
    const end = mutation.kind === 'deleteRange' ? textOf(mutation.end) : `${start}\0`;
    const others = state.filter(({ key }) => !isInRange(key, { start, end }));
    if (mutation.kind !== 'set') return others;
    // oxlint-disable-next-line typescript/no-unsafe-assignment -- the script sets only bookings
    const booking: Booking = deserialize(mutation.value.bytes);
    const expiresMs = this.#nowMs + (mutation.expiry?.ms ?? Infinity);
    return [...others, { key: start, expiresMs, ...booking }];
  }
}

function readAgain(readings: readonly Reading[], state: State): string {
  return describeReadings(
    readings.map(({ query }) => {
      const { show, seat, reverse, limit } = query;
      const all = state.filter((each) => each.show === show && each.seat === (seat ?? each.seat));
      const found = (reverse === true ? all.toReversed() : all).slice(0, limit);
      return query.isCount ? { query, found: [], count: found.length } : { query, found };
    }),
  );
}
