import { encodeCursor, resolveSelector } from '../api/model/index.ts';
import { compareBytes, concatBytes } from '../base/byte-arrays.ts';
import { toObject } from '../base/realms.ts';
import type { Calls } from './internal/calls.ts';
import { inheritFromDeno } from './internal/deno-runtime.ts';
import { toListed, toReadVersionstamp } from './internal/entries.ts';
import {
  checkBoundary,
  checkKey,
  describe,
  encodeParts,
  wrongType,
  partsOf,
} from './internal/keys.ts';
import { type RangeRead } from './internal/reads.ts';
import type { KvKey, KvListOptions, KvListSelector } from './types.ts';
import type { ClientEntry } from './core/codec/kv-codec.ts';

const batchSizeDefault = 100;
/** Applies to a batch size derived from `limit`; `batchSizeMax` applies to an explicit one. */
const derivedBatchSizeMax = 500;
const batchSizeMax = 1000;

/** Returns a function that gives the entries of a range one by one, and then undefined. */
type Scan = (
  range: RangeRead,
  options: KvListOptions,
  selector: CopiedSelector,
) => () => Promise<ClientEntry | undefined>;

type Reading<Item> = {
  readonly keysOnly: boolean;
  readonly toItem: (entry: ClientEntry) => Item;
  /** Replaces the batches, for a transaction, which must know how far the program has read. */
  readonly scan?: Scan;
};

/** The result of `Kv.list` and `Kv.listKeys`. It fetches entries in batches, each from its own snapshot. */
export class KvListIterator<Item> implements AsyncIterableIterator<Item, undefined> {
  static {
    inheritFromDeno(this, 'KvListIterator');
  }

  readonly #calls: Calls;
  readonly #selector: CopiedSelector;
  readonly #options: KvListOptions;
  readonly #batchSize: number;
  readonly #keysOnly: boolean;
  readonly #toItem: (entry: ClientEntry) => Item;
  readonly #scan: Scan | undefined;
  #scanNext: ReturnType<Scan> | undefined;
  #batch: readonly ClientEntry[] = [];
  #position = 0;
  #isLastBatch = false;
  #count = 0;
  #cursor: string | undefined;
  #readVersionstamp: string | undefined = undefined;
  /** The last key returned. The cursor is encoded from it on demand, because few programs read the cursor. */
  #lastKey: Uint8Array | undefined = undefined;
  #commonPrefix: Uint8Array = new Uint8Array();

