import { formatVersionstamp } from '../../api/model/index.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import { planDeleteRange, planIncrement, planMutation, planSet } from '../atomic-operation.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import type { Calls } from '../internal/calls.ts';
import {
  checkMutationCount,
  emptyPlan,
  encodeCommit,
  encodeOnlyMutation,
} from '../internal/commit.ts';
import type { PlannedMutation } from '../internal/commit.ts';
import { encodeEnqueue, planEnqueue, undeliveredParts } from '../internal/enqueue.ts';
import { toEntriesMaybe, toEntry, toEntryMaybe, toKeyEntry } from '../internal/entries.ts';
import { planExpiry } from '../internal/expiry.ts';
import { badArgument, checkKeys, encodeReadKey } from '../internal/keys.ts';
import { checkArguments } from '../internal/signatures.ts';
import { KvU64 } from '../kv-u64.ts';
import { copySelector, KvListIterator, rangeOf } from '../list-iterator.ts';
import type { KvMessage } from '../queue-listener.ts';
import type {
  AtomicCheck,
  KvBounds,
  KvCounterValue,
  KvEnqueueOptions,
  KvEntriesMaybe,
  KvEntry,
  KvEntryMaybe,
  KvDetailedEntry,
  KvExpiry,
  KvKey,
  KvKeyEntry,
  KvKeys,
  KvListSelector,
  KvMutation,
  KvSetOptions,
  KvTransactionListOptions,
  KvTransactionReadOptions,
} from '../types.ts';
import type { Attempt, Delivery } from './attempt.ts';
import { pendingVersionstamp } from './own-writes.ts';
import { passes } from './read-set.ts';

const pendingText = /* @__PURE__ */ formatVersionstamp(pendingVersionstamp);

/**
 * The argument of the callback of `Kv.transaction`. Its reads are strong, and see its earlier writes. Its writes are
 * those of `AtomicOperation`: they copy their arguments, and take effect together after the callback has returned.
 */
export class KvTransaction {
  readonly #calls: Calls;
  readonly #attempt: Attempt;
  /** The delivery that each operation from `KvMessage.atomic` acknowledges. */
  readonly #deliveries: WeakMap<object, Delivery>;

  /** Use `Kv.transaction` to create one. @internal */
  constructor(calls: Calls, attempt: Attempt, deliveries: WeakMap<object, Delivery>) {
    this.#calls = calls;
    this.#attempt = attempt;
    this.#deliveries = deliveries;
  }

  /**
   * The versionstamp of the commit, once `Kv.transaction` has resolved. It is `null` until then, and if the transaction
   * wrote nothing.
   */
  get versionstamp(): string | null {
    const { versionstamp } = this.#attempt;
    return versionstamp ? formatVersionstamp(versionstamp) : null;
  }

  /** Catches `const { value } = await tx.increment(key)`. @internal */
  get value(): undefined {
    if (this.#attempt.callback.countReads === undefined) return undefined;
    throw new TypeError('the writes of a transaction have no result; read the key with tx.get');
  }

  /** Reads one entry. An entry that this transaction has set has the versionstamp `ffffffffffffffffffff` until the commit. */
  get<T = unknown>(key: KvKey, options?: KvTransactionReadOptions): Promise<KvDetailedEntry<T>> {
    return this.#read('tx.get', arguments, async () => {
      const note = this.#noteOwn();
      const [entry] = await this.#attempt.get([encodeReadKey(key)], options);
      return note(toEntryMaybe<T>(this.#calls.codec, entry, key));
    });
  }

  /** Reads one entry per key, in the order of `keys`. */
  getMany<T extends readonly unknown[]>(
    keys: KvKeys<T>,
    options?: KvTransactionReadOptions,
  ): Promise<KvEntriesMaybe<T>> {
    return this.#read('tx.getMany', arguments, async () => {
      checkKeys(keys);
      const requested: readonly KvKey[] = [...keys];
      const note = this.#noteOwn();
      const entries = await this.#attempt.get(requested.map(encodeReadKey), options);
      const decoded = toEntriesMaybe<T>(this.#calls.codec, entries, requested);
      for (const entry of decoded) note(entry);
      return decoded;
    });
  }

