/**
 * The types of `Deno.Kv` with Kvorum's extensions. Every extension is optional or a new method, so code written for
 * Deno's types compiles with these; test/system/clients/install/package.test.ts checks that.
 */

/** One part of a key. The only valid symbol is `Kv.commitVersionstamp()`, as the last part of a key being set. */
export type KvKeyPart = Uint8Array | string | number | bigint | boolean | symbol;
/** A key such as `['users', 'ada']`, up to 2048 bytes when encoded. Keys sort part by part. */
export type KvKey = readonly KvKeyPart[];

/** A `strong` read sees every write that was acknowledged before it began. An `eventual` read may be stale. */
export type KvConsistencyLevel = 'strong' | 'eventual';

/** A stored entry. */
export type KvEntry<T> = {
  /** The entry's key. */
  key: KvKey;
  /** The entry's value. */
  value: T;
  /** Identifies the commit that last wrote the entry. A later commit has a greater versionstamp. */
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
/** A tuple with one entry, present or absent, per value type in `T`. */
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

/** The options of `get`, `getMany` and the other reads. */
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

/** The options of `list` and `listKeys`. */
export type KvListOptions = KvReadOptions & {
  /** The maximum number of entries to return. Default: all. */
  limit?: number | undefined;
  /** Resumes an earlier list with the same selector; see `KvListIterator.cursor`. */
  cursor?: string | undefined;
  /** Returns the entries in descending key order. Default: false. */
  reverse?: boolean | undefined;
  /** Entries per request, up to 1000. Each batch has its own snapshot. Default: `limit` (up to 500), or 100. */
  batchSize?: number | undefined;
};

/** The options of `transaction`. The time limit covers all attempts. */
export type KvTransactionOptions = KvCallOptions & {
  /** The callback cannot write. It reads one snapshot, in any amount, and no write makes it run again. */
  readOnly?: boolean | undefined;
};

/** A transaction's reads are always strong, and have the transaction's time limit and signal. */
export type KvTransactionReadOptions = Pick<KvReadOptions, 'withExpiry' | 'withPrimaryKey'>;
/** The options of `list` and `listKeys` in a transaction. */
export type KvTransactionListOptions = KvTransactionReadOptions &
  Omit<KvListOptions, keyof KvReadOptions>;

/** The options of `count`. */
export type KvCountOptions = KvReadOptions & {
  /** Stops counting at this number. */
  limit?: number | undefined;
};

/** An entry without its value, as `Kv.listKeys` returns it. */
export type KvKeyEntry = Omit<KvEntry<unknown>, 'value'>;

/** A `ReadableStream` that `for await` can read in every runtime. */
export type KvStream<Chunk> = ReadableStream<Chunk> & AsyncIterable<Chunk>;

/** The contents of a blob. An array must not change until the call ends. */
export type KvBlobSource =
  | Uint8Array
  | Blob
  | ReadableStream<Uint8Array>
  | AsyncIterable<Uint8Array>;

/**
 * A `Uint8Array` that has an ordinary `ArrayBuffer`, and so may be a part of a `Blob` or the body of a `Response`. Since
 * TypeScript 5.7, this is `Uint8Array<ArrayBuffer>`, which older versions cannot compile.
 */
export type KvBytes = ReturnType<Uint8Array['slice']>;

/** A blob as a stream, which yields exactly `size` bytes or fails. Read it to the end, or cancel it. */
export type KvBlobStreamEntry =
  | (KvEntry<KvStream<KvBytes>> & { size: number })
  | {
      key: KvKey;
      value: null;
      versionstamp: null;
      size?: never;
      expireAt?: never;
      primaryKey?: never;
    };

/** The options of `watch`. */
export type KvWatchOptions = {
  /** Accepted for compatibility with Deno and ignored: the watch never emits an unchanged state. */
  raw?: boolean | undefined;
  /** Adds `primaryKey` to each entry of an index. */
  withPrimaryKey?: boolean | undefined;
  /** Ends the watch. */
  signal?: AbortSignal | undefined;
  /** Fails the watch if no node serves it for this many milliseconds. Default: no limit. */
  timeoutMs?: number | undefined;
};

/** The options of `watchList`. */
export type KvWatchListOptions = Omit<KvWatchOptions, 'raw'> & {
  /** The entries in a page, up to 1000. Default: all, and the stream fails if there are more than 1000. */
  limit?: number | undefined;
  /** Returns the entries in descending key order. Default: false. */
  reverse?: boolean | undefined;
  /** The page begins after this cursor of a list with the same selector. */
  cursor?: string | undefined;
  /** Adds `expireAt` to each entry. */
  withExpiry?: boolean | undefined;
};

/** The entries of a live list in one snapshot. */
export type KvListPage<T> = KvEntry<T>[] & {
  /** The page reflects exactly the commits up to this versionstamp. Not enumerable. */
  readonly readVersionstamp: string;
};

/** The options of `changes`. */
export type KvChangesOptions = {
  /**
   * Starts after this versionstamp, taken from a commit, an entry or an event. With a `Date`, starts with the first commit
   * at or after that time, or now if there is none. Default: the current state.
   */
  since?: string | Date | undefined;
  /** Reports range deletions in `deletedRanges`. Without this option, each range deletion causes a `resync` event. */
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
  /** The deleted range, in the form that `list` takes. */
  selector: KvListSelector;
  /** Returns true if `selector` selects the key. */
  includes: (key: KvKey) => boolean;
};

/** An event of `Kv.changes`. Pass its `versionstamp` as `since` to resume after it. */
export type KvChangesEvent<T> = { versionstamp: string } & (
  | {
      /** A commit changed the range. */
      kind: 'commit';
      /** When the commit was made, by the cluster's clock. Undefined if the cluster was still at version 6. */
      time?: Date | undefined;
      /** What the commit did to each key. */
      changes: readonly KvChange<T>[];
      /** Only with `rangeDeletes`, and if there are any. Apply them before `changes`. */
      deletedRanges?: readonly KvDeletedRange[];
    }
  | {
      /** There are no further changes up to `versionstamp`. Sent every few seconds while the range is idle. */
      kind: 'progress';
    }
  | {
      /** Changes up to `versionstamp` may be missing. Read the range again, then continue with the following events. */
      kind: 'resync';
      /**
       * No node retains the changes (`windowPassed`), the cluster lost or never had `since` (`neverReached`), a diverged
       * node sent wrong changes (`diverged`), a range was deleted (`rangeDeleted`), or the database's data was replaced
       * or moved to another group (`replaced`).
       */
      reason: 'windowPassed' | 'neverReached' | 'diverged' | 'rangeDeleted' | 'replaced';
      /** Only if `since` is a `Date` and the retained changes begin later: the time from which the feed continues. */
      retainedSince?: Date;
    }
);

/** The options of `set`, `setBlob` and `increment`. */
export type KvSetOptions = {
  /** The time to live in whole milliseconds. The entry disappears within a second of its expiry. */
  expireIn?: number | undefined;
};

/** A time to live in whole milliseconds, a time (a number counts milliseconds since 1970), or `null` for never. */
export type KvExpiry = { expireIn: number } | { expireAt: Date | number } | null;

/** The options of `enqueue`. */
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
   * Drops this message if one with the same key is still in the queue or was enqueued in the last 5 minutes, unless
   * that message was cancelled or purged. Up to 128 bytes of UTF-8. The result reports a drop.
   */
  deduplicationKey?: string | undefined;
  /**
   * The queue's messages with this key are delivered one at a time, in the order of their enqueues. 1 to 128 bytes of
   * UTF-8.
   */
  orderingKey?: string | undefined;
};

