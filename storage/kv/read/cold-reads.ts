/**
 * Lets a synchronous read wait for the disk without blocking (D-10).
 *
 *     attempt   runs the read. A lookup that may not block notes its key and finds nothing, so one run notes many keys.
 *               If a key was noted, the outcome is discarded, and the caller gets a `Miss`
 *     retry     fetches those records, and holds them while the caller makes its next attempt
 *
 * Databases take turns, and so do the reads of one database.
 */
import type { Clock } from '../../../base/clock.ts';
import { FairShare, type Party } from '../../../base/fair-share.ts';
import { invariant } from '../../../base/invariant.ts';
import { FairQueue } from '../../../base/fair-queue.ts';
import type { Engine } from '../../engine/engine.ts';
import { ViewEndedError } from '../../errors.ts';
import type { Version } from '../memtable/memtable.ts';
import type { KeyText } from '../model/keyspace.ts';

/** Past its `deadline`, on the monotonic clock, a read fetches nothing more. */
type Reader = Party & { readonly deadline?: number };

/** The outcome of an attempt that lacked records. */
export class Miss {
  /** Returns false if too many keys wait. A caller whose reads have no other bound must then refuse the read. */
  readonly hasRoom: (party: Party) => boolean;
  /**
   * Call in the turn of the attempt. `again` should attempt the same read synchronously, and may miss further records.
   * Rejects with `ViewEndedError` if the node stops.
   */
  readonly retry: <T>(reader: Reader, again: () => T | Promise<T>) => Promise<T>;

  constructor(hasRoom: Miss['hasRoom'], retry: Miss['retry']) {
    this.hasRoom = hasRoom;
    this.retry = retry;
  }
}

export const waitingKeysMax = 50_000;
/** After fetching this much, a read runs again, because it may have reached its own limit on size. */
const roundBytesMax = 2 * 1024 * 1024;

type Options = {
  readonly fetchesMax: number;
  /** Beyond this, only one read of several keys goes on at a time. */
  readonly heldBytesMax: number;
};

type Deps = {
  readonly engine: Pick<Engine, 'fetch' | 'mayBlock'>;
  /** Looks a key up in the memtables. */
  readonly findRecent: (key: KeyText) => Version | undefined;
  readonly clock: Clock;
};

/** The current record of a key, shared by all reads that hold the key. */
type Held = {
  /** Undefined during the fetch, and after a failed fetch. */
  version: Version | undefined;
  /** Never rejects. */
  fetching: Promise<void> | undefined;
  holders: number;
};

/** What a read holds, through all its rounds. */
type Holdings = { readonly records: Map<KeyText, Held>; bytes: number; isWaiting: boolean };

/** The fetches between two attempts. */
type Round = {
  readonly reader: Reader;
  readonly holdings: Holdings;
  /** The next key is the last. */
  readonly keys: KeyText[];
  readonly end: () => void;
  fetchCount: number;
  bytes: number;
};

export class ColdReads {
  readonly #options: Options;
  readonly #deps: Deps;
  readonly #held = new Map<KeyText, Held>();
  readonly #waitingKeys = new FairShare(waitingKeysMax);
  /** Reads of one key have a queue of their own: they end with their fetch, so they need not wait for memory. */
  readonly #ofOneKey = new FairQueue<Round>();
  readonly #ofSeveralKeys = new FairQueue<Round>();
  /** The read that goes on beyond `heldBytesMax`. It is in neither queue. */
  #favored: Round | undefined;
  #prefersOneKey = false;
  #heldBytes = 0;
  #fetchCount = 0;
  #isAttempting = false;
  #missed: Set<KeyText> | undefined;
  /** Set from the end of a round until the attempt that follows. */
  #resumed: Holdings | undefined;
  #isClosed = false;

