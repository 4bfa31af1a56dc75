/**
 * The transactions of the booking workload, for the simulator and for chaos. A show has more seats than it may sell,
 * so only a check of its range keeps concurrent bookings within the capacity.
 *
 * Shows 0 and 1 each have a prefix. Shows 2 and 3 share their keys and are read through an index, so a write can take
 * a booking out of a range that it does not name. In each pair, one guest moves between the two shows.
 */
import type { Random } from '../../../base/random.ts';
import type { Kv, KvKey, KvTransaction } from '../../../client/exports.ts';
import { between, chance, pick, pickWeighted } from '../seeded-random.ts';

/** It sorts after the keys that chaos compares across nodes. */
export const bookingsPrefix: string = '~seats';
export const capacity: number = 3;
export const shows: readonly number[] = [0, 1, 2, 3];
export const guestSeat: number = 0;
const seats = [1, 2, 3, 4, 5];
const indexName = 'by_show';
const sharedPrefix = [bookingsPrefix, 'shared'];
const holdMsMax = 1200;

/** `id` is that of the attempt that wrote the booking. */
export type Booking = { readonly id: string; readonly show: number; readonly seat: number };

export type Query = {
  readonly show: number;
  /** Makes the query a get. */
  readonly seat?: number;
  readonly reverse?: boolean;
  readonly limit?: number;
  /** Makes the query a count. */
  readonly isCount?: true;
};

/** A count has `count`, and finds nothing. */
export type Reading = {
  readonly query: Query;
  readonly found: readonly Booking[];
  readonly count?: number;
};

type Deps = {
  readonly random: Random;
  /** Lets other transactions commit between two steps. */
  readonly pause: () => Promise<void>;
  /** Adds the write by which a checker recognizes the commit. */
  readonly sign: (tx: KvTransaction, attempt: Attempt) => void;
};

/** The exception of a callback. */
class Declined extends Error {
  readonly attempt: Attempt;

  constructor(attempt: Attempt) {
    super('declined');
    this.attempt = attempt;
  }
}

/** One run of a transaction's callback. */
export class Attempt {
  readonly id: string;
  readonly readings: Reading[] = [];
  hasWritten: boolean = false;
  readonly #tx: KvTransaction;
  readonly #deps: Deps;

  constructor(id: string, tx: KvTransaction, deps: Deps) {
    this.id = id;
    this.#tx = tx;
    this.#deps = deps;
  }

  /** Half of the bookings are holds, which expire. */
  async book(show: number): Promise<void> {
    const { random } = this.#deps;
    const taken = await this.#requireVacancy(show);
    const free = seats.filter((seat) => taken.every((each) => each.seat !== seat));
    const expireIn = Math.floor(between(random, 1, holdMsMax));
    this.#put(show, pick(random, free), chance(random, 0.5) ? { expireIn } : {});
  }

  /** Counts instead of listing, and may take a seat that is taken. */
  async rush(show: number): Promise<void> {
    const { random, pause } = this.#deps;
    const query: Query = {
      show,
      isCount: true,
      ...pick(random, [{}, { limit: capacity }, { limit: 1 }]),
    };
    const count = await this.#tx.count({ prefix: prefixOf(show) }, { limit: query.limit });
    this.readings.push({ query, found: [], count });
    await pause();
    if (count >= capacity) throw new Declined(this);
    // At its limit, the count does not show a vacancy.
    if (count === query.limit) this.#writer();
    else this.#put(show, pick(random, seats), chance(random, 0.3) ? { expireIn: holdMsMax } : {});
  }

  /** Cancels the first or the last booking. */
  async cancel(show: number): Promise<void> {
    const [booking] = await this.#read({ show, limit: 1, reverse: chance(this.#deps.random, 0.7) });
    if (booking !== undefined && booking.seat !== guestSeat)
      this.#writer().delete(keyOf(show, booking.seat));
  }

