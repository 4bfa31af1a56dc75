/**
 * Serves key watches from the entries that this node applies.
 *
 *   a watched key is written            its watches become due
 *   log time reaches an entry's expiry  likewise, because the leader's deletion comes later (N-3)
 *   a due watch has a ready reader      it waits in the fair queue (wait-queue.ts)
 *   it is called                        it reads all its keys from one state, and is no longer due
 *   its keys are on disk                it stays due, and reads when they are fetched (D-10)
 *
 * A watch is a flag, not a queue of changes, which would need a bound and a rule for what to drop. A slow reader gets
 * the latest state, and never misses the final one, because a watch stays due until it has read after the write. Apply
 * only marks keys, so writes do not pay for delivery; under load, more writes coalesce into one update.
 *
 * Watches of the same keys form a group, which is marked and read once. Notifying a thousand watches costs mostly cache
 * misses, so a watch has few objects and no closures.
 *
 * An index key is never written. Its group also watches the pointer and the entry that its last read found, so a write
 * wakes only the watches whose result it may change.
 *
 * A diverged state (H-2) or a lost one (S-12) is never served. A seal ends the watches of its database (Z-1).
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import { Miss, ViewEndedError } from '../../storage/index.ts';
import type { CatalogReads, KeyWatch, WatchedKeys } from '../../storage/index.ts';
import { DivergedError, OverloadedError, TooStaleError, limits } from '../../api/index.ts';
import type { Gateway } from '../ports/gateway.ts';
import type { Receiver, Source, WatchedState, WatchParams, WatchPort } from '../ports/watch.ts';
import { readKeys } from '../kv/read-keys.ts';
import { requireServed } from '../kv/served-state.ts';
import { Deadlines } from './deadlines.ts';
import type { Callee, Waiter } from './wait-queue.ts';
import { WaitQueue } from './wait-queue.ts';

/** The work units for reading and encoding one key. */
const workOfKey = 4;
/** The work units for sending one message, most of which the transport spends after the turn. */
const workOfMessage = 8;
/**
 * The message bytes per work unit. One turn thus produces a few MiB, which leaves send buffer space for other calls.
 */
const bytesPerWork = 4096;

/** All watches of the same keys, in the same order. */
type WatchGroup = {
  readonly name: string;
  readonly database: number;
  readonly keys: readonly Uint8Array[];
  readonly keyBytes: number;
  readonly waiters: Set<Waiter>;
  marks: KeyWatch;
  /** Undefined unless it has index keys. */
  linkMarks: KeyWatch | undefined;
  /** Set while its keys are fetched: the watches that have been called since. */
  parked: Set<Watch> | undefined;
};

/** A read made for one watch, which the rest of its group may reuse. */
type Read = {
  readonly group: WatchGroup;
  readonly state: WatchedState;
  workToRead: number;
  readonly workToSend: number;
};

/** The hub's state and operations that each watch uses. */
type Shared = {
  readonly queue: WaitQueue;
  /** Throws if this node's state must not be served. */
  readonly read: (group: WatchGroup, user: string | undefined) => Read | Miss;
  /** Must precede the reads of a turn. */
  readonly onTurn: () => void;
  readonly requireServed: (group: WatchGroup) => void;
  readonly leave: (group: WatchGroup, waiter: Waiter) => void;
  readonly clock: Clock;
};

export type WatchHubDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'state' | 'isDiverged' | 'lacksState' | 'reads'>;
  readonly watchedKeys: WatchedKeys;
  readonly catalog: () => Pick<CatalogReads, 'version' | 'slots'>;
};