/** The options of `listenQueue` and `queue`. */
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

/** The options of `KvQueue.receiveMany`. */
export type KvReceiveOptions = KvCallOptions & {
  /** The most messages to return, 1 to 1000. Default: 1. */
  limit?: number | undefined;
  /** How many milliseconds the caller has to settle the messages. Default: the queue's `leaseMs`, or 30,000. */
  leaseMs?: number | undefined;
  /** How many milliseconds to wait for the first message. A value below 100 counts as 100. Default: 1000. */
  waitMs?: number | undefined;
};

/** The options of `KvQueue.peek` and `KvQueue.deadLetters`. */
export type KvPageOptions = KvCallOptions & {
  /** The most messages to return, or `Infinity` for all. Default: 100. */
  limit?: number | undefined;
};

/** A condition of a commit. You can pass an entry from `get` as a check. */
export type AtomicCheck = {
  /** The key to check. */
  key: KvKey;
  /** The versionstamp that the entry must have, or `null` if the key must be absent. */
  versionstamp: string | null;
};

/** A `KvU64` of Kvorum or of Deno. */
type Operand = {
  /** The integer, from 0 to 2^64 - 1. */
  readonly value: bigint;
};

/** A write as an object, for `mutate`. Each `type` acts like the method of `AtomicOperation` with that name. */
export type KvMutation = { key: KvKey } & (
  | { type: 'set'; value: unknown; expireIn?: number | undefined }
  | { type: 'delete' }
  | {
      type: 'sum';
      /** In a `sum`, a number or bigint adds to a stored value of the same type. */
      value: Operand | number | bigint;
    }
  | { type: 'max' | 'min'; value: Operand }
);