  /**
   * Iterates over a range, with the writes made before the iteration began. The transaction depends on the range up to
   * the last entry taken, or on the whole range if the iteration reaches its end.
   */
  list<T = unknown>(
    selector: KvListSelector,
    options: KvTransactionListOptions = {},
  ): KvListIterator<KvEntry<T>> {
    this.#begin('tx.list', arguments);
    const note = this.#noteOwn();
    return this.#list(selector, options, false, (entry) =>
      note(toEntry<T>(this.#calls.codec, entry)),
    );
  }

  /** Like `list`, but does not fetch the values. */
  listKeys(
    selector: KvListSelector,
    options: KvTransactionListOptions = {},
  ): KvListIterator<KvKeyEntry> {
    this.#begin('tx.listKeys', arguments);
    const note = this.#noteOwn();
    return this.#list(selector, options, true, (entry) => note(toKeyEntry(entry)));
  }

  /** Counts the entries that `listKeys` returns, and stops at `limit`. The transaction depends only on the result. */
  count(selector: KvListSelector, options?: { limit?: number | undefined }): Promise<number> {
    return this.#read('tx.count', arguments, async () => {
      const limit = options?.limit ?? Number.MAX_SAFE_INTEGER;
      const keys = this.#list(selector, { limit }, true, (entry) => entry);
      const counted = await this.#attempt.count(rangeOf(selector), limit, copySelector(selector));
      if (counted !== undefined) return counted;
      let count = 0;
      while ((await keys.next()).done !== true) count += 1;
      return count;
    });
  }

  /** Requires versionstamps from before the transaction. If one differs, the transaction fails with `CHECK_FAILED`. */
  check(...checks: AtomicCheck[]): this {
    this.#attempt.checkActive();
    const { conditions, mutations } = this.#attempt;
    for (const check of encodeCommit({ ...emptyPlan, checks }).checks) {
      const isOwnWrite =
        passes(check, pendingVersionstamp) &&
        mutations.some(({ key }) => compareBytes(key, check.key) === 0);
      if (!isOwnWrite) conditions.push(check);
    }
    return this;
  }

  /** Adds mutations given as objects. */
  mutate(...mutations: KvMutation[]): this {
    this.#attempt.checkActive();
    for (const mutation of mutations) this.#add(planMutation(this.#calls.codec, mutation));
    return this;
  }

  /** Sets `key` to `value`, replacing any existing entry. */
  set(key: KvKey, value: unknown, options?: KvSetOptions): this {
    this.#begin('tx.set', arguments);
    return this.#add(planSet(this.#calls.codec, key, value, options));
  }

  /** Deletes `key` if it exists. */
  delete(key: KvKey): this {
    this.#begin('tx.delete', arguments);
    return this.#add({ type: 'delete', key });
  }

  /** Deletes all entries that `list` would return for `selector`. */
  deleteRange(selector: KvListSelector): this {
    this.#begin('tx.deleteRange', arguments);
    return this.#add(planDeleteRange(selector));
  }

  /**
   * Adds `delta` to a counter without reading it, so concurrent increments cause no conflict. For the result, read the
   * key afterwards; other writes of the key then conflict. If the result would be out of bounds, the transaction
   * fails with `CHECK_FAILED`.
   */
  increment(key: KvKey, delta?: KvCounterValue, options?: KvSetOptions & KvBounds): this {
    this.#begin('tx.increment', arguments);
    return this.#add(planIncrement(this.#calls.codec, key, delta, options));
  }

  /** Adds `n` to the `KvU64` at `key`, like `AtomicOperation.sum`. */
  sum(key: KvKey, n: bigint): this {
    this.#begin('tx.sum', arguments);
    return this.mutate({ type: 'sum', key, value: new KvU64(n) });
  }

  /** Sets the `KvU64` at `key` to the smaller of its value and `n`, like `AtomicOperation.min`. */
  min(key: KvKey, n: bigint): this {
    this.#begin('tx.min', arguments);
    return this.mutate({ type: 'min', key, value: new KvU64(n) });
  }

  /** Sets the `KvU64` at `key` to the larger of its value and `n`, like `AtomicOperation.max`. */
  max(key: KvKey, n: bigint): this {
    this.#begin('tx.max', arguments);
    return this.mutate({ type: 'max', key, value: new KvU64(n) });
  }

  /** Changes or clears the expiry of `key`. If the key is absent, the transaction fails with `CHECK_FAILED`. */
  setExpiry(key: KvKey, expiry: KvExpiry): this {
    this.#begin('tx.setExpiry', arguments);
    return this.#add({ type: 'setExpiry', key, expiry: planExpiry(expiry) });
  }

  /** Enqueues a message if the transaction commits. */
  enqueue(value: unknown, options?: KvEnqueueOptions): this {
    this.#begin('tx.enqueue', arguments);
    const planned = planEnqueue(this.#calls.codec, value, options);
    this.#checkRoom();
    this.#attempt.enqueues.push(encodeEnqueue(planned, undeliveredParts(planned)));
    return this;
  }

  /**
   * Acknowledges a queue message in the commit, so that the writes take effect once however often the message is
   * delivered. If it was already settled or redelivered, the transaction fails with `CHECK_FAILED`.
   */
  accept(message: KvMessage): this {
    this.#begin('tx.accept', arguments);
    this.#checkWritable();
    const operation = (message as Partial<KvMessage> | undefined)?.atomic?.();
    const delivery = operation && this.#deliveries.get(operation);
    if (!delivery) throw badArgument('The message must come from a queue of this Kv', message);
    this.#attempt.deliveries.set(message, delivery);
    return this;
  }

  #begin(method: Method, args: ArrayLike<unknown>): void {
    checkArguments(method, args, this.#calls.scope);
    this.#attempt.checkActive();
  }

  #read<T>(method: Method, args: ArrayLike<unknown>, read: () => Promise<T>): Promise<T> {
    try {
      this.#begin(method, args);
    } catch (error) {
      return Promise.reject(error);
    }
    return this.#attempt.track(this.#calls.callbacks.outside(read));
  }

  #list<Item>(
    selector: KvListSelector,
    options: KvTransactionListOptions,
    keysOnly: boolean,
    toItem: (entry: ClientEntry) => Item,
  ): KvListIterator<Item> {
    return new KvListIterator(this.#calls, selector, options, {
      keysOnly,
      toItem,
      scan: (...args) => this.#attempt.scan(...args),
    });
  }

  /** Returns a function that remembers an entry of a read that begins now, if the entry shows an own write. */
  #noteOwn(): <Entry extends Pick<KvEntryMaybe<unknown>, 'key' | 'versionstamp'>>(
    entry: Entry,
  ) => Entry {
    const { mutations, ownEntries } = this.#attempt;
    const { length } = mutations;
    return (entry) => {
      if (entry.versionstamp === pendingText) ownEntries.push([entry, length]);
      return entry;
    };
  }

  #add(planned: PlannedMutation): this {
    this.#checkRoom();
    this.#attempt.mutations.push(encodeOnlyMutation(planned));
    return this;
  }

  #checkWritable(): void {
    if (this.#attempt.isReadOnly)
      throw new TypeError('A transaction with readOnly: true cannot write');
  }

  #checkRoom(): void {
    this.#checkWritable();
    checkMutationCount(this.#attempt.mutations.length + this.#attempt.enqueues.length + 1);
  }
}

type Method = Parameters<typeof checkArguments>[0];