  /** @internal */
  constructor(
    calls: Calls,
    selector: KvListSelector,
    options: KvListOptions,
    { keysOnly, toItem, scan }: Reading<Item>,
  ) {
    const { limit, batchSize, cursor } = options;
    checkPositive('Limit', limit);
    this.#selector = copySelector(selector);
    this.#batchSize = batchSize ?? Math.min(limit ?? batchSizeDefault, derivedBatchSizeMax);
    checkPositive('batchSize', this.#batchSize);
    this.#calls = calls;
    this.#options = { ...options };
    this.#keysOnly = keysOnly;
    this.#toItem = toItem;
    this.#scan = scan;
    this.#cursor = (cursor ?? '') === '' ? undefined : cursor;
  }

  /**
   * Pass this as `cursor` to a list with the same selector to resume after the last entry returned. It is empty once
   * the range is exhausted. Throws before the first iteration.
   */
  get cursor(): string {
    const cursor = this.#findCursor();
    if (cursor === undefined) throw new Error('Cannot get cursor before first iteration');
    return cursor;
  }

  /**
   * The versionstamp of the oldest batch. The entries returned so far reflect every commit up to it, so a change feed
   * that starts there misses nothing. Throws before the first iteration, and in a transaction.
   */
  get readVersionstamp(): string {
    if (this.#readVersionstamp !== undefined) return this.#readVersionstamp;
    const when = this.#scan ? 'in a transaction' : 'before first iteration';
    throw new Error(`Cannot get readVersionstamp ${when}`);
  }

  /** Returns the next entry, and fetches another batch if necessary. */
  async next(): Promise<IteratorResult<Item, undefined>> {
    this.#calls.checkUser();
    if (this.#options.limit !== undefined && this.#count >= this.#options.limit) return done;
    if (this.#scan) this.#scanNext ??= this.#scan(this.#nextRange(), this.#options, this.#selector);
    else if (this.#position === this.#batch.length && !this.#isLastBatch) await this.#readBatch();
    const entry = this.#scanNext ? await this.#scanNext() : this.#batch[this.#position];
    if (entry === undefined) {
      this.#cursor = '';
      this.#lastKey = undefined;
      return done;
    }
    this.#position += 1;
    this.#count += 1;
    this.#lastKey = entry.key;
    return { done: false, value: toListed(entry, this.#toItem) };
  }

  /** Lets you read the entries with `for await`. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  async #readBatch(): Promise<void> {
    const batch = await this.#calls.reads.readEntries(this.#nextRange(), this.#options);
    const readAt = toReadVersionstamp(batch.versionstamp);
    if (readAt <= (this.#readVersionstamp ?? readAt)) this.#readVersionstamp = readAt;
    this.#batch = batch.entries;
    this.#position = 0;
    this.#isLastBatch = this.#batch.length < this.#batchSize;
  }

  #nextRange(): RangeRead {
    const reverse = this.#options.reverse === true;
    const cursor = this.#findCursor() ?? '';
    const range = resolveRange(this.#selector, { cursor, reverse });
    const { start, end } = restOf(range, this.#lastKey, reverse);
    this.#commonPrefix = range.commonPrefix;
    if (this.#batchSize > batchSizeMax) {
      throw new TypeError(`Too many entries (max ${batchSizeMax})`);
    }
    const isContinued = this.#count > 0;
    return { start, end, limit: this.#batchSize, reverse, keysOnly: this.#keysOnly, isContinued };
  }

  #findCursor(): string | undefined {
    const key = this.#lastKey;
    return key === undefined ? this.#cursor : encodeCursor(key, this.#commonPrefix);
  }
}

/** Returns what follows `lastKey`. Its cursor cannot say that: the cursor is empty if the key is the common prefix. */
function restOf(
  range: ResolvedRange,
  lastKey: Uint8Array | undefined,
  reverse: boolean,
): Pick<RangeRead, 'start' | 'end'> {
  const start = lastKey && !reverse ? concatBytes([lastKey, Uint8Array.of(0)]) : range.start;
  const end = lastKey && reverse ? lastKey : range.end;
  if (compareBytes(start, end) <= 0) return { start, end };
  // A cursor may lie past the range, and a node refuses a start that is greater than the end.
  return reverse ? { start, end: start } : { start: end, end };
}

const done = { done: true, value: undefined } as const;

export function checkPositive(name: string, value: unknown): void {
  if (value === undefined) return;
  if (typeof value !== 'number' || !Number.isInteger(value) || value <= 0) {
    throw new Error(`${name} must be a positive integer: received ${describe(value)}`);
  }
}

export type CopiedSelector = {
  readonly prefix?: KvKey;
  readonly start?: KvKey;
  readonly end?: KvKey;
};

/** Returns a defensive copy. Throws `TypeError` unless there is a prefix with at most one bound, or both bounds. */
export function copySelector(selector: KvListSelector): CopiedSelector {
  const { prefix, start, end }: CopiedSelector = selector;
  if (prefix !== undefined && start !== undefined && end !== undefined) {
    throw new TypeError(
      "Selector can not specify both 'start' and 'end' key when specifying 'prefix'",
    );
  }
  if (prefix === undefined && (start === undefined || end === undefined)) {
    throw new TypeError(
      `Selector must specify either 'prefix' or both 'start' and 'end' key; pass an object, such as { prefix: ["users"] }`,
    );
  }
  return mapBounds(selector, (key) => {
    // Deno takes any iterable, even a string. Only Deno's API gets here with one.
    if (!(Symbol.iterator in toObject(key))) checkKey(key);
    return [...key];
  });
}

function mapBounds<T>(
  { prefix, start, end }: CopiedSelector,
  map: (key: KvKey) => T,
): { prefix?: T; start?: T; end?: T } {
  return {
    ...(prefix !== undefined && { prefix: map(prefix) }),
    ...(start !== undefined && { start: map(start) }),
    ...(end !== undefined && { end: map(end) }),
  };
}

type ResolvedRange = {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
  readonly commonPrefix: Uint8Array;
};

/** Throws `TypeError` for an invalid selector. */
export function rangeOf(selector: KvListSelector, cursor = '', reverse = false): ResolvedRange {
  return resolveRange(copySelector(selector), { cursor, reverse });
}

/** Throws `TypeError` if the bounds or the cursor are inconsistent. */
function resolveRange(
  selector: CopiedSelector,
  { cursor, reverse }: { readonly cursor: string; readonly reverse: boolean },
): ResolvedRange {
  if (typeof (cursor as unknown) !== 'string') {
    throw wrongType('string', cursor);
  }
  const range = resolveSelector({
    ...mapBounds(selector, (key) => encodeParts(partsOf(key))),
    reverse,
    cursor,
  });
  if (range.kind === 'invalid') throw new TypeError(range.message);
  checkBoundary(range.start.length);
  checkBoundary(range.end.length);
  return range;
}
