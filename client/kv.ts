import { formatVersionstamp } from '../api/model/index.ts';
import { AtomicOperation, planDeleteRange, planIncrement, planSet } from './atomic-operation.ts';
import type { Commit } from './atomic-operation.ts';
import { planDeleteBlob } from './blob-entries.ts';
import { getBlob, getBlobStream, keepErrors, moveBlob, setBlob } from './blobs.ts';
import type { Calls } from './internal/calls.ts';
import { changesOf } from './changes.ts';
import { createIndex, listIndexes, withIndexes } from './indexes.ts';
import type { KvIndex, KvIndexOptions } from './indexes.ts';
import { emptyPlan, encodeCommit, encodeOnlyMutation } from './internal/commit.ts';
import type { CommitPlan, PlannedMutation } from './internal/commit.ts';
import { inheritFromDeno } from './internal/deno-runtime.ts';
import type { KvCronSchedule } from './internal/cron-object.ts';
import { planEnqueue } from './internal/enqueue.ts';
import {
  committed,
  toCommitResult,
  toCounter,
  toEntriesMaybe,
  toEntry,
  toEntryMaybe,
  toKeyEntry,
} from './internal/entries.ts';
import { badArgument, commitVersionstampPart, encodeReadKey, checkKeys } from './internal/keys.ts';
import { checkCount, planExpiry } from './internal/expiry.ts';
import { checkArguments } from './internal/signatures.ts';
import type { Scope } from './internal/arguments.ts';
import { checkPositive, KvListIterator, rangeOf } from './list-iterator.ts';
import { holdsKeys, isPlaced } from './order/held-keys.ts';
import { KvQueue } from './queue.ts';
import { handleMessages } from './queue-listener.ts';
import type { BeginCommit, KvQueueHandler } from './queue-listener.ts';
import { deleteSchedule, listSchedules, runSchedule, setSchedule } from './schedules.ts';
import type { KvRunResult, KvSchedule, KvScheduleOptions } from './schedules.ts';
import type { Delivery } from './transaction/attempt.ts';
import { runTransaction } from './transaction/start.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { readsTime, sendsBounds } from './internal/markers.ts';
import type { KvTransaction } from './transaction/transaction.ts';
import type {
  KvBlobSource,
  KvBlobStreamEntry,
  KvBounds,
  KvBytes,
  KvCallOptions,
  KvChangesEvent,
  KvChangesOptions,
  KvCommitError,
  KvCommitOptions,
  KvCommitResult,
  KvCounter,
  KvCounterValue,
  KvCountOptions,
  KvDetailedEntry,
  KvEnqueueOptions,
  KvEnqueueResult,
  KvEntriesMaybe,
  KvEntry,
  KvEntryMaybe,
  KvExpiry,
  KvKey,
  KvKeyEntry,
  KvKeys,
  KvListenOptions,
  KvListOptions,
  KvListPage,
  KvListSelector,
  KvReadOptions,
  KvSetOptions,
  KvStream,
  KvTransactionOptions,
  KvUser,
  KvWatchListOptions,
  KvWatchOptions,
} from './types.ts';
import { watchListStream, watchStream } from './watch-stream.ts';
import type { ValueCodec } from './internal/values.ts';
import type { KvConnection } from './core/connection.ts';
import type { KvCurrentUser } from './core/current-user.ts';
import type { AtomicWrite } from './core/codec/kv-codec.ts';

/**
 * An open database, with the API of `Deno.Kv` plus transactions, blobs, change feeds and named queues. It keeps the
 * process alive only while a call is pending. Invalid arguments fail with `TypeError` and failed requests with
 * `KvorumCallError`. A write that may have been applied fails with `OutcomeUnknownError` instead.
 */
export class Kv {
  static {
    inheritFromDeno(this, 'Kv');
    Object.defineProperty(this.prototype, sendsBounds, { value: true });
    // Like Vue's `markRaw`: the proxy of `ref()` could not reach the private fields.
    Object.defineProperty(this.prototype, '__v_skip', { value: true });
  }

  /** Replaced when the user changes. An operation of several steps must keep the calls with which it began. */
  #calls: Calls;
  readonly #codec: ValueCodec;
  #scope: Scope;
  /** Only a database in memory has one. */
  readonly #openAsUser: Kv['asUser'] | undefined;
  /** Lets a transaction find the delivery of a message, through `KvMessage.atomic`. */
  readonly #deliveries = new WeakMap<object, Delivery>();