  constructor(options: Options, deps: Deps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** `read` may see a wrong state, so it must change nothing that `discard` does not undo. */
  attempt<T>(read: () => T, discard?: (result: T) => void): T | Miss {
    invariant(!this.#isAttempting, 'an attempt to read began within another');
    const resumed = this.#resumed;
    this.#resumed = undefined;
    this.#isAttempting = true;
    let result: T;
    try {
      result = read();
    } catch (error) {
      const miss = this.#endAttempt(resumed);
      if (miss === undefined) throw error;
      return miss;
    }
    const miss = this.#endAttempt(resumed);
    if (miss === undefined) return result;
    discard?.(result);
    return miss;
  }

  /** Call for a key that is in no memtable. If it returns true, the lookup must find nothing, and cache nothing. */
  defers(key: KeyText, cache?: { has(key: KeyText): boolean }): boolean {
    if (!this.#isAttempting) return false;
    if (this.#missed === undefined && this.#deps.engine.mayBlock()) return false;
    if (cache?.has(key) === true) return false;
    const held = this.#held.get(key);
    // After a failed fetch, the direct lookup reports the error.
    if (held !== undefined && held.fetching === undefined) return false;
    (this.#missed ??= new Set()).add(key);
    return true;
  }

  find(key: KeyText): Version | undefined {
    return this.#held.size === 0 ? undefined : this.#held.get(key)?.version;
  }

  /** Must be called with the keys of each entry, once the memtable has them. */
  onWritten(keys: readonly KeyText[]): void {
    if (this.#held.size === 0) return;
    for (const key of keys) {
      const held = this.#held.get(key);
      if (held !== undefined) held.version = this.#deps.findRecent(key);
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  #endAttempt(resumed: Holdings | undefined): Miss | undefined {
    const keys = this.#missed;
    this.#isAttempting = false;
    this.#missed = undefined;
    if (keys === undefined) return undefined;
    const holdings = resumed ?? { records: new Map(), bytes: 0, isWaiting: false };
    return new Miss(
      ({ database, user }) => resumed !== undefined || this.#waitingKeys.hasRoom(database, 1, user),
      (reader, again) => this.#retry({ reader, holdings, keys: [...keys].toReversed() }, again),
    );
  }

  async #retry<T>(
    { reader, holdings, keys }: Pick<Round, 'reader' | 'holdings' | 'keys'>,
    again: () => T | Promise<T>,
  ): Promise<T> {
    const { database, user } = reader;
    const count = keys.length;
    holdings.isWaiting = true;
    this.#waitingKeys.add(database, count, user);
    await new Promise<void>((end) => {
      const round = { reader, holdings, keys, end, fetchCount: 0, bytes: 0 };
      if (this.#favored?.holdings === holdings) this.#favored = round;
      else (count === 1 ? this.#ofOneKey : this.#ofSeveralKeys).add(database, round, user);
      this.#startFetches();
    });
    this.#waitingKeys.add(database, -count, user);
    return await this.#resume(holdings, again);
  }

  #resume<T>(holdings: Holdings, again: () => T): T {
    holdings.isWaiting = false;
    this.#resumed = holdings;
    try {
      if (this.#isClosed) throw new ViewEndedError('the node is stopping');
      return again();
    } finally {
      this.#resumed = undefined;
      this.#releaseUnlessWaiting(holdings);
    }
  }

  #releaseUnlessWaiting(holdings: Holdings): void {
    if (holdings.isWaiting) return;
    for (const [key, held] of holdings.records) {
      held.holders -= 1;
      if (held.holders === 0) this.#held.delete(key);
    }
    this.#heldBytes -= holdings.bytes;
    if (this.#favored?.holdings === holdings) this.#favored = undefined;
    this.#startFetches();
  }

  #startFetches(): void {
    while (this.#fetchCount < this.#options.fetchesMax) {
      this.#prefersOneKey = !this.#prefersOneKey;
      const round = this.#prefersOneKey
        ? (takeNext(this.#ofOneKey) ?? this.#takeOfSeveralKeys())
        : (this.#takeOfSeveralKeys() ?? takeNext(this.#ofOneKey));
      if (round === undefined) return;
      const { database, user, deadline = Infinity } = round.reader;
      if (
        this.#isClosed ||
        round.bytes >= roundBytesMax ||
        this.#deps.clock.monotonic() >= deadline
      )
        round.keys.length = 0;
      const key = round.keys.pop();
      if (round.keys.length > 0 && round !== this.#favored)
        this.#ofSeveralKeys.add(database, round, user);
      if (key !== undefined) void this.#hold(round, key);
      else if (round.fetchCount === 0) round.end();
    }
  }

  #takeOfSeveralKeys(): Round | undefined {
    const isFull = this.#heldBytes >= this.#options.heldBytesMax;
    if (isFull) this.#favored ??= takeNext(this.#ofSeveralKeys);
    if (this.#favored !== undefined && this.#favored.keys.length > 0) return this.#favored;
    return isFull ? undefined : takeNext(this.#ofSeveralKeys);
  }

  async #hold(round: Round, key: KeyText): Promise<void> {
    const held = this.#held.get(key) ?? this.#fetch(key);
    invariant(!round.holdings.records.has(key), 'a read missed a record that it holds');
    round.holdings.records.set(key, held);
    held.holders += 1;
    round.fetchCount += 1;
    this.#fetchCount += 1;
    await held.fetching;
    round.fetchCount -= 1;
    this.#fetchCount -= 1;
    const bytes = key.length + (held.version?.record?.length ?? 0);
    round.bytes += bytes;
    round.holdings.bytes += bytes;
    this.#heldBytes += bytes;
    if (round.fetchCount === 0 && round.keys.length === 0) round.end();
    this.#startFetches();
  }

  /** The engine's record is current unless a memtable has the key now, or `onWritten` gets the key meanwhile. */
  #fetch(key: KeyText): Held {
    const held: Held = { version: this.#deps.findRecent(key), fetching: undefined, holders: 0 };
    this.#held.set(key, held);
    if (held.version !== undefined) return held;
    const settle = (version?: Version): void => {
      held.version ??= version;
      held.fetching = undefined;
    };
    held.fetching = this.#deps.engine.fetch(key).then(
      (record) => settle({ record }),
      () => settle(),
    );
    return held;
  }
}

function takeNext(queue: FairQueue<Round>): Round | undefined {
  let next: Round | undefined;
  queue.run(1, (round) => {
    next = round;
    return 1;
  });
  return next;
}