export class WatchHub implements WatchPort {
  readonly #deps: WatchHubDeps;
  readonly #queue: WaitQueue;
  readonly #shared: Shared;
  readonly #groups = new Map<string, WatchGroup>();
  /** The earliest expiry among the entries that each group has last read. */
  readonly #expiries = new Deadlines<WatchGroup>();
  /** Those under which the groups' keys are marked. */
  #slots: CatalogReads['slots'];
  readonly #watches = new FairShare(limits.watchesMax);
  readonly #keys = new FairShare(limits.watchedKeysMax);
  readonly #keyBytes = new FairShare(limits.watchedKeyBytesMax);
  /** Valid for the current turn only. */
  #lastRead: Read | undefined = undefined;

  constructor(deps: WatchHubDeps) {
    const { clock, catalog, watchedKeys, gateway } = deps;
    this.#deps = deps;
    this.#slots = catalog().slots;
    const onTurn = (): void => {
      this.#lastRead = undefined;
      watchedKeys.takeMarks();
    };
    this.#queue = new WaitQueue({ clock, catalog, onTurn, reads: gateway.reads });
    this.#shared = {
      clock,
      onTurn,
      queue: this.#queue,
      read: (group, user) => this.#read(group, user),
      requireServed: ({ database }) => requireServed(gateway.state, database),
      leave: (group, waiter) => this.#leave(group, waiter),
    };
    watchedKeys.onMarked(() => this.#queue.scheduleTurn());
  }

  /** The number of open watches, and of their keys. */
  get load(): { readonly watches: number; readonly keys: number } {
    return { watches: this.#queue.size, keys: this.#keys.total };
  }

  watchCountOf(database: number): number {
    return this.#watches.heldBy(database, undefined);
  }

  get databases(): Iterable<number> {
    return this.#watches.owners;
  }

  /** See `WatchPort`. Also ends with `TooStaleError` if this node has lost its state, or with the error of a get. */
  watch(params: WatchParams, receiver: Receiver<WatchedState>): Source {
    const { database, user, keys, gapMs = 0, checkAccess } = params;
    const keyBytes = keys.reduce((sum, { length }) => sum + length, 0);
    this.#requireCapacity(database, keys.length, keyBytes, user);
    const group = this.#groupOf(database, keys, keyBytes);
    this.#count(group, 1, user);
    const waiter = this.#queue.join(params, gapMs);
    group.waiters.add(waiter);
    return new Watch(this.#shared, { group, waiter, checkAccess }, receiver);
  }

  /** Takes the share of a watch of `keys` for a live list. Returns its release. Throws `OverloadedError`. */
  reserve(database: number, keys: readonly Uint8Array[], user: string | undefined): () => void {
    const keyBytes = keys.reduce((sum, { length }) => sum + length, 0);
    this.#requireCapacity(database, keys.length, keyBytes, user);
    this.#count({ database, keys, keyBytes }, 1, user);
    return () => this.#count({ database, keys, keyBytes }, -1, user);
  }

  /** Call when any node has diverged. If it is this one, every watch ends with `DivergedError`. */
  onDiverged(): void {
    if (this.#deps.gateway.isDiverged) this.#queue.makeAllDue();
  }

  /** Call after each apply. If the catalog has changed, watches recheck their access, and follow replaced data. */
  onApplied(): void {
    this.#queue.onApplied();
    for (const group of this.#expiries.takeDue(this.#deps.gateway.state.now))
      this.#wake(group.waiters);
    const before = this.#slots;
    this.#slots = this.#deps.catalog().slots;
    if (this.#slots === before) return;
    for (const group of this.#groups.values()) {
      if (this.#slots.replacedAt(group.database) === before.replacedAt(group.database)) continue;
      group.marks.close();
      group.marks = this.#mark(group);
      this.#wake(group.waiters);
    }
  }

  /** Ends all current and future watches. Idempotent. */
  stop(): void {
    this.#queue.stop();
  }

  /** The watches of a group run consecutively and share one read, because nothing is applied during a turn. */
  #read(group: WatchGroup, user: string | undefined): Read | Miss {
    const { gateway } = this.#deps;
    if (gateway.isDiverged) throw new DivergedError();
    if (gateway.lacksState) throw TooStaleError.stateIsLost();
    const { database, keys } = group;
    requireServed(gateway.state, database);
    const read = this.#lastRead?.group === group ? this.#lastRead : this.#readAnew(group);
    if (!(read instanceof Miss)) gateway.reads.add({ database, user }, keys.length);
    return read;
  }

  #readAnew(group: WatchGroup): Read | Miss {
    const { gateway } = this.#deps;
    const { database, keys } = group;
    const found = gateway.state.attempt(() => ({
      state: readKeys(gateway.state, database, keys),
      links: gateway.state.linksOf(database, keys),
    }));
    if (found instanceof Miss) return found;
    const { state, links } = found;
    this.#markLinks(group, links);
    this.#expiries.set(group, earliestExpiryOf(state));
    const bytes = state.entries.reduce((sum, entry) => sum + (entry?.value.bytes.length ?? 0), 0);
    const workToSend = workOfMessage + Math.floor(bytes / bytesPerWork);
    this.#lastRead = {
      group,
      state,
      workToRead: workOfKey * (keys.length + links.length),
      workToSend,
    };
    return this.#lastRead;
  }

  #groupOf(database: number, keys: readonly Uint8Array[], keyBytes: number): WatchGroup {
    const name = nameOf(database, keys);
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    const waiters = new Set<Waiter>();
    const marks = this.#mark({ database, keys, waiters });
    const group = {
      name,
      database,
      keys,
      keyBytes,
      waiters,
      marks,
      linkMarks: undefined,
      parked: undefined,
    };
    this.#groups.set(name, group);
    return group;
  }

  #mark({ database, keys, waiters }: Pick<WatchGroup, 'database' | 'keys' | 'waiters'>): KeyWatch {
    return this.#deps.watchedKeys.watch(this.#slots.of(database), keys, () => this.#wake(waiters));
  }

  /** No mark is lost with the old links, because this turn has taken them all. */
  #markLinks(group: WatchGroup, links: readonly string[]): void {
    const { watchedKeys } = this.#deps;
    group.linkMarks?.close();
    group.linkMarks =
      links.length === 0
        ? undefined
        : watchedKeys.watchStored(links, () => this.#wake(group.waiters));
  }

  #wake(waiters: ReadonlySet<Waiter>): void {
    for (const waiter of waiters) this.#queue.makeDue(waiter);
  }