  /** Use `openKv` to create one. @internal */
  constructor(calls: Calls, openAsUser?: Kv['asUser']) {
    this.#openAsUser = openAsUser;
    this.#calls = calls;
    this.#codec = calls.codec;
    this.#scope = calls.scope;
    calls.user.onDeparture = (reason) => {
      this.#calls = this.#calls.succeed(reason);
      this.#scope = this.#calls.scope;
    };
  }

  /** The user for whom the client acts, to show a sign-in or to follow a change of user. */
  get user(): KvCurrentUser {
    return this.#calls.user.view;
  }

  /** Whether the cluster responds, to show an outage or to fail early. */
  get connection(): KvConnection {
    return this.#calls.connection.view;
  }

  /**
   * Asks the `token` function for a fresh token now, as after the user's rights have changed. Later calls use the new token.
   * Does nothing if `token` is not a function.
   */
  async renewToken(options?: KvCallOptions): Promise<void> {
    checkArguments('kv.renewToken', arguments, this.#scope);
    await this.#calls.renewToken(options ?? {});
  }

  /** With `withExpiry` or `withPrimaryKey`, reads one entry together with its `expireAt` or `primaryKey`. */
  get<T = unknown>(
    key: KvKey,
    options: KvReadOptions & ({ withExpiry: boolean } | { withPrimaryKey: boolean }),
  ): Promise<KvDetailedEntry<T>>;
  // Without this signature, `Kv` would not be assignable to `Deno.Kv`.
  /** Reads one entry. If the key is absent, `value` and `versionstamp` are `null`. */
  get<T = unknown>(key: KvKey, options?: KvReadOptions): Promise<KvEntryMaybe<T>>;
  async get<T = unknown>(key: KvKey, options?: KvReadOptions): Promise<KvEntryMaybe<T>> {
    checkArguments('kv.get', arguments, this.#scope);
    const encoded = encodeReadKey(key);
    const entry = options
      ? (await this.#calls.reads.get([encoded], options))[0]
      : await this.#calls.reads.getOne(encoded);
    return toEntryMaybe(this.#codec, entry, key);
  }

  /**
   * Reads one entry per key, in the order of `keys`. Up to 1000 keys with up to 8 MiB of values come from one snapshot;
   * a larger read is split into several, each with its own snapshot.
   */
  async getMany<T extends readonly unknown[]>(
    keys: KvKeys<T>,
    options?: KvReadOptions,
  ): Promise<KvEntriesMaybe<T>> {
    checkArguments('kv.getMany', arguments, this.#scope);
    checkKeys(keys);
    const requested: readonly KvKey[] = [...keys];
    const encoded = requested.map(encodeReadKey);
    const entries = await this.#calls.reads.get(encoded, options ?? {});
    return toEntriesMaybe<T>(this.#codec, entries, requested);
  }

  /** Writes an entry. The value can be any structured-cloneable data of up to 65,536 bytes when serialized. */
  set(key: KvKey, value: unknown, options?: KvSetOptions & KvCallOptions): Promise<KvCommitResult> {
    // Not an async function, to save a promise on this hot path.
    try {
      checkArguments('kv.set', arguments, this.#scope);
      return this.#mutate(planSet(this.#codec, key, value, options), options);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Deletes an entry. Succeeds if the key is absent. */
  async delete(key: KvKey, options?: KvCallOptions): Promise<void> {
    checkArguments('kv.delete', arguments, this.#scope);
    await this.#mutate({ type: 'delete', key }, options);
  }

  /**
   * Adds `delta` (default 1; it may be negative) to a counter, and returns the result. An absent or expired key is set
   * to `delta`, with `expireIn`. An existing counter keeps its type and its expiry.
   *
   * @throws TypeError if the entry is not a number, bigint or `KvU64`, or would overflow. Nothing was written.
   */
  increment<T extends KvCounterValue = number>(
    key: KvKey,
    delta?: T,
    options?: KvSetOptions & KvCallOptions & { min?: undefined; max?: undefined },
  ): Promise<KvCounter<T> & { versionstamp: string }>;
  /** With bounds: writes nothing and returns `null` if the result would be below `min` or above `max`. */
  increment<T extends KvCounterValue = number>(
    key: KvKey,
    delta?: T,
    options?: KvSetOptions & KvCallOptions & KvBounds,
  ): Promise<(KvCounter<T> & { versionstamp: string }) | null>;
  /** Without bounds, the result is never `null`. The last signature repeats the first for `ReturnType`. */
  increment<T extends KvCounterValue = number>(
    key: KvKey,
    delta?: T,
    options?: KvSetOptions & KvCallOptions,
  ): Promise<KvCounter<T> & { versionstamp: string }>;
  async increment<T extends KvCounterValue = number>(
    key: KvKey,
    delta?: T,
    options?: KvSetOptions & KvCallOptions & KvBounds,
  ): Promise<(KvCounter<T> & { versionstamp: string }) | null> {
    checkArguments('kv.increment', arguments, this.#scope);
    const mutation = planIncrement(this.#codec, key, delta, options);
    const result = await this.#commitOne(mutation, options);
    return result.ok ? toCounter<T>(result) : null;
  }

  /** Deletes all entries that `list` would return for `selector`, in one commit whose cost does not depend on their number. */
  async deleteRange(selector: KvListSelector, options?: KvCallOptions): Promise<KvCommitResult> {
    checkArguments('kv.deleteRange', arguments, this.#scope);
    return committed(await this.#commitOne(planDeleteRange(selector), options));
  }

  /**
   * Changes or clears an entry's expiry. The entry keeps its value and gets a new versionstamp. Returns `{ ok: false }`
   * if the key is absent.
   */
  async setExpiry(
    key: KvKey,
    expiry: KvExpiry,
    options?: KvCallOptions,
  ): Promise<KvCommitResult | KvCommitError> {
    checkArguments('kv.setExpiry', arguments, this.#scope);
    return await this.#commitOne({ type: 'setExpiry', key, expiry: planExpiry(expiry) }, options);
  }

  /** Iterates over the entries of a range in key order. Each batch of entries comes from its own snapshot. */
  list<T = unknown>(
    selector: KvListSelector,
    options: KvListOptions = {},
  ): KvListIterator<KvEntry<T>> {
    checkArguments('kv.list', arguments, this.#scope);
    return new KvListIterator(this.#calls, selector, options, {
      keysOnly: false,
      toItem: (entry) => toEntry<T>(this.#codec, entry),
    });
  }

  /** Like `list`, but does not fetch the values. */
  listKeys(selector: KvListSelector, options: KvListOptions = {}): KvListIterator<KvKeyEntry> {
    checkArguments('kv.listKeys', arguments, this.#scope);
    return new KvListIterator(this.#calls, selector, options, {
      keysOnly: true,
      toItem: toKeyEntry,
    });
  }

  /** Counts the entries of a range in one snapshot. The first count reads every key, and later counts only the edges of the range. */
  async count(selector: KvListSelector, options?: KvCountOptions): Promise<number> {
    checkArguments('kv.count', arguments, this.#scope);
    const range = rangeOf(selector);
    const limit = options?.limit;
    checkPositive('Limit', limit);
    // The protocol has 32 bits for a limit.
    const sent = limit !== undefined && limit < 2 ** 32 ? limit : undefined;
    const count = await this.#calls.reads.count({ ...range, limit: sent }, options ?? {});
    return Math.min(count, limit ?? Infinity);
  }

  /**
   * Stores up to 256 MiB under `key`. The blob appears whole or not at all. `timeoutMs` applies to each chunk. Read
   * the blob with `getBlob`. The blob goes away with its key.
   */
  async setBlob(
    key: KvKey,
    source: KvBlobSource,
    options: KvSetOptions & KvCallOptions = {},
  ): Promise<KvCommitResult> {
    keepErrors(source);
    checkArguments('kv.setBlob', arguments, this.#scope);
    const calls = this.#calls;
    return await setBlob(calls, { key, source, options }, async (mutations, placed) =>
      committed(await this.#commit({ ...emptyPlan, mutations }, placed ?? options, calls)),
    );
  }

  /** Reads one version of a blob into memory. Rejects with `TypeError` if `setBlob` did not write the entry. */
  async getBlob(key: KvKey, options?: KvReadOptions): Promise<KvDetailedEntry<KvBytes>> {
    checkArguments('kv.getBlob', arguments, this.#scope);
    return await getBlob(this.#calls, key, options ?? {});
  }

  /** Like `getBlob`, but fetches the bytes as you read them, and resumes on another node if its node fails. */
  async getBlobStream(key: KvKey, options?: KvReadOptions): Promise<KvBlobStreamEntry> {
    checkArguments('kv.getBlobStream', arguments, this.#scope);
    return await getBlobStream(this.#calls, key, options ?? {});
  }

  /**
   * Gives a blob another key, and keeps its expiry. The bytes pass through the client, and then one commit deletes `from` and
   * sets `to`. Returns `{ ok: false }` and changes nothing if `from` is absent or has changed meanwhile, or if `to` exists.
   */
  async moveBlob(
    from: KvKey,
    to: KvKey,
    options: KvCallOptions = {},
  ): Promise<KvCommitResult | KvCommitError> {
    checkArguments('kv.moveBlob', arguments, this.#scope);
    const calls = this.#calls;
    return await moveBlob(calls, { from, to, options }, (plan) =>
      this.#commit(plan, options, calls),
    );
  }

  /** Like `delete`, and also removes the chunks of a small blob that an earlier release has stored as entries. */
  async deleteBlob(key: KvKey, options: KvCallOptions = {}): Promise<void> {
    checkArguments('kv.deleteBlob', arguments, this.#scope);
    await this.#commit({ ...emptyPlan, mutations: planDeleteBlob(key) }, options);
  }

  /** Starts an atomic operation. Chain checks and mutations, then call `commit()`. */
  atomic(): AtomicOperation {
    checkArguments('kv.atomic', arguments, this.#scope);
    const calls = this.#calls;
    return new AtomicOperation(
      this.#codec,
      (plan, options) => this.#commit(plan, options, calls),
      [],
      this.#scope,
    );
  }

  /**
   * Runs `callback` as a strictly serializable transaction, and returns its result. If another commit changes what the
   * callback has read, it runs again, so it should have no effects except through `tx`. If it throws, nothing is written.
   *
   * @throws TypeError if the callback reads or writes through this `Kv`, or writes and returns without awaiting a read.
   * @throws KvorumCallError with the code `TRANSACTION_CONFLICT` if conflicts last until the timeout. Nothing was written.
   * @throws OutcomeUnknownError if the commit may or may not have been applied. The callback does not run again.
   */
  async transaction<T>(
    callback: (tx: KvTransaction) => T | PromiseLike<T>,
    options?: KvTransactionOptions,
  ): Promise<T> {
    checkArguments('kv.transaction', arguments, this.#scope);
    if (typeof callback !== 'function')
      throw badArgument('The callback must be a function', callback);
    return await runTransaction(this.#calls, options ?? {}, callback, this.#deliveries);
  }

  /**
   * Watches up to 1000 keys. The stream yields their current entries, then all of them again whenever one changes. Each
   * array is one snapshot; a slow reader skips intermediate states. The watch resumes on another node if its node
   * fails, and ends when the database is closed.
   */
  watch<T extends readonly unknown[]>(
    keys: KvKeys<T>,
    options: KvWatchOptions = {},
  ): KvStream<KvEntriesMaybe<T>> {
    checkArguments('kv.watch', arguments, this.#scope);
    checkKeys(keys);
    this.#calls.checkOpen();
    const requested: readonly KvKey[] = [...keys];
    const encoded = requested.map(encodeReadKey);
    if (encoded.length === 0) {
      return iterableStream({ start: (controller) => controller.close() });
    }
    return watchStream(this.#calls, { keys: encoded, options }, (entries) =>
      toEntriesMaybe<T>(this.#codec, entries, requested),
    );
  }

  /**
   * Watches the first `limit` entries of a range or an index. The stream yields the current page, then a newer page
   * whenever it differs. Each page is one snapshot of up to 1000 entries and 2 MiB; a larger page fails the stream. It
   * skips, resumes and ends like `watch`.
   */
  watchList<T = unknown>(
    selector: KvListSelector,
    options: KvWatchListOptions = {},
  ): KvStream<KvListPage<T>> {
    checkArguments('kv.watchList', arguments, this.#scope);
    this.#calls.checkOpen();
    return watchListStream<T>(this.#calls, selector, options);
  }

  /**
   * Streams every commit that changes a range, in commit order. No commit is lost or repeated unless a `resync` event
   * says so. The feed resumes on another node if its node fails, and ends when the database is closed.
   *
   * Without `since`, the first event is `progress`, and the feed covers the commits after its versionstamp. Wait for
   * that event before you start a write that the feed must include.
   */
  changes<T = unknown>(
    selector: KvListSelector,
    options: KvChangesOptions = {},
  ): AsyncIterableIterator<KvChangesEvent<T>, void> {
    checkArguments('kv.changes', arguments, this.#scope);
    this.#calls.checkOpen();
    return changesOf<T>(this.#calls, selector, options);
  }

  /** Adds a message to a queue. The cluster stores it durably and delivers it at least once. */
  async enqueue(
    value: unknown,
    options?: KvEnqueueOptions & KvCallOptions,
  ): Promise<KvEnqueueResult> {
    checkArguments('kv.enqueue', arguments, this.#scope);
    const enqueues = [planEnqueue(this.#codec, value, options)];
    const result = await this.#commit({ ...emptyPlan, enqueues }, options ?? {});
    if (!result.ok) throw new TypeError('Failed to enqueue value');
    const dropped = result.duplicates && { duplicate: true };
    const sent = Object.assign(result, { id: result.messageIds?.[0] ?? '', ...dropped });
    return Object.defineProperty(sent, 'id', { enumerable: false });
  }

  /**
   * Calls `handler` for each queue message, up to `concurrency` at a time. If the handler throws, the message is
   * redelivered after the next interval of its backoff schedule. Resolves once the database is closed or `signal`
   * aborts, and the running handlers have finished.
   */
  // oxlint-disable-next-line typescript/no-explicit-any -- as in Deno: the handler declares the type
  async listenQueue<T = any>(
    handler: KvQueueHandler<T>,
    options: KvListenOptions = {},
  ): Promise<void> {
    if (this.#calls.isClosed) throw new Error('Queue already closed');
    // Every message of the queue would fail, and become a dead letter.
    if (typeof handler !== 'function') throw badArgument('The handler must be a function', handler);
    checkArguments('kv.listenQueue', arguments, this.#scope);
    const calls = this.#calls;
    const end = calls.link(options.signal);
    try {
      const params = { handler, options, signal: end.signal };
      const listening = handleMessages(calls, params, (...delivery) =>
        this.#acknowledging(calls, ...delivery),
      );
      await calls.holdProcess(calls.trackConsumer(listening));
      calls.checkUser();
    } finally {
      end.abort();
    }
  }

  /** Returns a queue, by default the unnamed one, to receive, inspect or delete its messages. */
  // oxlint-disable-next-line typescript/no-explicit-any -- as in `listenQueue`
  queue<T = any>(options: string | KvListenOptions = {}): KvQueue<T> {
    this.#calls.checkOpen();
    const given = typeof options === 'string' ? { topic: options } : options;
    const calls = this.#calls;
    const queue = new KvQueue<T>(given, {
      calls,
      begin: (...delivery) => this.#acknowledging(calls, ...delivery),
    });
    const args = [given, ...Array.from<unknown>(arguments).slice(1)];
    checkArguments('kv.queue', args, this.#scope);
    return queue;
  }

  /**
   * Makes the cluster enqueue `value` once for each tick of a cron expression, such as `30 6 * * MON-FRI`. It replaces
   * the schedule of that name and loses no tick, so every instance of a program may call it when it starts.
   */
  async schedule(
    name: string,
    cron: string | KvCronSchedule,
    value: unknown,
    options: KvScheduleOptions & KvCallOptions = {},
  ): Promise<{ readonly nextTick: Date }> {
    checkArguments('kv.schedule', arguments, this.#scope);
    const { payload } = planEnqueue(this.#codec, value, options);
    return await setSchedule(this.#calls, { name, cron, payload }, options);
  }

  /** Deletes a schedule, but not its messages. Returns false if there was none, or if a retry found it deleted. */
  async unschedule(name: string, options: KvCallOptions = {}): Promise<boolean> {
    checkArguments('kv.unschedule', arguments, this.#scope);
    return await deleteSchedule(this.#calls, name, options);
  }

  /**
   * Enqueues a schedule's value now, by the same rules as a tick, and does not wait for the run. With `skipIfQueued` or an
   * ordering key, the run overlaps no other. If nothing was enqueued, `ok` is false and `reason` says why.
   */
  async runSchedule(name: string, options: KvCallOptions = {}): Promise<KvRunResult> {
    checkArguments('kv.runSchedule', arguments, this.#scope);
    return await runSchedule(this.#calls, name, options);
  }

  /** Lists the schedules by name, each with its last runs. */
  async schedules(options: KvCallOptions = {}): Promise<KvSchedule[]> {
    checkArguments('kv.schedules', arguments, this.#scope);
    return await listSchedules(this.#calls, options);
  }

  /**
   * Creates an index, which is read under the prefix `[name]`. Resolves when it is ready, and rejects if its build fails.
   * `timeoutMs` applies to each request; `signal` ends the wait, but not the build. An index with the same definition
   * is kept, so every instance of a program may call this when it starts.
   */
  async createIndex(name: string, options: KvIndexOptions & KvCallOptions): Promise<void> {
    checkArguments('kv.createIndex', arguments, this.#scope);
    return await createIndex(this.#calls, name, options);
  }

  /** Lists the indexes by name. */
  async indexes(options: KvCallOptions = {}): Promise<KvIndex[]> {
    checkArguments('kv.indexes', arguments, this.#scope);
    return await listIndexes(this.#calls, options);
  }

  /** Compares an index with its entries. Returns how many entries it checked, and the first differences. */
  async verifyIndex(
    name: string,
    options: KvCallOptions = {},
  ): Promise<{ checked: number; problems: string[] }> {
    checkArguments('kv.verifyIndex', arguments, this.#scope);
    return await withIndexes(this.#calls, [name], options, (all) => all.verify(name));
  }

  /** Drops an index, but not the indexed entries. Returns false if there was none, or if a retry found it dropped. */
  async dropIndex(name: string, options: KvCallOptions = {}): Promise<boolean> {
    checkArguments('kv.dropIndex', arguments, this.#scope);
    return await withIndexes(this.#calls, [name], options, (all) => all.drop(name), true);
  }

  /** Returns a placeholder for the last part of a key passed to `set`. The commit replaces it with its versionstamp. */
  commitVersionstamp(): symbol {
    checkArguments('kv.commitVersionstamp', arguments, this.#scope);
    return commitVersionstampPart;
  }

  /**
   * Returns a versionstamp at or after every commit that this `Kv` has made or seen. Another process that reads with it
   * as `atLeastVersionstamp` sees them too.
   */
  seenVersionstamp(): string {
    checkArguments('kv.seenVersionstamp', arguments, this.#scope);
    return formatVersionstamp(this.#calls.client.seenVersionstamp);
  }

  /**
   * For tests: moves the time of a `:memory:` database forward, but not `Date`. When it resolves, entries have expired,
   * and listeners have handled the messages, retries and ticks that fell due. With 0, it only waits for what is due.
   *
   * @throws TypeError for any other database.
   */
  async advanceTime(ms: number): Promise<void> {
    checkArguments('kv.advanceTime', arguments, this.#scope);
    checkCount('The milliseconds of advanceTime', ms);
    const { time } = this.#calls;
    if (time === undefined)
      throw new TypeError("advanceTime needs a database from openKv(':memory:') of 'kvorum'");
    await this.#calls.run(() => time.advance(ms, this.#calls.timeoutOf({})), undefined);
  }

  /**
   * For tests: opens a `:memory:` database again, with only the rights of a user. `user` may also be a signed token, whose
   * signature is not checked. The new handle closes with this one.
   *
   * @throws TypeError for any other database.
   */
  async asUser(user: KvUser | string): Promise<Kv> {
    checkArguments('kv.asUser', arguments, this.#scope);
    this.#calls.checkOpen();
    const openAsUser = this.#openAsUser;
    if (openAsUser === undefined)
      throw new TypeError("asUser needs a database from openKv(':memory:') of 'kvorum'");
    return await openAsUser(user);
  }

  /**
   * Closes the database: pending calls reject and watches end. Throws `BadResource` if it is already closed.
   *
   * After `await kv.close()`, the connections and the files of an embedded database are closed. The declared type is `void`,
   * as in Deno, so that a caller need not wait. `await using` waits too, and is typed so.
   */
  close(): void {
    checkArguments('kv.close', arguments, this.#scope);
    this.#calls.checkOpen();
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
    return this.#calls.closeForCaller() as unknown as void;
  }

  /** Closes the database at the end of a `using` block. */
  [Symbol.dispose](): void {
    if (!this.#calls.isClosed) this.close();
  }

  /** Closes the database, and waits until the connections are closed and an embedded node has stopped. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#calls.close();
  }

  /** Runs `work` after the earlier calls on `keys`, and before the later ones. Its calls on them must pass `options`. @internal */
  async [holdsKeys]<T>(
    keys: readonly KvKey[],
    limits: KvCallOptions,
    work: (options: KvCallOptions) => Promise<T>,
  ): Promise<T> {
    return await this.#calls.holdKeys(keys.map(encodeReadKey), limits, work);
  }

  /** @internal */
  [readsTime](): number {
    return this.#calls.clock.wall();
  }

  /** Implements `BeginCommit`. */
  #acknowledging(calls: Calls, ...[delivery, on]: Parameters<BeginCommit>): AtomicOperation {
    const commit: Commit = async (plan, options) => {
      let isSettled = false;
      on.begun();
      try {
        const result = await this.#commit(plan, options, calls);
        isSettled = result.ok || result.isMessageOver === true;
        return result;
      } finally {
        on.ended(isSettled);
      }
    };
    const operation = new AtomicOperation(this.#codec, commit, [delivery], this.#scope);
    this.#deliveries.set(operation, [delivery, on]);
    return operation;
  }

  async #commit(
    plan: CommitPlan,
    options: KvCommitOptions,
    calls = this.#calls,
  ): Promise<KvCommitResult | KvCommitError> {
    // This throws unless `calls` are the present user's, which `#send` uses.
    calls.checkOpen();
    const { length } = plan.enqueues;
    const result = await this.#send(encodeCommit(plan), options);
    if (!result.ok || length === 0) return result;
    const value = Array.from(
      { length },
      (_, position) => result.versionstamp + position.toString(16).padStart(4, '0'),
    );
    return Object.defineProperty(result, 'messageIds', { value });
  }

  #commitOne(mutation: PlannedMutation, options: KvCallOptions | undefined): ReturnType<Commit> {
    return this.#commit({ ...emptyPlan, mutations: [mutation] }, options ?? {});
  }

  /** Commits one mutation, batched with others unless it has limits of its own. Throws synchronously for invalid input. */
  #mutate(planned: PlannedMutation, options: KvCallOptions | undefined): Promise<KvCommitResult> {
    this.#calls.checkOpen();
    const mutation = encodeOnlyMutation(planned);
    const isLimited =
      options && (options.timeoutMs !== undefined || options.signal || isPlaced(options));
    const batched = isLimited
      ? undefined
      : this.#calls.sender.writes?.add(mutation, options !== undefined);
    if (batched !== undefined) {
      const { versionstamps, position } = batched;
      const suspects = this.#calls.callbacks.suspects();
      if (suspects) this.#calls.callbacks.onWrite(suspects, [mutation], versionstamps);
      const result = versionstamps.then((all): KvCommitResult => {
        const versionstamp = all[position] ?? '';
        if (typeof versionstamp !== 'string') throw versionstamp;
        return { ok: true, versionstamp };
      });
      return this.#calls.awaitHooks([mutation], result);
    }
    return this.#send({ checks: [], mutations: [mutation] }, options ?? {}).then(committed);
  }

  async #send(
    write: AtomicWrite,
    options: KvCommitOptions,
  ): Promise<KvCommitResult | KvCommitError> {
    const { returnValues = false } = options;
    const { callbacks } = this.#calls;
    const outcome = this.#calls.commit(
      returnValues ? { returnsValues: true, ...write } : write,
      options,
    );
    callbacks.onWrite(callbacks.suspects(), write.mutations, outcome);
    return toCommitResult(this.#codec, await outcome, returnValues);
  }
}
