/**
 * The store under the state machine: an ordered byte map that recovers from a crash to an exact prefix of its batches.
 * `level-engine.ts` is LevelDB, to which `value-log/` adds files for large values; `memory-engine.ts` serves tests and
 * the simulator.
 *
 * Keys and values are latin1 strings, one character per byte. They compare like the bytes (unsigned, a prefix first),
 * and Node.js reads a string from LevelDB in a third of the time of a Buffer.
 *
 * Every batch is synced before the next begins, so no batch can survive the loss of an earlier one (D-4).
 */

export type EngineRange = {
  /** Inclusive. */
  readonly start: string;
  /** Exclusive. */
  readonly end: string;
  readonly reverse: boolean;
  /** Lets the engine skip the keys outside these parts of the range, which are ascending and disjoint. */
  readonly parts?: readonly { readonly start: string; readonly end: string }[] | undefined;
  /** Lets the engine return only the head of a large value; see `isVerifiedHead`. */
  readonly headsOnly?: boolean | undefined;
  /** Lets the engine return an empty head for the large value of such a key. */
  readonly omitsValue?: ((key: string) => boolean) | undefined;
};

/** Returns true for a scanned pair whose value is cut to its head, which the engine has verified with the key. */
export function isVerifiedHead(pair: readonly [string, string]): boolean {
  return 'isHead' in pair;
}

/** Returns how much of the value is missing from a pair of `headsOnly` or `findHead`. */
export function cutBytesOf(pair: readonly [string, string]): number {
  return 'cutBytes' in pair && typeof pair.cutBytes === 'number' ? pair.cutBytes : 0;
}

/** A put may compute its strings in getters (`PutOfBytes`): do not spread it, or keep it after its batch settles. */
export type EngineWrite =
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string;
      /**
       * Stores the value at one byte per byte, in the value log if there is one. Transparent to reads, but version
       * 0.1.0 cannot read it.
       */
      readonly isRaw?: boolean;
    }
  | { readonly kind: 'delete'; readonly key: string };

/** A point-in-time view. A single key is read as a range. The caller must close it; `close` is idempotent. */
export interface EngineSnapshot {
  iterate(range: EngineRange): EngineIterator;
  close(): void;
}

/** Must be closed before its snapshot; `close` is idempotent. */
export interface EngineIterator {
  /** Returns up to `countMax` more pairs in order, or none at the end. */
  next(countMax: number): Promise<readonly (readonly [string, string])[]>;
  close(): Promise<void>;
}

/** A complete, immutable file of an engine. */
export type EngineFile = {
  readonly path: string;
  readonly sizeBytes: number;
  readonly level: number;
};

/** The first `sizeBytes` of a file, which never change. */
export type LinkedFile = { readonly name: string; readonly sizeBytes: number };

/** `release` reports that the links are gone. */
export type EngineLinks = { readonly files: readonly LinkedFile[]; readonly release?: () => void };

/** The fetches that one scan or background job has in flight. */
export const fetchesAtOnceMax = 16;

/** Looks a key up in the cheaper way that D-9 allows. */
export async function lookUp(engine: Engine, key: string): Promise<string | undefined> {
  return engine.mayBlock() ? engine.get(key) : await engine.fetch(key);
}

export interface Engine {
  /** Returns the value as of the last completed write. Blocks for one lookup. */
  get(key: string): string | undefined;
  /** Looks a key up as a scan with `headsOnly` would return it. */
  findHead?(key: string): readonly [key: string, value: string] | undefined;
  /**
   * Like `get`, off the main thread. The value is that of some moment between the call and its result. May reject if
   * the engine closes meanwhile.
   */
  fetch(key: string): Promise<string | undefined>;
  /** Like `findHead`, as `fetch` is like `get`. */
  fetchHead?(key: string): Promise<readonly [key: string, value: string] | undefined>;
  /** Returns false while callers should use `fetch`, because `get` was slow. A true holds for one lookup (D-9). */
  mayBlock(): boolean;
  snapshot(): EngineSnapshot;
  /**
   * Writes one atomic, durable batch, in which the last write to a key wins. Calls must not overlap. After a rejection
   * only `reopen` allows another (D-6), which iterates `writes` again. Yields to the event loop while building a long
   * batch.
   */
  write(writes: Iterable<EngineWrite>): Promise<void>;
  /** Flushes the memtable, so that later writes go to a new table. Must not overlap a write. */
  endTable?(): Promise<void>;
  /** Counts the tables that wait for their first compaction, in constant time. */
  countLevel0?(): number;
  /** The size of the value log. */
  readonly valueBytes?: number;
  /** An estimate of the garbage in it, and of what only the change log keeps. */
  readonly deadValueBytes?: number;
  /**
   * Links the files that hold the engine's contents between two writes into the new directory `target`. Writes wait
   * only until `onPinned`, which comes soon at any size. A failure may skip that call.
   */
  linkFiles?(target: string, onPinned?: () => void): Promise<EngineLinks>;
  /** Spares the files that a copy keeps on disk from collection, by default all current files. Returns their `release`. */
  holdFiles?(names?: readonly string[]): () => void;
  /** Estimates the bytes that LevelDB's tables hold for the range, without a scan. */
  tableBytesIn?(range: Pick<EngineRange, 'start' | 'end'>): Promise<number>;
  /** The size of LevelDB's current tables. */
  readonly tableBytes?: number;
  /** Lists LevelDB's current tables. There may be very many, so no periodic job but the scrub calls it. */
  tables?(): readonly EngineFile[];
  /**
   * Rewrites the tables that hold keys from `first` to `last`, without what was deleted or overwritten. May overlap
   * writes, but not itself. Never rejects: a failure fails the next write.
   */
  compact?(range: { readonly first: string; readonly last: string }): Promise<void>;
  /**
   * Recovers from a failed write as from a crash, and serves reads throughout, even if it rejects. Calls `endViews`
   * whenever all snapshots must close.
   */
  reopen?(endViews: () => void): Promise<void>;
  close(): Promise<void>;
}