/** What `increment` can add: a number, a bigint or a `KvU64`. */
export type KvCounterValue = number | bigint | Operand;

/** The range that the result of an `increment` must be in. */
export type KvBounds = {
  /** The lowest result that is allowed. */
  min?: KvCounterValue | undefined;
  /** The highest result that is allowed. */
  max?: KvCounterValue | undefined;
};

/** A counter after an increment. `T` is the type of the amount, which a stored counter is assumed to have too. */
export type KvCounter<T extends KvCounterValue = KvCounterValue> = {
  /** The counter's new value. */
  value: T extends number ? number : T extends bigint ? bigint : T;
  /** When the counter expires, in milliseconds since 1970, or `null` for never. */
  expireAt: number | null;
};

/** A successful commit, durable on a majority of the voting nodes. */
export type KvCommitResult = {
  /** The commit was applied. */
  ok: true;
  /** The commit's versionstamp, which every entry that it wrote now has. */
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
  /**
   * The positions of the commit's messages that were dropped for their `deduplicationKey`. Absent if none was dropped.
   */
  readonly duplicates?: readonly number[];
};

/** The result of `Kv.enqueue`. */
export type KvEnqueueResult = KvCommitResult & {
  /** Names the message for `cancel`. Not enumerable, so the result still equals Deno's. */
  readonly id: string;
  /** True if the message was dropped for its `deduplicationKey`, and otherwise absent. */
  readonly duplicate?: boolean;
};

/** A commit that wrote nothing, because a check, a `setExpiry`, a bound or a message acknowledgement failed. */
export type KvCommitError = {
  /** The commit was not applied. */
  ok: false;
  /** The indexes of the failed checks. Not enumerable, so the result still equals `{ ok: false }`. */
  readonly failedChecks?: readonly number[];
  /** The indexes, among all mutations, of each `setExpiry` whose key is absent. Not enumerable. */
  readonly missingEntries?: readonly number[];
  /** The indexes, among all mutations, of each `increment` whose result would be out of bounds. Not enumerable. */
  readonly outOfBounds?: readonly number[];
  /** True if the message to acknowledge was already settled or redelivered. Not enumerable. */
  readonly isMessageOver?: boolean;
  readonly messageIds?: never;
  readonly values?: never;
  readonly counters?: never;
  readonly duplicates?: never;
};

/** The options of `AtomicOperation.commit`. */
export type KvCommitOptions = KvCallOptions & {
  /** Returns the result of each `sum`, `min` and `max` in `values`. */
  returnValues?: boolean | undefined;
};

/** A user and the user's rights, for `asUser`. The options of `signToken` fit. */
export type KvUser = {
  /** Identifies the user. */
  subject: string;
  /** The key prefixes that the user may read. */
  read?: readonly KvKey[] | undefined;
  /** The key prefixes that the user may write. Writing does not imply reading. */
  write?: readonly KvKey[] | undefined;
  /** The milliseconds until the rights expire, in the database's time. Default: 10 years. */
  expireIn?: number | undefined;
  /** Ignored. */
  database?: string | undefined;
};
