/** One run of a transaction's callback: it performs and records the reads, and collects the writes. */
import { checksMax } from '../../api/limits.ts';
import { encodeKey } from '../../api/model/index.ts';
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
import type { Calls, RangeRead } from '../internal/calls.ts';
import { decodeStoredKey, encodeReadKey } from '../internal/keys.ts';
import type { BeginCommit, KvMessage } from '../queue-listener.ts';
import type {
  KvCallOptions,
  KvKey,
  KvReadOptions,
  KvTransactionListOptions,
  KvTransactionReadOptions,
} from '../types.ts';
import { spanOfKey, spanOfName, touches, type Span } from '../internal/spans.ts';
import { CallbackRun } from './callbacks.ts';
import type { Subject } from './failures.ts';
import { mayChangeIndex, OwnWrites, unreadable } from './own-writes.ts';
import { ReadSet, spanOfCheck } from './read-set.ts';

export type Delivery = Parameters<BeginCommit>;

const grownBatchMax = 1000;

type Details = KvTransactionReadOptions | undefined;

export class Attempt {
  readonly reads = new ReadSet();
  /** The program's own checks. */
  readonly conditions: ClientCheck[] = [];
  readonly mutations: Mutation[] = [];
  readonly enqueues: EnqueueRequest[] = [];
  readonly deliveries = new Map<KvMessage, Delivery>();
  /** The first read that failed. The callback may have caught the error, and acted on what no check covers. */
  readFailure: KvorumCallError | undefined;
  /** The callback left work running that used the transaction after the end, so the writes are incomplete. */
  lateUse: TypeError | undefined;
  readonly callback = new CallbackRun();
  /** Set once the commit is applied. */
  versionstamp: string | undefined;
  /** The entries that showed the attempt's own writes, each with the number of mutations until then. */
  readonly ownEntries: (readonly [{ readonly key: KvKey }, number])[] = [];
  readonly #selectors = new Map<ClientRangeCheck, Subject>();
  readonly #calls: Calls;
  readonly #limits: KvCallOptions | undefined;
  readonly #listedBefore: number;
  readonly #pending = new Set<Promise<unknown>>();
  #isOver = false;
  #indexes: Promise<readonly IndexInfo[]> | undefined;

  /** `listedBefore` is the length of the longest list of the previous attempt. */
  constructor(calls: Calls, limits: KvCallOptions | undefined, listedBefore: number) {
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
  onCommitted(versionstamp: string): void {
    this.versionstamp = versionstamp;
    for (const [entry, mutationCount] of this.ownEntries) {
      const span = spanOfKey(encodeReadKey(entry.key));
      if (!this.mutations.some((mutation, at) => at >= mutationCount && touches(mutation, span)))
        Reflect.set(entry, 'versionstamp', versionstamp);
    }
  }

  subjectOf({ key, range }: ClientCheck): Subject {
    return (range && this.#selectors.get(range)) ?? { key: decodeStoredKey(key) };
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
        own: new OwnWrites(await this.#writesIn(spanOfKey(key)), this.#calls.codec),
      })),
    );
    const needed = wanted.filter(({ key, own }) => !own.replaces(key)).map(({ key }) => key);
    const entries = await this.#getStored(needed, details);
    const stored = new Map(needed.map((key, position) => [key, entries[position]]));
    const nowMs = this.#calls.clock.wall();
    return wanted.map(({ key, own }) => own.read(key, stored.get(key), nowMs, details?.withExpiry));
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
    const isPlain = keys.length === 1 && !details && !this.#limits;
    const entries = isPlain
      ? [await this.#calls.getOne(first)]
      : await this.#calls.get(keys, this.#optionsOf(details));
    // A larger read may have been split.
    this.reads.snapshots += Math.ceil(keys.length / checksMax);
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
    const mutations = await this.#writesIn(range);
    if (mutations.some(({ kind }) => kind === 'setVersionstampedKey')) {
      throw unreadable('list a range in which it has set a key with commitVersionstamp()');
    }
    const own = new OwnWrites(mutations, this.#calls.codec, range.keysOnly);
    const order: typeof compareBytes = reverse ? (a, b) => compareBytes(b, a) : compareBytes;
    const written = own.keys.toSorted(order);
    const check: ClientRangeCheck = { start, end, reverse, lastKey: undefined, entries: [] };
    this.#selectors.set(check, selector);
    const nowMs = this.#calls.clock.wall();
    const take = (key: Uint8Array, stored?: ClientEntry): ClientEntry[] => {
      this.reads.extend(check, key, stored);
      const entry = own.read(key, stored, nowMs, details.withExpiry);
      return entry ? [entry] : [];
    };
    for await (const stored of this.#listStored(range, details)) {
      for (let key = written[0]; key && order(key, stored.key) <= 0; key = written[0]) {
        written.shift();
        if (order(key, stored.key) < 0) yield* take(key);
      }
      yield* take(stored.key, stored);
    }
    for (const key of written) yield* take(key);
    this.reads.extend(check);
  }

  async *#listStored(
    range: RangeRead,
    details: KvTransactionListOptions,
  ): AsyncGenerator<ClientEntry, undefined> {
    const options = this.#optionsOf(details);
    for (let rest = range; compareBytes(rest.start, rest.end) < 0;) {
      const { entries: batch } = await this.#calls.readEntries(rest, options);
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

  /** Returns the mutations so far that a read of `span` must show. Throws for an index that they may change. */
  async #writesIn(span: Span): Promise<readonly Mutation[]> {
    const mutations = [...this.mutations];
    const name = spanOfName(span);
    // A commit cannot write under the name of an index, so a written name needs no request.
    const mayBeIndex =
      name !== undefined &&
      mutations.length > 0 &&
      !mutations.some((mutation) => mutation.kind !== 'deleteRange' && touches(mutation, name));
    const index = mayBeIndex ? await this.#findIndex(name.start) : undefined;
    if (index === undefined) return mutations.filter((mutation) => touches(mutation, span));
    if (!mutations.some((mutation) => mayChangeIndex(mutation, index))) return [];
    throw unreadable(`read the index "${index.name}" after a write under the indexed prefix`);
  }

  async #findIndex(key: Uint8Array): Promise<IndexInfo | undefined> {
    const limits = this.#limits ?? {};
    this.#indexes ??= withIndexes(this.#calls, [], limits, (all) => all.listIfSupported());
    return (await this.#indexes).find(({ name }) => compareBytes(encodeKey([name]), key) === 0);
  }

  /** Takes only these two options from the program, so that every read is strong. */
  #optionsOf(details: Details): KvReadOptions {
    const { withExpiry = false, withPrimaryKey = false } = details ?? {};
    return { withExpiry, withPrimaryKey, ...this.#limits };
  }
}
