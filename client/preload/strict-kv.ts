/**
 * Deno's API and nothing more. Deno ignores options that it does not know, and libraries pass their own through, so
 * only the options that Deno reads go on to the client.
 */
import { SystemClock } from '../../base/system.ts';
import type { AtomicOperation } from '../atomic-operation.ts';
import { BadResource } from '../errors.ts';
import { denoInspect } from '../internal/deno-runtime.ts';
import type { Inspect } from '../internal/deno-runtime.ts';
import type { Kv } from '../kv.ts';
import { concurrencyMax, graceMsOption } from '../queue-listener.ts';
import type { ListenerOptions } from '../queue-listener.ts';
import type {
  AtomicCheck,
  KvEnqueueOptions,
  KvKey,
  KvListOptions,
  KvListSelector,
  KvMutation,
  KvReadOptions,
  KvSetOptions,
} from '../types.ts';
import type { ToStandIn } from './stand-ins.ts';

/** Deno's limit for `getMany` and `watch`. */
const keysMax = 10;
/** How long `close` lets the writes that were started before it finish. */
const closeMsMax = 10_000;
/** Deno runs any number of handlers, and does not wait for them after `close`. A moment's wait saves redeliveries. */
const listenerOptions: ListenerOptions = { concurrency: concurrencyMax, [graceMsOption]: 500 };
const mutationTypes = new Set(['set', 'delete', 'sum', 'min', 'max']);

type StandIns = { readonly atomic: ToStandIn; readonly list: ToStandIn };
type Write = <T>(start: () => Promise<T>) => Promise<T>;

export class StrictKv {
  readonly #kv: Kv;
  readonly #standIns: StandIns;
  #isClosed = false;
  #writeCount = 0;
  #onWritten: (() => void) | undefined;

  constructor(kv: Kv, standIns: StandIns) {
    this.#kv = kv;
    this.#standIns = standIns;
  }

  atomic(): object {
    const operation = new StrictAtomicOperation(this.#kv.atomic(), (start) => this.#write(start));
    return this.#standIns.atomic(operation);
  }

  commitVersionstamp(): symbol {
    return this.#kv.commitVersionstamp();
  }

  async get(key: KvKey, options?: KvReadOptions): Promise<unknown> {
    return await this.#open().get(key, pick(options, ['consistency']));
  }

  async getMany(keys: readonly KvKey[], options?: KvReadOptions): Promise<unknown> {
    const kv = this.#open();
    if (areTooMany(keys)) throw new TypeError(`Too many ranges (max ${keysMax})`);
    return await kv.getMany(keys, pick(options, ['consistency']));
  }

  async set(key: KvKey, value: unknown, options?: KvSetOptions): Promise<unknown> {
    return await this.#write(() => this.#kv.set(key, value, pick(options, ['expireIn'])));
  }

  async delete(key: KvKey): Promise<void> {
    await this.#write(() => this.#kv.delete(key));
  }

  list(selector: KvListSelector, options?: KvListOptions): object {
    const known = pick(options, ['limit', 'batchSize', 'cursor', 'reverse', 'consistency']);
    return this.#standIns.list(this.#kv.list(selector, known));
  }

  async enqueue(value: unknown, options?: KvEnqueueOptions): Promise<unknown> {
    // The copy has no message id.
    return { ...(await this.#write(() => this.#kv.enqueue(value, enqueueOptionsOf(options)))) };
  }

  async listenQueue(handler: (value: unknown) => Promise<void> | void): Promise<void> {
    if (this.#isClosed) throw new Error('Queue already closed');
    await this.#kv.listenQueue((value) => handler(value), listenerOptions);
  }

  watch(keys: readonly KvKey[]): ReadableStream {
    const kv = this.#open();
    if (areTooMany(keys)) throw new TypeError(`Too many keys (max ${keysMax})`);
    return kv.watch(keys);
  }

  /** Lets writes finish first: in Deno, `kv.set(…); kv.close()` often succeeds, and programs rely on it. */
  close(): void {
    const kv = this.#open();
    this.#isClosed = true;
    const close = (): void => kv[Symbol.dispose]();
    if (this.#writeCount === 0) return close();
    this.#onWritten = close;
    new SystemClock({ isBackground: true }).after(closeMsMax, close);
  }

  [Symbol.dispose](): void {
    if (!this.#isClosed) this.close();
  }

  #open(): Kv {
    if (this.#isClosed) throw new BadResource();
    return this.#kv;
  }

  async #write<T>(start: () => Promise<T>): Promise<T> {
    this.#open();
    this.#writeCount += 1;
    try {
      return await start();
    } finally {
      this.#writeCount -= 1;
      if (this.#writeCount === 0) this.#onWritten?.();
    }
  }
}

class StrictAtomicOperation {
  readonly #operation: AtomicOperation;
  readonly #write: Write;

  constructor(operation: AtomicOperation, write: Write) {
    this.#operation = operation;
    this.#write = write;
  }

  check(...checks: AtomicCheck[]): this {
    this.#operation.check(...checks);
    return this;
  }

  mutate(...mutations: KvMutation[]): this {
    for (const mutation of mutations) {
      if (!mutationTypes.has(mutation.type)) throw new TypeError('Invalid mutation type');
      this.#operation.mutate(mutation);
    }
    return this;
  }

  sum(key: KvKey, n: bigint): this {
    this.#operation.sum(key, n);
    return this;
  }

  min(key: KvKey, n: bigint): this {
    this.#operation.min(key, n);
    return this;
  }

  max(key: KvKey, n: bigint): this {
    this.#operation.max(key, n);
    return this;
  }

  set(key: KvKey, value: unknown, options?: KvSetOptions): this {
    this.#operation.set(key, value, pick(options, ['expireIn']));
    return this;
  }

  delete(key: KvKey): this {
    this.#operation.delete(key);
    return this;
  }

  enqueue(value: unknown, options?: KvEnqueueOptions): this {
    this.#operation.enqueue(value, enqueueOptionsOf(options));
    return this;
  }

  async commit(): Promise<unknown> {
    const result = await this.#write(() => this.#operation.commit());
    return { ...result };
  }

  [denoInspect](inspect: Inspect, options: object): string {
    return this.#operation[denoInspect](inspect, options);
  }
}

function areTooMany(keys: unknown): boolean {
  return Array.isArray(keys) && keys.length > keysMax;
}

function enqueueOptionsOf(options: KvEnqueueOptions | undefined): KvEnqueueOptions | undefined {
  return pick(options, ['delay', 'keysIfUndelivered', 'backoffSchedule']);
}

/** Returns undefined if none of the options is set, which lets the client batch the call. */
function pick<T>(options: T | undefined, names: readonly (keyof T)[]): Partial<T> | undefined {
  let picked: Partial<T> | undefined;
  for (const name of names) {
    const value = options?.[name];
    if (value === undefined) continue;
    const known: Partial<T> = picked ?? {};
    known[name] = value;
    picked = known;
  }
  return picked;
}
