/**
 * The types of `Deno.Kv` with Kvorum's extensions. Every extension is optional or a new method, so code written for
 * Deno's types compiles with these; test/clients/install/package.test.ts checks that.
 */

/** One part of a key. The only valid symbol is `Kv.commitVersionstamp()`, as the last part of a key being set. */
export type KvKeyPart = Uint8Array | string | number | bigint | boolean | symbol;
/** A key such as `['users', 'ada']`, up to 2048 bytes when encoded. Keys sort part by part. */
export type KvKey = readonly KvKeyPart[];

export type KvConsistencyLevel = 'strong' | 'eventual';

/** A stored entry. `versionstamp` identifies the commit that last wrote it, and grows with each commit. */
export type KvEntry<T> = {
  key: KvKey;
  value: T;
  versionstamp: string;
  /** Only with `withExpiry`: when the entry expires, in milliseconds since 1970, or `null` for never. */
  expireAt?: number | null;
  /** Only with `withPrimaryKey`, for an entry of an index: the key under which it is stored. */
  primaryKey?: KvKey;
};
/** An entry, or `null` as value and versionstamp if the key is absent. */
export type KvEntryMaybe<T> = KvEntry<T> | { key: KvKey; value: null; versionstamp: null };
/** A `KvEntryMaybe` whose `expireAt` and `primaryKey` can be read without first checking that it exists. */
export type KvDetailedEntry<T> =
  | KvEntry<T>
  | { key: KvKey; value: null; versionstamp: null; expireAt?: never; primaryKey?: never };
export type KvEntriesMaybe<T extends readonly unknown[]> = {
  [K in keyof T]: KvDetailedEntry<T[K]>;
};
/** A tuple with one key per value type in `T`. */
export type KvKeys<T extends readonly unknown[]> = readonly [...{ [K in keyof T]: KvKey }];

/** A key range. `start` is inclusive and `end` exclusive; `prefix` does not match the prefix key itself. */
export type KvListSelector =
  | { prefix: KvKey }
  | { prefix: KvKey; start: KvKey }
  | { prefix: KvKey; end: KvKey }
  | { start: KvKey; end: KvKey };

/** Options that every call accepts. */
export type KvCallOptions = {
  /**
   * The time limit in milliseconds, retries included. Default: the `timeoutMs` given to `openKv`, or 10,000; the default
   * does not expire while a transfer advances.
   */
  timeoutMs?: number | undefined;
  /**
   * Cancels the call, which rejects with the signal's reason, or with `OutcomeUnknownError` for a write already sent.
   */
  signal?: AbortSignal | undefined;
};

export type KvReadOptions = KvCallOptions & {
  /** `strong` (the default) sees every write acknowledged before the read began. `eventual` may be stale. */
  consistency?: KvConsistencyLevel | undefined;
  /** For eventual reads: sees at least every write acknowledged more than this many milliseconds ago. */
  maxStalenessMs?: number | undefined;
  /** For eventual reads: sees at least the commit with this versionstamp and all earlier ones. */
  atLeastVersionstamp?: string | undefined;
  /**
   * For eventual reads: sees at least what this `Kv` has written or seen, or fails with `TOO_STALE`. Default: the
   * `monotonic` given to `openKv`, or true.
   */
  monotonic?: boolean | undefined;
  /** Adds `expireAt` to each entry that exists. */
  withExpiry?: boolean | undefined;
  /** Adds `primaryKey` to each entry of an index. */
  withPrimaryKey?: boolean | undefined;
};

export type KvListOptions = KvReadOptions & {
  /** The maximum number of entries to return. Default: all. */
  limit?: number | undefined;
  /** Resumes an earlier list with the same selector; see `KvListIterator.cursor`. */
  cursor?: string | undefined;
  reverse?: boolean | undefined;
  /** Entries per request, up to 1000. Each batch has its own snapshot. Default: `limit` (up to 500), or 100. */
  batchSize?: number | undefined;
};

/** A transaction's reads are always strong, and have the transaction's time limit and signal. */
export type KvTransactionReadOptions = Pick<KvReadOptions, 'withExpiry' | 'withPrimaryKey'>;
export type KvTransactionListOptions = KvTransactionReadOptions &
  Omit<KvListOptions, keyof KvReadOptions>;

export type KvCountOptions = KvReadOptions & {
  /** Stops counting at this number. */
  limit?: number | undefined;
};

/** An entry without its value, as `Kv.listKeys` returns it. */
export type KvKeyEntry = Omit<KvEntry<unknown>, 'value'>;

