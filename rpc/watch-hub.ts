/**
 * Watches of keys, served from what this node applies, whoever wrote it.
 *
 *   a watched key is written        its watches are due
 *   a watch is due, and was asked   it waits for its turn (`waiting-line.ts`)
 *   its turn has come               it reads all its keys, of one state, and is not due any more
 *
 * So a watch holds no change that waits: a reader that is slow finds the newest state when it asks, and what happened in
 * between is one change. The last state is never missed, because a watch stays due until it has read behind the write.
 * Nothing happens within apply but the marking of keys. A key that is written all the time keeps its watches busy all the
 * time, but they take turns with everything else: the more there is to do, the more writes become one change.
 *
 * A state that is known to be wrong is given to nobody (rule H-2), nor one that was lost and is older than what was
 * given out before (S-12).
 */
import type { Clock } from '../base/clock.ts';
import type { CatalogReads, WatchedKeys } from '../storage/index.ts';
import { DivergedError, OverloadedError, TooStaleError } from './errors.ts';
import type { Gateway } from './gateway-port.ts';
import * as limits from './limits.ts';
import { readKeys } from './read-keys.ts';
import type { Waiter } from './waiting-line.ts';
import { WaitingLine } from './waiting-line.ts';
import type { Receiver, Source, WatchedState, WatchPort, WatchWish } from './watch-port.ts';

const nothing = new Uint8Array();
/** To read a key and to encode it, for the line. */
const workOfKey = 4;
/** To copy so much into a message, for the line. So one turn makes a few MiB of messages, and what others may hold is left to them. */
const bytesPerWork = 4096;

/** What was read for one watch, and may serve others. */
type Read = {
  readonly database: number;
  readonly keys: readonly Uint8Array[];
  readonly state: WatchedState;
  workToRead: number;
  readonly workToTell: number;
};

export type WatchHubDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'state' | 'isFenced' | 'lacksState'>;
  readonly watchedKeys: WatchedKeys;
  /** Tokens and databases, as this node has applied them. */
  readonly catalog: () => Pick<CatalogReads, 'version'>;
};

export class WatchHub implements WatchPort {
  readonly #deps: WatchHubDeps;
  readonly #line: WaitingLine;
  #keyCount = 0;
  #keyBytes = 0;
  /** Of this turn. */
  #lastRead: Read | undefined = undefined;