  /** Idempotent. */
  #leave(group: WatchGroup, waiter: Waiter): void {
    if (!group.waiters.delete(waiter)) return;
    this.#count(group, -1, waiter.user);
    if (group.waiters.size === 0) {
      group.marks.close();
      group.linkMarks?.close();
      this.#expiries.set(group, Infinity);
      this.#groups.delete(group.name);
    }
    this.#queue.leave(waiter);
  }

  /** Counts one watch of `group` in, or with -1 out. */
  #count(
    { database, keys, keyBytes }: Pick<WatchGroup, 'database' | 'keys' | 'keyBytes'>,
    sign: 1 | -1,
    user: string | undefined,
  ): void {
    this.#watches.add(database, sign, user);
    this.#keys.add(database, sign * keys.length, user);
    this.#keyBytes.add(database, sign * keyBytes, user);
  }

  #requireCapacity(
    database: number,
    keyCount: number,
    keyBytes: number,
    user: string | undefined,
  ): void {
    const hasCapacity =
      this.#watches.hasRoom(database, 1, user) &&
      this.#keys.hasRoom(database, keyCount, user) &&
      this.#keyBytes.hasRoom(database, keyBytes, user);
    if (hasCapacity) return;
    const { watchesMax, watchedKeysMax, watchedKeyBytesMax } = limits;
    throw new OverloadedError(
      `too many watches on this node: this ${user === undefined ? 'database' : 'user'} is at its share of ${watchesMax} watches, ${watchedKeysMax} keys and ` +
        `${watchedKeyBytesMax} key bytes; watch on another node, or close unused watches`,
    );
  }
}