/** The contents of a blob. An array must not change until the call ends. */
export type KvBlobSource =
  | Uint8Array
  | Blob
  | ReadableStream<Uint8Array>
  | AsyncIterable<Uint8Array>;

/** A blob as a stream, which yields exactly `size` bytes or fails. Read it to the end, or cancel it. */
export type KvBlobStreamEntry =
  | (KvEntry<ReadableStream<Uint8Array>> & { size: number })
  | {
      key: KvKey;
      value: null;
      versionstamp: null;
      size?: never;
      expireAt?: never;
      primaryKey?: never;
    };

export type KvWatchOptions = {
  /** Accepted for compatibility with Deno and ignored: the watch never emits an unchanged state. */
  raw?: boolean | undefined;
  /** As in a read. */
  withPrimaryKey?: boolean | undefined;
  /** Ends the watch. */
  signal?: AbortSignal | undefined;
  /** Fails the watch if no node serves it for this many milliseconds. Default: no limit. */
  timeoutMs?: number | undefined;
};

export type KvWatchListOptions = Omit<KvWatchOptions, 'raw'> & {
  /** The entries in a page, up to 1000. Default: all, and the stream fails if there are more than 1000. */
  limit?: number | undefined;
  reverse?: boolean | undefined;
  /** The page begins after this cursor of a list with the same selector. */
  cursor?: string | undefined;
  /** As in a read. */
  withExpiry?: boolean | undefined;
};

/** The entries of a live list in one snapshot. */
export type KvListPage<T> = KvEntry<T>[] & {
  /** The page reflects exactly the commits up to this versionstamp. Not enumerable. */
  readonly readVersionstamp: string;
};

export type KvChangesOptions = {
  /** Starts after this versionstamp, taken from a commit, an entry or an event. Default: the current state. */
  since?: string | undefined;
  /** Reports range deletions in `deletedRanges`. Without it, each one causes a `resync`. */
  rangeDeletes?: boolean | undefined;
  /** Ends the feed. */
  signal?: AbortSignal | undefined;
  /** Fails the feed if no node serves it for this many milliseconds. Default: no limit. */
  timeoutMs?: number | undefined;
};

/** The effect of a commit on one key. `sum`, `min` and `max` appear as `set`, with the resulting value. */
export type KvChange<T> =
  | { kind: 'set'; key: KvKey; value: T }
  | { kind: 'deleted' | 'expired'; key: KvKey };

/** The part of a feed's range that a commit deleted. */
export type KvDeletedRange = {
  selector: KvListSelector;
  /** Returns true if `selector` selects the key. */
  includes: (key: KvKey) => boolean;
};

/** An event of `Kv.changes`. Pass its `versionstamp` as `since` to resume after it. */
export type KvChangesEvent<T> = { versionstamp: string } & (
  | {
      kind: 'commit';
      changes: readonly KvChange<T>[];
      /** Only with `rangeDeletes`, and if there are any. Apply them before `changes`. */
      deletedRanges?: readonly KvDeletedRange[];
    }
  /** There are no further changes up to `versionstamp`. Sent every few seconds while the range is idle. */
  | { kind: 'progress' }
  /**
   * Changes up to `versionstamp` may be missing: no node retains them (`windowPassed`), the cluster never reached
   * `since` (`neverReached`), a diverged node sent wrong ones (`diverged`), a range was deleted (`rangeDeleted`), or
   * the database's data was replaced, or moved to another group (`replaced`).
   * Read the range again, then continue with the following events.
   */
  | {
      kind: 'resync';
      reason: 'windowPassed' | 'neverReached' | 'diverged' | 'rangeDeleted' | 'replaced';
    }
);

export type KvSetOptions = {
  /** The time to live in whole milliseconds. The entry disappears within a second of its expiry. */
  expireIn?: number | undefined;
};

/** A time to live in whole milliseconds, a time (a number counts milliseconds since 1970), or `null` for never. */
export type KvExpiry = { expireIn: number } | { expireAt: Date | number } | null;

