/** One run of a transaction's callback: it performs and records the reads, and collects the writes. */
import { checksMax, countedEntriesMax } from '../../api/limits.ts';
import { encodeKey, formatVersionstamp, hasTarget } from '../../api/model/index.ts';
import type { Mutation } from '../../api/model/index.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import type {
  ClientCheck,
  ClientEntry,
  ClientRangeCheck,
  EnqueueRequest,
} from '../core/codec/kv-codec.ts';
import { KvorumCallError } from '../core/errors.ts';
import type { IndexInfo } from '../core/index-calls.ts';
import { withIndexes } from '../indexes.ts';
import type { Calls } from '../internal/calls.ts';
import { decodeStoredKey, encodeReadKey } from '../internal/keys.ts';
import { type RangeRead } from '../internal/reads.ts';
import type { BeginCommit, KvMessage } from '../queue-listener.ts';
import type {
  KvCallOptions,
  KvKey,
  KvReadOptions,
  KvTransactionListOptions,
  KvTransactionReadOptions,
} from '../types.ts';
import { spanOfCheck, spanOfKey, spanOfName, touches, type Span } from '../internal/spans.ts';
import { CallbackRun } from './callbacks.ts';
import type { Subject } from './failures.ts';
import { mayChangeIndex, OwnIndexWrites } from './own-index-writes.ts';
import { OwnWrites, unreadable, type Overlay } from './own-writes.ts';
import { passes, rangeOfCheck, ReadSet } from './read-set.ts';
import { View } from './view.ts';

export type Delivery = Parameters<BeginCommit>;

const grownBatchMax = 1000;

type Details = KvTransactionReadOptions | undefined;

type Plan = {
  /** Undefined if the program set no limit, so that gets can be batched. */
  readonly limits: KvCallOptions | undefined;
  /** The length of the longest list of the previous attempt. */
  readonly listedBefore: number;
  readonly isReadOnly: boolean;
  readonly wantsView: boolean;
};

export class Attempt {
  readonly isReadOnly: boolean;
  readonly view: View | undefined;
  readonly reads = new ReadSet();
  /** The program's own checks. */
  readonly conditions: ClientCheck[] = [];
  readonly mutations: Mutation[] = [];
  readonly enqueues: EnqueueRequest[] = [];
  readonly deliveries: Map<KvMessage, Delivery> = new Map();
  /** The first read that failed. The callback may have caught the error, and acted on what no check covers. */
  readFailure: KvorumCallError | undefined;
  /** The callback left work running that used the transaction after the end, so the writes are incomplete. */
  lateUse: TypeError | undefined;
  readonly callback = new CallbackRun();
  /** Set once the commit is applied. */
  versionstamp: Uint8Array | undefined;
  /** The entries that showed the attempt's own writes, each with the number of mutations until then. */
  readonly ownEntries: (readonly [{ readonly key: KvKey }, number])[] = [];
  readonly #selectors: (readonly [Span, Subject])[] = [];
  readonly #calls: Calls;
  readonly #limits: KvCallOptions | undefined;
  readonly #listedBefore: number;
  readonly #pending = new Set<Promise<unknown>>();
  #isOver = false;
  #indexes: Promise<readonly IndexInfo[]> | undefined;
  /** The writes to the index that was read last, as of this many mutations. */
  #indexed:
    | { index: IndexInfo; mutationCount: number; writes: Promise<OwnIndexWrites> }
    | undefined;

  constructor(calls: Calls, { limits, listedBefore, isReadOnly, wantsView }: Plan) {
    this.isReadOnly = isReadOnly;
    this.view = wantsView ? new View(calls, limits) : undefined;
    this.#listedBefore = listedBefore;
    this.#calls = calls;
    this.#limits = limits;
  }

  get hasWrites(): boolean {
    return this.mutations.length + this.enqueues.length + this.deliveries.size > 0;
  }

