/** The reads of a `Kv`. Each waits for the client's earlier writes of its keys, and for room in the pacer. */
import type { Clock } from '../../base/clock.ts';
import type { CallOrder } from '../order/call-order.ts';
import { isPlaced, unordered, type Placed } from '../order/held-keys.ts';
import type { Ticket } from '../order/ticket.ts';
import { onSkippedIndex } from './markers.ts';
import type { Deadline } from './deadline.ts';
import type { Sender } from './sender.ts';
import { wrongType, versionstampOf } from './keys.ts';
import type { KvReadOptions } from '../types.ts';
import { retry } from '../core/attempt.ts';
import { isTokenRefusal } from '../core/token-use.ts';
import { KvorumCallError } from '../core/errors.ts';
import type { ClientCheck, ClientEntry, ClientView, ListPage } from '../core/codec/kv-codec.ts';
import type { CallOptions } from '../core/router.ts';
import type { KvClient } from '../core/client.ts';
import type { ReadOptions } from '../core/reads.ts';

/** The server's limit. */
const keysPerReadMax = 1000;
/** An interrupted list is not retried with less time left than this. */
const retryMsMin = 1000;

/** A range of encoded keys. */
export type RangeRead = {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
  readonly limit?: number | undefined;
  readonly reverse?: boolean;
  readonly keysOnly: boolean;
  readonly countOnly?: boolean;
  /** An earlier batch of the list has waited for the client's writes. */
  readonly isContinued?: boolean;
};

/** The entries of one snapshot, and its versionstamp. */
type Batch = {
  readonly entries: readonly ClientEntry[];
  readonly versionstamp?: Uint8Array | undefined;
};

/** Marks the options of a read in a transaction's view. */
export const inView = Symbol('inView');
export type ViewedOptions = KvReadOptions & Placed & { readonly [inView]?: ClientView };

/** See the class `Calls`. */
type ReadCalls = {
  readonly client: KvClient;
  readonly clock: Clock;
  readonly order: CallOrder;
  readonly sender: Sender;
  readonly isClosed: boolean;
  checkOpen(): void;
  timeoutOf(options: CallOptions): number;
  deadlineOf(options: CallOptions): Deadline;
  endingTicket<T>(ticket: Ticket, work: () => Promise<T>): Promise<T>;
  run<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T>;
};

export class Reads {
  readonly #calls: ReadCalls;

  constructor(calls: ReadCalls) {
    this.#calls = calls;
  }

  /** Returns one entry per key. Up to 1000 keys with up to 8 MiB of values come from one snapshot. */
  async get(keys: readonly Uint8Array[], options: KvReadOptions): Promise<readonly ClientEntry[]> {
    const keyCount = Math.min(keys.length, keysPerReadMax);
    const place = (ticket: Ticket): void => {
      for (const key of keys) this.#calls.order.lines.addRead(ticket, key);
    };
    return await this.#runRead(options, keyCount, place, async (readOptions, deadline) => {
      const entries: ClientEntry[] = [];
      for (let from = 0; from < keys.length; from += keysPerReadMax) {
        const part = keys.slice(from, from + keysPerReadMax);
        entries.push(...(await this.#getOrSplit(part, readOptions, deadline)));
      }
      this.#calls.sender.pacing?.onEntries(entries);
      return entries;
    });
  }