  /** Reads a single key, and makes a hold permanent. */
  async confirm(show: number): Promise<void> {
    const seat = pick(this.#deps.random, seats);
    if ((await this.#read({ show, seat })).length > 0) this.#put(show, seat);
  }

  /** Has no range check, so it overtakes the commits that await a verdict. The get keeps it in step with those. */
  async clear(show: number): Promise<void> {
    const first = pick(this.#deps.random, seats);
    await this.#read({ show, seat: first });
    this.#writer().deleteRange({ start: keyOf(show, first), end: keyOf(show, first + capacity) });
  }

  async moveGuest(show: number): Promise<void> {
    await this.#requireVacancy(show);
    this.#writer().delete(keyOf(partnerOf(show), guestSeat));
    this.#put(show, guestSeat);
  }

  /** Between its two lists, the guest may move. */
  async audit(show: number): Promise<void> {
    await this.#read({ show });
    await this.#read({ show: partnerOf(show) });
    if (chance(this.#deps.random, 0.5)) throw new Declined(this);
  }

  /** An audit with `readOnly`. */
  async report(show: number): Promise<void> {
    await this.#read(chance(this.#deps.random, 0.5) ? { show } : { show, seat: guestSeat });
    await this.#read({ show: partnerOf(show) });
  }

  async #requireVacancy(show: number): Promise<readonly Booking[]> {
    const taken = await this.#read({ show, reverse: chance(this.#deps.random, 0.3) });
    if (taken.length >= capacity) throw new Declined(this);
    return taken;
  }

  async #read(query: Query): Promise<readonly Booking[]> {
    const { random, pause } = this.#deps;
    const { show, seat, reverse = false, limit } = query;
    const prefix = prefixOf(show);
    const found: Booking[] = [];
    if (seat === undefined) {
      // A list stops early by its option, or because the loop ends.
      const options = pick(random, [{}, { batchSize: 2 }, limit === undefined ? {} : { limit }]);
      for await (const { value } of this.#tx.list<Booking>({ prefix }, { reverse, ...options }))
        if (found.push(value) === limit && !('limit' in options)) break;
    } else {
      const { value } = await this.#tx.get<Booking>([...prefix, seat]);
      if (value !== null) found.push(value);
    }
    this.readings.push({ query, found });
    await pause();
    return found;
  }

  #put(show: number, seat: number, options: { readonly expireIn?: number } = {}): void {
    this.#writer().set(keyOf(show, seat), { id: this.id, show, seat }, options);
  }

  #writer(): KvTransaction {
    if (!this.hasWritten) this.#deps.sign(this.#tx, this);
    this.hasWritten = true;
    return this.#tx;
  }
}

const actions = [
  { name: 'book', weight: 6 },
  { name: 'rush', weight: 5 },
  { name: 'cancel', weight: 2 },
  { name: 'confirm', weight: 1 },
  { name: 'clear', weight: 2 },
  { name: 'moveGuest', weight: 2 },
  { name: 'audit', weight: 3 },
  { name: 'report', weight: 3 },
] as const;

type Request = {
  readonly id: string;
  readonly show: number;
  readonly timeoutMs: number;
  /** Drawn by default. */
  readonly action?: (typeof actions)[number]['name'];
};

/** Runs one transaction. Returns the attempt whose result or exception reached the caller. */
export async function transact(
  kv: Pick<Kv, 'transaction'>,
  request: Request,
  deps: Deps,
): Promise<Attempt> {
  const { id, show, timeoutMs, action = pickWeighted(deps.random, actions).name } = request;
  let count = 0;
  const callback = async (tx: KvTransaction): Promise<Attempt> => {
    const attempt = new Attempt(`${id}.${(count += 1)}`, tx, deps);
    await attempt[action](show);
    return attempt;
  };
  try {
    return await kv.transaction(callback, { timeoutMs, readOnly: action === 'report' });
  } catch (error) {
    if (error instanceof Declined) return error.attempt;
    throw error;
  }
}

/** Until this has resolved, the indexed shows must not be booked, because they read as empty. */
export async function createBookingIndex(kv: Kv): Promise<void> {
  await kv.createIndex(indexName, { on: sharedPrefix, fields: ['show'], wait: false });
}

export function isIndexed(show: number): boolean {
  return show >= 2;
}

export function describeReadings(readings: readonly Reading[]): string {
  return readings
    .map(
      ({ query, found, count }) =>
        `${JSON.stringify(query)} as ${count ?? `[${found.map(({ id }) => id).join()}]`}`,
    )
    .join(' and ');
}

function partnerOf(show: number): number {
  return show % 2 === 0 ? show + 1 : show - 1;
}

function prefixOf(show: number): KvKey {
  return [isIndexed(show) ? indexName : bookingsPrefix, show];
}

function keyOf(show: number, seat: number): KvKey {
  return isIndexed(show) ? [...sharedPrefix, seat] : [bookingsPrefix, show, seat];
}