  checkActive(): void {
    if (!this.#isOver) return;
    this.lateUse = new TypeError(
      'The transaction has ended; await everything that uses tx before the callback returns',
    );
    throw this.lateUse;
  }

  /** Refuses further calls. Returns the reads in flight. */
  end(): ReadonlySet<Promise<unknown>> {
    this.#isOver = true;
    this.#calls.callbacks.end(this.callback);
    return this.#pending;
  }

  /** At least the number of checks of the reads that have begun. */
  get readCount(): number {
    return this.#pending.size > 0 ? Infinity : this.reads.checks.length;
  }

  /** Gives the entries that show the committed values their real versionstamp. */
  onCommitted(versionstamp: Uint8Array): void {
    this.versionstamp = versionstamp;
    for (const [entry, mutationCount] of this.ownEntries) {
      const span = spanOfKey(encodeReadKey(entry.key));
      if (!this.mutations.some((mutation, at) => at >= mutationCount && touches(mutation, span)))
        Reflect.set(entry, 'versionstamp', formatVersionstamp(versionstamp));
    }
  }

  subjectOf(check: ClientCheck): Subject {
    const range = rangeOfCheck(check);
    return (
      this.#selectors.find(([span]) => span === range)?.[1] ?? { key: decodeStoredKey(check.key) }
    );
  }

  /** Returns the positions of the checks of keys that fail in the view, or else now. */
  async findFailed(checks: readonly ClientCheck[], isInView: boolean): Promise<readonly number[]> {
    const get = (options: KvReadOptions): Promise<readonly ClientEntry[]> =>
      this.#calls.reads.get(
        checks.map(({ key }) => key),
        options,
      );
    const entries = await (isInView ? this.#read(undefined, get) : get({ ...this.#limits }));
    return checks.flatMap((check, at) => (passes(check, entries[at]?.versionstamp) ? [] : [at]));
  }

  /** Returns true if the mutations may fail the check, also through an index. */
  async isChangedBy(check: ClientCheck, mutations: readonly Mutation[]): Promise<boolean> {
    const span = spanOfCheck(check);
    if (mutations.some((mutation) => touches(mutation, span))) return true;
    const name = mutations.length > 0 ? spanOfName(span) : undefined;
    const index = name && (await this.#findIndex(name.start));
    return index !== undefined && mutations.some((mutation) => mayChangeIndex(mutation, index));
  }

  /** Every read goes through this. A read that the callback does not await causes no unhandled rejection. */
  track<T>(read: Promise<T>): Promise<T> {
    this.#pending.add(read);
    read.then(
      () => this.#pending.delete(read),
      (error: unknown) => {
        this.#pending.delete(read);
        if (error instanceof KvorumCallError) this.readFailure ??= error;
      },
    );
    return read;
  }

  async get(
    keys: readonly Uint8Array[],
    details: Details,
  ): Promise<readonly (ClientEntry | undefined)[]> {
    if (this.mutations.length === 0) return await this.#getStored(keys, details);
    const wanted = await Promise.all(
      keys.map(async (key) => ({
        key,
        own: await this.#overlayOf(spanOfKey(key)),
      })),
    );
    const needed = wanted.filter(({ key, own }) => !own.replaces(key)).map(({ key }) => key);
    const needsPrimaryKeys = wanted.some(({ own }) => own.needsPrimaryKeys);
    const entries = await this.#getStored(
      needed,
      needsPrimaryKeys ? { ...details, withPrimaryKey: true } : details,
    );
    const stored = new Map(needed.map((key, position) => [key, entries[position]]));
    const nowMs = this.#calls.clock.wall();
    return wanted.map(({ key, own }) =>
      only(details, own.read(key, stored.get(key), nowMs, details?.withExpiry)),
    );
  }

  /** Counts on the node, so that only the number is checked. Returns undefined if the caller must list the keys instead. */
  async count(span: Span, limit: number, selector: Subject): Promise<number | undefined> {
    const { start, end } = span;
    if (compareBytes(start, end) >= 0) return 0;
    const mutations = [...this.mutations];
    const index = await this.#indexFor(span, mutations);
    const own = mutations.filter((mutation) =>
      index ? mayChangeIndex(mutation, index) : touches(mutation, span),
    );
    const hasUnknownKeys = own.some((each) => index || !hasTarget(each, 'key'));
    // Each written key needs a check of its own.
    if (hasUnknownKeys || own.length > checksMax) return undefined;
    const writes = new OwnWrites(own, this.#calls.codec, true);
    const { keys } = writes;
    const stored = await this.#getStored(keys, undefined);
    const nowMs = this.#calls.clock.wall();
    const added =
      keys.filter((key, at) => writes.read(key, stored[at], nowMs)).length -
      stored.filter((entry) => entry?.versionstamp).length;
    const wanted = Math.max(1, limit - added);
    const count = await this.#read(undefined, (options) => {
      const max = this.#isChecked ? countedEntriesMax + 1 : 2 ** 32 - 1;
      return this.#calls.reads.count({ start, end, limit: Math.min(wanted, max) }, options);
    });
    this.reads.snapshots += 1;
    const check = { start, end, count, atLeast: count === wanted };
    if (this.#isChecked) {
      this.reads.addCount(check);
      this.#selectors.push([check, selector]);
    }
    return Math.min(limit, count + added);
  }