  /** Like `get` without options, and batched with the other gets of this tick. */
  async getOne(key: Uint8Array): Promise<ClientEntry | undefined> {
    const { gets } = this.#calls.sender;
    if (gets === undefined) return (await this.get([key], {}))[0];
    this.#calls.checkOpen();
    const ticket = this.#calls.order.begin();
    this.#calls.order.lines.addRead(ticket, key);
    try {
      const wholeMs = this.#calls.timeoutOf({});
      let timeoutMs = wholeMs;
      if (ticket.pendingCount > 0) {
        const deadline = this.#calls.deadlineOf({});
        const leftMs = (): Promise<number> => Promise.resolve(deadline.leftMs);
        timeoutMs = await this.#calls.run(
          () => this.#calls.order.run(ticket, deadline, leftMs),
          undefined,
        );
      }
      // A batch has the whole timeout.
      const batched = timeoutMs > wholeMs / 2 ? gets.add(key) : undefined;
      const entry =
        (await batched?.entries)?.[batched?.position ?? 0] ??
        (await this.get([key], { ...unordered, timeoutMs }))[0];
      this.#calls.order.onProgress(ticket);
      return entry;
    } finally {
      this.#calls.order.end(ticket);
    }
  }

  /**
   * Streams a range from one snapshot. If the node fails midway, the read restarts from the beginning, with the total
   * `empty`, which `add` must not modify.
   */
  async read<Total>(
    range: RangeRead,
    options: KvReadOptions & { readonly [onSkippedIndex]?: (problem: string) => void },
    empty: Total,
    add: (total: Total, page: ListPage) => Total,
  ): Promise<Total> {
    const place = (ticket: Ticket): void => this.#calls.order.lines.addRangeRead(ticket, range);
    return await this.#runRead(
      options,
      undefined,
      range.isContinued ? undefined : place,
      async (readOptions, deadline) => {
        let hasPage = false;
        const attempt = async (): Promise<Total> => {
          hasPage = false;
          let total = empty;
          const measure = this.#calls.sender.pacing?.onRange();
          const left = { ...readOptions, timeoutMs: deadline.leftMs };
          for await (const page of this.#calls.client.list({ ...readOptions, ...range }, left)) {
            if (page.warning) {
              if (!options[onSkippedIndex]) throw new TypeError(page.warning);
              options[onSkippedIndex](page.warning);
            }
            hasPage = true;
            measure?.(page.entries);
            total = add(total, page);
          }
          measure?.();
          return total;
        };
        const onFailure = (error: KvorumCallError, backoffMs: number): number => {
          // The token expired midway. The next attempt renews the token.
          if (hasPage && this.#calls.client.tokens && isTokenRefusal(error) && deadline.leftMs > 0)
            return 0;
          const isOver = this.#calls.isClosed || deadline.leftMs - backoffMs < retryMsMin;
          if (isOver || !error.retryable) throw error;
          return backoffMs;
        };
        return await retry(this.#calls.clock, { attempt, onFailure });
      },
    );
  }

  readEntries(range: RangeRead, options: KvReadOptions): Promise<Batch> {
    return this.read<Batch>(range, options, { entries: [] }, (all, page) => ({
      entries: all.entries.concat(page.entries),
      versionstamp: page.readAt.versionstamp,
    }));
  }

  /** Opens a view that has this client's earlier writes, or keeps an open view from ending. */
  async touchView(options: ViewedOptions): Promise<void> {
    const place = (ticket: Ticket): void => this.#calls.order.lines.addRangeRead(ticket);
    await this.#runRead(options, 0, place, (limits) => this.#calls.client.get([], limits));
  }

  /** Stops at the range's limit. */
  count(range: Omit<RangeRead, 'keysOnly'>, options: KvReadOptions): Promise<number> {
    const counted = { ...range, keysOnly: true, countOnly: true };
    return this.read(counted, options, 0, (sum, page) => sum + (page.count ?? page.entries.length));
  }

  /** See `CoreClient.validate`. */
  validate(checks: readonly ClientCheck[], options: KvReadOptions): Promise<readonly number[]> {
    return this.#runRead(options, undefined, undefined, (limits) =>
      this.#calls.client.validate(checks, limits),
    );
  }

  optionsOf(options: ViewedOptions): ReadOptions & { readonly timeoutMs: number } {
    const { consistency, maxStalenessMs, atLeastVersionstamp, monotonic, signal } = options;
    const timeoutMs = this.#calls.timeoutOf(options);
    return {
      consistency: checkConsistency(consistency),
      timeoutMs,
      excludesTransferTime: options.timeoutMs === undefined,
      signal,
      withExpiry: options.withExpiry,
      withPrimaryKey: options.withPrimaryKey,
      view: options[inView],
      ...(typeof monotonic === 'boolean' && { monotonic }),
      maxStalenessMs,
      ...(atLeastVersionstamp !== undefined && {
        atLeastVersionstamp: stampBytes(atLeastVersionstamp),
      }),
    };
  }

  /** Runs a read when its ticket is due, and the pacer has room. */
  #runRead<T>(
    options: KvReadOptions & Placed,
    keyCount: number | undefined,
    place: ((ticket: Ticket) => void) | undefined,
    read: (readOptions: ReadOptions, deadline: Deadline) => Promise<T>,
  ): Promise<T> {
    this.#calls.checkOpen();
    const readOptions = this.optionsOf(options);
    const { consistency = 'strong', signal } = readOptions;
    const deadline = this.#calls.deadlineOf(options);
    const start = (): Promise<T> => read(readOptions, deadline);
    const send = (): Promise<T> =>
      this.#calls.sender.pacing?.read(consistency, keyCount, deadline, start) ?? start();
    if (!place || consistency === 'eventual' || isPlaced(options))
      return this.#calls.run(send, signal);
    const ticket = this.#calls.order.begin();
    place(ticket);
    return this.#calls.endingTicket(ticket, () =>
      this.#calls.run(() => this.#calls.order.run(ticket, deadline, send), signal),
    );
  }

  /** Reads the keys in one request, and splits it in half if the response would be too large. */
  async #getOrSplit(
    keys: readonly Uint8Array[],
    readOptions: ReadOptions,
    deadline: Deadline,
  ): Promise<readonly ClientEntry[]> {
    const left = { ...readOptions, timeoutMs: deadline.leftMs };
    this.#calls.checkOpen();
    try {
      return await this.#calls.client.get(keys, left);
    } catch (error) {
      const isTooLarge = error instanceof KvorumCallError && error.code === 'ANSWER_TOO_LARGE';
      if (!isTooLarge || keys.length < 2) throw error;
    }
    const half = Math.ceil(keys.length / 2);
    return [
      ...(await this.#getOrSplit(keys.slice(0, half), readOptions, deadline)),
      ...(await this.#getOrSplit(keys.slice(half), readOptions, deadline)),
    ];
  }
}

export function stampBytes(text: string): Uint8Array {
  const bytes = versionstampOf(text);
  if (bytes === undefined) throw new TypeError('Invalid versionstamp');
  return bytes;
}

function checkConsistency(consistency: unknown): 'strong' | 'eventual' {
  if (consistency === undefined || consistency === null) return 'strong';
  if (consistency === 'strong' || consistency === 'eventual') return consistency;
  if (typeof consistency === 'string') {
    throw new TypeError(`unknown variant \`${consistency}\`, expected \`strong\` or \`eventual\``);
  }
  throw wrongType('enum', consistency);
}