class Watch implements Source, Callee {
  readonly #shared: Shared;
  readonly #group: WatchGroup;
  readonly #waiter: Waiter;
  readonly #receiver: Receiver<WatchedState>;
  readonly #checkAccess: WatchParams['checkAccess'];
  #isClosed = false;

  constructor(
    shared: Shared,
    place: {
      readonly group: WatchGroup;
      readonly waiter: Waiter;
      readonly checkAccess: WatchParams['checkAccess'];
    },
    receiver: Receiver<WatchedState>,
  ) {
    this.#shared = shared;
    this.#group = place.group;
    this.#waiter = place.waiter;
    this.#checkAccess = place.checkAccess;
    this.#receiver = receiver;
  }

  pull(): void {
    this.#shared.queue.wait(this.#waiter, this);
  }

  close(): void {
    this.#isClosed = true;
    this.#group.parked?.delete(this);
    this.#shared.leave(this.#group, this.#waiter);
  }

  onCalled(isActive: boolean): number {
    if (this.#isClosed) return 0;
    if (!isActive) {
      this.#end();
      return 0;
    }
    if (this.#group.parked !== undefined) {
      this.#group.parked.add(this);
      return 1;
    }
    let read: Read | Miss | undefined;
    try {
      read = this.#readIfDue();
    } catch (error) {
      this.#end(error);
      return workOfKey;
    }
    if (read === undefined) {
      this.pull();
      return 1;
    }
    if (read instanceof Miss) {
      void this.#awaitRecords(read);
      return workOfKey * this.#group.keys.length;
    }
    this.#receiver.onNext(read.state);
    const work = read.workToRead + read.workToSend;
    // Other watches that reuse this read in the same turn are not charged for it.
    read.workToRead = 0;
    return work;
  }

  /** One watch reads while the records are held, so the group advances even if no cache keeps them. */
  async #awaitRecords(miss: Miss): Promise<void> {
    const group = this.#group;
    const parked = new Set<Watch>([this]);
    group.parked = parked;
    this.#waiter.isDue = true;
    try {
      await miss.retry(this.#waiter, () => {
        const [first, ...others] = parked;
        group.parked = undefined;
        this.#shared.onTurn();
        first?.onCalled(true);
        for (const watch of others) watch.pull();
      });
    } catch (error) {
      if (!(error instanceof ViewEndedError)) throw error;
      for (const watch of parked) watch.onCalled(false);
    }
  }

  /** Returns undefined if the turn only rechecked access and nothing was written. */
  #readIfDue(): Read | Miss | undefined {
    const waiter = this.#waiter;
    if (waiter.needsAccessCheck) {
      waiter.needsAccessCheck = false;
      this.#checkAccess?.();
      this.#shared.requireServed(this.#group);
      if (!waiter.isDue) return undefined;
    }
    // Cleared before the read, in the same turn, so that any later write makes the watch due again.
    waiter.isDue = false;
    if (waiter.gapMs > 0) waiter.lastReadAt = this.#shared.clock.monotonic();
    return this.#shared.read(this.#group, waiter.user);
  }

  #end(error?: unknown): void {
    this.close();
    this.#receiver.onEnd(error);
  }
}

function earliestExpiryOf({ entries }: WatchedState): number {
  return entries.reduce((min, entry) => Math.min(min, entry?.expiresAt ?? Infinity), Infinity);
}

/**
 * Equal only for the same keys of the same database. A digest, because the keys may have megabytes, and V8 hashes long
 * strings by their length alone.
 */
function nameOf(database: number, keys: readonly Uint8Array[]): string {
  const digest = createHash('sha256');
  digest.update(`${database} ${keys.map(({ length }) => length).join()};`);
  for (const key of keys) digest.update(key);
  return digest.digest('base64');
}