  constructor(deps: WatchHubDeps) {
    const { clock, catalog, watchedKeys } = deps;
    this.#deps = deps;
    const onTurn = (): void => {
      this.#lastRead = undefined;
      watchedKeys.takeMarks();
    };
    this.#line = new WaitingLine({ clock, catalog, onTurn });
    watchedKeys.onMarked(() => this.#line.takeTurn());
  }

  /** The watches that are open, and the keys of all of them. */
  get load(): { readonly watches: number; readonly keys: number } {
    return { watches: this.#line.size, keys: this.#keyCount };
  }

  /** As in `WatchPort`. Ends also with `TooStaleError` if this node has lost its state, and with `AnswerTooLargeError` as a get does. */
  watch(wish: WatchWish, receiver: Receiver<WatchedState>): Source {
    const { waiter, close } = this.#open(wish);
    let isClosed = false;
    const end = (error?: unknown): void => {
      isClosed = true;
      close();
      receiver.onEnd(error);
    };
    const onCalled = (goesOn: boolean): number => {
      if (isClosed) return 0;
      if (!goesOn) {
        end();
        return 0;
      }
      let read: Read | undefined;
      try {
        read = this.#look(wish, waiter);
      } catch (error) {
        end(error);
        return workOfKey;
      }
      if (read === undefined) {
        this.#line.wait(waiter, onCalled);
        return 1;
      }
      receiver.onNext(read.state);
      const work = read.workToRead + read.workToTell;
      // Others that are told the same in this turn need not read it.
      read.workToRead = 0;
      return work;
    };
    return {
      ask: () => this.#line.wait(waiter, onCalled),
      close: () => {
        isClosed = true;
        close();
      },
    };
  }

  /** To be called when a node was found to have diverged: if it is this one, every watch ends with `DivergedError`. */
  onDiverged(): void {
    if (this.#deps.gateway.isFenced) this.#line.makeAllDue();
  }

  /**
   * To be called when this node has applied something: after a change of tokens or databases every watch asks whether it
   * may go on. Costs next to nothing otherwise.
   */
  onApplied(): void {
    this.#line.onApplied();
  }

  /** Ends every watch, and every one that is opened from now on. Safe to call twice. */
  stop(): void {
    this.#line.stop();
  }

  /** Undefined if nothing was written, and the watch may go on. */
  #look({ database, keys, demand }: WatchWish, waiter: Waiter): Read | undefined {
    const { gateway, clock } = this.#deps;
    if (waiter.isInDoubt) {
      waiter.isInDoubt = false;
      demand?.();
      if (!waiter.isDue) return undefined;
    }
    // Before the read, in the same turn: what is written from now on makes it due again.
    waiter.isDue = false;
    if (waiter.gapMs > 0) waiter.lookedAt = clock.monotonic();
    if (gateway.isFenced) throw new DivergedError();
    if (gateway.lacksState) throw TooStaleError.stateIsLost();
    return this.#read(database, keys);
  }

  /** Watches of the same keys are called one after the other, and read but once in a turn, in which nothing is applied. */
  #read(database: number, keys: readonly Uint8Array[]): Read {
    const last = this.#lastRead;
    if (last?.database === database && areEqual(last.keys, keys)) return last;
    const state = readKeys(this.#deps.gateway.state, database, keys);
    const bytes = state.entries.reduce((sum, entry) => sum + (entry?.value.bytes.length ?? 0), 0);
    const workToTell = 1 + Math.floor(bytes / bytesPerWork);
    const read = { database, keys, state, workToRead: workOfKey * keys.length, workToTell };
    this.#lastRead = read;
    return read;
  }

  /** `close` ends the watch, and is safe to call twice. */
  #open({ database, keys, gapMs = 0 }: WatchWish): {
    readonly waiter: Waiter;
    readonly close: () => void;
  } {
    const keyCount = keys.length;
    const keyBytes = keys.reduce((sum, { length }) => sum + length, 0);
    this.#demandRoom(keyCount, keyBytes);
    this.#keyCount += keyCount;
    this.#keyBytes += keyBytes;
    const waiter = this.#line.join(gapMs);
    const marks = this.#deps.watchedKeys.watch(database, keys, () => this.#line.makeDue(waiter));
    const close = (): void => {
      if (!this.#line.leave(waiter)) return;
      marks.close();
      this.#keyCount -= keyCount;
      this.#keyBytes -= keyBytes;
    };
    return { waiter, close };
  }

  #demandRoom(keyCount: number, keyBytes: number): void {
    const { watchesMax, watchedKeysMax, watchedKeyBytesMax } = limits;
    const hasRoom =
      this.#line.size < watchesMax &&
      this.#keyCount + keyCount <= watchedKeysMax &&
      this.#keyBytes + keyBytes <= watchedKeyBytesMax;
    if (hasRoom) return;
    throw new OverloadedError(
      `too much is watched on this node: ${watchesMax} watches of ${watchedKeysMax} keys with ${watchedKeyBytesMax} ` +
        'bytes are allowed; watch on another node, or end watches that nobody needs',
    );
  }
}

function areEqual(some: readonly Uint8Array[], others: readonly Uint8Array[]): boolean {
  if (some === others) return true;
  if (some.length !== others.length) return false;
  for (let at = 0; at < some.length; at++) {
    if (!isSameKey(some[at] ?? nothing, others[at] ?? nothing)) return false;
  }
  return true;
}

/** Keys are short, and mostly differ at their ends: a loop from there is done before a call has begun. */
function isSameKey(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let at = one.length - 1; at >= 0; at--) if (one[at] !== other[at]) return false;
  return true;
}