export type KvEnqueueOptions = {
  /** Milliseconds until the first delivery, up to 30 days. Default: 0. */
  delay?: number | undefined;
  /** The keys at which the message is stored if every delivery fails. */
  keysIfUndelivered?: KvKey[] | undefined;
  /** Milliseconds before each retry: up to 5 intervals of up to an hour. Default: 100, 1000, 5000, 30,000, 60,000. */
  backoffSchedule?: number[] | undefined;
  /** The queue's name: up to 128 ASCII letters, digits and `._:/-`. Default: the unnamed queue, which Deno uses. */
  topic?: string | undefined;
  /**
   * Drops this message if one with the same key is still in the queue or was enqueued in the last 5 minutes. Up to 128
   * bytes of UTF-8. The result reports a drop.
   */
  deduplicationKey?: string | undefined;
  /**
   * The queue's messages with this key are delivered one at a time, in the order of their enqueues. 1 to 128 bytes of
   * UTF-8. Needs cluster version 4.
   */
  orderingKey?: string | undefined;
};

export type KvListenOptions = {
  /** The queue's name. Default: the unnamed queue. */
  topic?: string | undefined;
  /** The maximum number of messages being handled or unsettled at a time, 1 to 1000. Default: 100. */
  concurrency?: number | undefined;
  /** How long a consumer that was cut off keeps its messages, 1,000 to 3,600,000 ms. Default: 30,000. */
  leaseMs?: number | undefined;
  /** Stops the consumer. */
  signal?: AbortSignal | undefined;
};

export type KvReceiveOptions = KvCallOptions & {
  /** The most messages to return, 1 to 1000. Default: 1. */
  limit?: number | undefined;
  /** How long the caller keeps them. Default: the queue's `leaseMs`, or 30,000. */
  leaseMs?: number | undefined;
  /** How long to wait for the first message; at least 100 are used. Default: 1000. */
  waitMs?: number | undefined;
};

/** `limit` is 100 by default, and may be `Infinity`. */
export type KvPageOptions = KvCallOptions & { limit?: number | undefined };

/** Passes if the key has this versionstamp, or is absent for `null`. An entry from `get` can serve as one. */
export type AtomicCheck = { key: KvKey; versionstamp: string | null };

type Operand = { readonly value: bigint };

export type KvMutation = { key: KvKey } & (
  | { type: 'set'; value: unknown; expireIn?: number | undefined }
  | { type: 'delete' }
  /** A number or bigint operand adds to a stored value of the same type. */
  | { type: 'sum'; value: Operand | number | bigint }
  | { type: 'max' | 'min'; value: Operand }
);

export type KvCounterValue = number | bigint | Operand;

/** A counter after an increment. `T` is the type of the amount, which a stored counter is assumed to have too. */
export type KvCounter<T extends KvCounterValue = KvCounterValue> = {
  value: T extends number ? number : T extends bigint ? bigint : T;
  /** In milliseconds since 1970, or `null` for never. */
  expireAt: number | null;
};

/** A successful commit, durable on a majority of the voting nodes. */
export type KvCommitResult = {
  ok: true;
  versionstamp: string;
  /** The id of each message that the commit enqueued, in order. Not enumerable. */
  readonly messageIds?: readonly string[];
  /**
   * With `returnValues`: the result of each `sum`, `min` and `max`, in order. An element is `undefined` if it is a
   * bigint too large for the response.
   */
  readonly values?: readonly (Operand | number | bigint | undefined)[];
  /** The result of each `increment`, in order. Absent if there is none. */
  readonly counters?: readonly KvCounter[];
  /** The index, among the commit's messages, of each that was dropped for its `deduplicationKey`. Absent if there is none. */
  readonly duplicates?: readonly number[];
};

export type KvEnqueueResult = KvCommitResult & {
  /** Names the message for `cancel`. Not enumerable, so the result still equals Deno's. */
  readonly id: string;
  /** True if the message was dropped for its `deduplicationKey`, and otherwise absent. Needs cluster version 4. */
  readonly duplicate?: boolean;
};

/** A commit that wrote nothing, because a check, a `setExpiry` or a message acknowledgement failed. */
export type KvCommitError = {
  ok: false;
  /** The indexes of the failed checks. Not enumerable, so the result still equals `{ ok: false }`. */
  readonly failedChecks?: readonly number[];
  /** The indexes, among all mutations, of each `setExpiry` whose key is absent. Not enumerable. */
  readonly missingEntries?: readonly number[];
  /** True if the message to acknowledge was already settled or redelivered. Not enumerable. */
  readonly isMessageOver?: boolean;
  readonly messageIds?: never;
  readonly values?: never;
  readonly counters?: never;
  readonly duplicates?: never;
};

export type KvCommitOptions = KvCallOptions & {
  /** Returns the result of each `sum`, `min` and `max` in `values`. */
  returnValues?: boolean | undefined;
};
