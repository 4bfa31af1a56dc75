/** Deno's API and nothing more, around the client's `Kv`. */
import { SystemClock } from '../../base/system.ts';
import { BadResource } from '../errors.ts';
import { inheritFromDeno } from '../internal/deno-runtime.ts';
import type { Kv as ClientKv } from '../kv.ts';
import { concurrencyMax } from '../queue-fields.ts';
import { graceMsOption } from '../queue-listener.ts';
import type { ListenerOptions } from '../queue-listener.ts';
import type { KvKeys } from '../types.ts';
import { AtomicOperation } from './atomic-operation.ts';
import {
  enqueueOptionsOf,
  listOptionsOf,
  pick,
  selectorOf,
  setOptionsOf,
} from './known-options.ts';
import { KvListIterator } from './list-iterator.ts';
import type {
  EnqueueOptions,
  Entries,
  KvCommitResult,
  KvEntryMaybe,
  KvKey,
  KvListOptions,
  KvListSelector,
  ReadOptions,
  SetOptions,
} from './types.ts';

/** Deno's limit for `getMany` and `watch`. */
const keysMax = 10;
/** How long `close` lets the writes that were started before it finish. */
const closeMsMax = 10_000;
/** Deno runs any number of handlers, and does not wait for them after `close`. A moment's wait saves redeliveries. */
const listenerOptions: ListenerOptions = { concurrency: concurrencyMax, [graceMsOption]: 500 };

/** For the preload in Deno, which gives the program objects of Deno's own classes. */
type StandIns = Record<'atomic' | 'list', <T extends object>(target: T) => T>;

/** `Deno.Kv`. */
export class Kv implements Disposable {
  static {
    inheritFromDeno(this, 'Kv');
  }

  readonly #kv: ClientKv;
  readonly #standIns: StandIns | undefined;
  #isClosed = false;
  #writeCount = 0;
  #onWritten: (() => void) | undefined;

  /** @internal */
  constructor(kv: ClientKv | undefined, standIns?: StandIns) {
    if (kv === undefined)
      throw new TypeError('Deno.Kv can not be constructed: use Deno.openKv instead');
    this.#kv = kv;
    this.#standIns = standIns;
  }

  atomic(): AtomicOperation {
    const operation = new AtomicOperation(this.#kv.atomic(), (start) => this.#write(start));
    return this.#standIns?.atomic(operation) ?? operation;
  }

  commitVersionstamp(): symbol {
    return this.#kv.commitVersionstamp();
  }

  async get<T = unknown>(key: KvKey, options?: ReadOptions): Promise<KvEntryMaybe<T>> {
    return await this.#open().get<T>(key, pick(options, ['consistency']));
  }

  async getMany<T extends readonly unknown[]>(
    keys: KvKeys<T>,
    options?: ReadOptions,
  ): Promise<Entries<T>> {
    const kv = this.#open();
    if (areTooMany(keys)) throw new TypeError(`Too many ranges (max ${keysMax})`);
    return await kv.getMany<T>(keys, pick(options, ['consistency']));
  }

  async set(key: KvKey, value: unknown, options?: SetOptions): Promise<KvCommitResult> {
    return await this.#write(() => this.#kv.set(key, value, setOptionsOf('kv.set', options)));
  }

  async delete(key: KvKey): Promise<void> {
    await this.#write(() => this.#kv.delete(key));
  }

  list<T = unknown>(selector: KvListSelector, options?: KvListOptions): KvListIterator<T> {
    const entries = new KvListIterator(
      this.#kv.list<T>(selectorOf(selector), listOptionsOf(options)),
    );
    return this.#standIns?.list(entries) ?? entries;
  }

  async enqueue(value: unknown, options?: EnqueueOptions): Promise<KvCommitResult> {
    // The copy has no message id.
    return { ...(await this.#write(() => this.#kv.enqueue(value, enqueueOptionsOf(options)))) };
  }

  // oxlint-disable-next-line typescript/no-explicit-any -- as in Deno
  async listenQueue(handler: (value: any) => Promise<void> | void): Promise<void> {
    if (this.#isClosed) throw new Error('Queue already closed');
    await this.#kv.listenQueue((value) => handler(value), listenerOptions);
  }

  /** `raw` changes nothing: a watch never repeats a state. */
  watch<T extends readonly unknown[]>(
    keys: KvKeys<T>,
    _options?: { raw?: boolean },
  ): ReadableStream<Entries<T>> {
    const kv = this.#open();
    if (areTooMany(keys)) throw new TypeError(`Too many keys (max ${keysMax})`);
    return kv.watch<T>(keys);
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

  #open(): ClientKv {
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

function areTooMany(keys: unknown): boolean {
  return Array.isArray(keys) && keys.length > keysMax;
}