  /** Returns a function that gives the next entry of a range. The limit of `range` is that of one batch. */
  scan(
    range: RangeRead,
    options: KvTransactionListOptions,
    selector: Subject,
  ): () => Promise<ClientEntry | undefined> {
    // After a conflict, a list aims at a single snapshot, which is quicker and may need no validation.
    const whole = Math.min(2 * this.#listedBefore, options.limit ?? Infinity);
    const limit = options.batchSize ?? Math.max(range.limit ?? 0, whole);
    const entries = this.#merge({ ...range, limit }, options, selector);
    let last: Promise<ClientEntry | undefined> | undefined;
    const step = async (): Promise<ClientEntry | undefined> => (await entries.next()).value;
    return () => {
      this.checkActive();
      // Chained, because a generator that has failed would report the end of the range.
      last = this.#calls.callbacks.outside(() => last?.then(step) ?? step());
      return this.track(last);
    };
  }

  async #getStored(
    keys: readonly Uint8Array[],
    details: Details,
  ): Promise<readonly (ClientEntry | undefined)[]> {
    const [first] = keys;
    if (first === undefined) return [];
    const isPlain = keys.length === 1 && !details && !this.#limits && !this.view;
    const entries = isPlain
      ? [await this.#calls.reads.getOne(first)]
      : await this.#read(details, (options) => this.#calls.reads.get(keys, options));
    // A larger read may have been split.
    this.reads.snapshots += Math.ceil(keys.length / checksMax);
    if (this.#isChecked)
      keys.forEach((key, position) => this.reads.addKey(key, entries[position]?.versionstamp));
    return entries;
  }

  /** Merges the stored entries with the written keys. The check grows only as entries are taken. */
  async *#merge(
    range: RangeRead,
    details: KvTransactionListOptions,
    selector: Subject,
  ): AsyncGenerator<ClientEntry, undefined> {
    const { start, end, reverse = false } = range;
    if (compareBytes(start, end) >= 0) return;
    if (this.mutations.some((each) => hasTarget(each, 'newKey') && touches(each, range)))
      throw unreadable('list a range in which it has set a key with commitVersionstamp()');
    const own = await this.#overlayOf(range, range.keysOnly);
    const order: typeof compareBytes = reverse ? (a, b) => compareBytes(b, a) : compareBytes;
    const written = own.keys.toSorted(order);
    const check: ClientRangeCheck = { start, end, reverse, lastKey: undefined, entries: [] };
    if (this.#isChecked) this.#selectors.push([check, selector]);
    const nowMs = this.#calls.clock.wall();
    const take = (key: Uint8Array, stored?: ClientEntry): ClientEntry[] => {
      if (this.#isChecked) this.reads.extend(check, key, stored);
      const entry = only(details, own.read(key, stored, nowMs, details.withExpiry));
      return entry ? [entry] : [];
    };
    const fetched = own.needsPrimaryKeys ? { ...details, withPrimaryKey: true } : details;
    for await (const stored of this.#listStored(range, fetched)) {
      for (let key = written[0]; key && order(key, stored.key) <= 0; key = written[0]) {
        written.shift();
        if (order(key, stored.key) < 0) yield* take(key);
      }
      yield* take(stored.key, stored);
    }
    for (const key of written) yield* take(key);
    if (this.#isChecked) this.reads.extend(check);
  }

  async *#listStored(
    range: RangeRead,
    details: KvTransactionListOptions,
  ): AsyncGenerator<ClientEntry, undefined> {
    for (let rest = range; compareBytes(rest.start, rest.end) < 0;) {
      const part = rest;
      const { entries: batch } = await this.#read(details, (options) =>
        this.#calls.reads.readEntries(part, options),
      );
      this.reads.snapshots += 1;
      yield* batch;
      const last = batch.at(-1);
      if (last === undefined || batch.length !== rest.limit) return;
      // Batches grow, so that a long list takes few round trips.
      const limit =
        details.batchSize ?? Math.min(4 * batch.length, grownBatchMax, details.limit ?? Infinity);
      rest = range.reverse
        ? { ...range, limit, end: last.key }
        : { ...range, limit, start: spanOfKey(last.key).end };
    }
  }

  /** Returns what the mutations so far make of a read of `span`. */
  async #overlayOf(span: Span, keysOnly = false): Promise<Overlay> {
    const mutations = [...this.mutations];
    const index = await this.#indexFor(span, mutations);
    if (index === undefined || !mutations.some((mutation) => mayChangeIndex(mutation, index))) {
      const own = index ? [] : mutations.filter((mutation) => touches(mutation, span));
      return new OwnWrites(own, this.#calls.codec, keysOnly);
    }
    if (this.#indexed?.index !== index || this.#indexed.mutationCount !== mutations.length) {
      const writes = this.#writesTo(index, mutations);
      this.#indexed = { index, mutationCount: mutations.length, writes };
    }
    return (await this.#indexed.writes).overlayOf(span);
  }

  async #writesTo(index: IndexInfo, all: readonly Mutation[]): Promise<OwnIndexWrites> {
    const mutations = all.filter((mutation) => mayChangeIndex(mutation, index));
    const own = new OwnWrites(mutations, this.#calls.codec);
    const { keys } = own;
    const needed = keys.filter((key) => !own.replaces(key));
    const stored = await this.#getStored(needed, { withExpiry: true });
    const nowMs = this.#calls.clock.wall();
    const entries = keys.flatMap(
      (key) => own.read(key, stored[needed.indexOf(key)], nowMs, true) ?? [],
    );
    return new OwnIndexWrites(index, mutations, entries);
  }

  /** Returns the index in which the span lies. Without mutations that makes no difference, and this does not ask. */
  async #indexFor(span: Span, mutations: readonly Mutation[]): Promise<IndexInfo | undefined> {
    const name = mutations.length > 0 ? spanOfName(span) : undefined;
    // A commit cannot write under the name of an index, so a written name needs no request.
    const mayBeIndex =
      name !== undefined &&
      !mutations.some((mutation) => !hasTarget(mutation, 'range') && touches(mutation, name));
    return mayBeIndex ? await this.#findIndex(name.start) : undefined;
  }

  async #findIndex(key: Uint8Array): Promise<IndexInfo | undefined> {
    const limits = this.#limits ?? {};
    this.#indexes ??= withIndexes(this.#calls, [], limits, (all) => all.list());
    return (await this.#indexes).find(({ name }) => compareBytes(encodeKey([name]), key) === 0);
  }

  /** The reads of an attempt that cannot write need no checks, if they come from one view. */
  get #isChecked(): boolean {
    return !this.isReadOnly || this.view?.isOpen !== true;
  }

  /** Takes only these two options from the program, so that every read is strong. */
  #read<T>(details: Details, read: (options: KvReadOptions) => Promise<T>): Promise<T> {
    const { withExpiry = false, withPrimaryKey = false } = details ?? {};
    const options = { withExpiry, withPrimaryKey, ...this.#limits };
    return this.view ? this.view.read(options, read) : read(options);
  }
}

/** Removes a primary key that only the attempt has asked for. */
function only(details: Details, entry: ClientEntry | undefined): ClientEntry | undefined {
  if (!entry?.primaryKey || details?.withPrimaryKey === true) return entry;
  const { primaryKey: _, ...rest } = entry;
  return rest;
}
