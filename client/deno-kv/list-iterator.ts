import { inheritFromDeno } from '../internal/deno-runtime.ts';
import type { KvListIterator as ClientIterator } from '../list-iterator.ts';
import type { KvEntry } from './types.ts';

/** `Deno.KvListIterator`. */
export class KvListIterator<T> implements AsyncIterableIterator<KvEntry<T>> {
  static {
    inheritFromDeno(this, 'KvListIterator');
  }

  readonly #entries: ClientIterator<KvEntry<T>>;

  /** @internal */
  constructor(entries: ClientIterator<KvEntry<T>>) {
    this.#entries = entries;
  }

  get cursor(): string {
    return this.#entries.cursor;
  }

  next(): Promise<IteratorResult<KvEntry<T>, undefined>> {
    return this.#entries.next();
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<KvEntry<T>> {
    return this;
  }
}
