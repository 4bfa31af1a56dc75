/** The external stores of the hooks. A store opens its stream only when React subscribes, so a render has no effects. */
import { livePageEntriesMax } from '../../api/limits.ts';
import { microtask } from '../../base/real-time.ts';
import { isError } from '../../base/realms.ts';
import type { Kv } from '../kv.ts';
import type { LiveEntry, LiveList, LiveListOptions, LiveState } from './types.ts';
import type { KvEntry, KvKey, KvListSelector } from '../types.ts';

export type Store<State> = {
  readonly subscribe: (onChange: () => void) => () => void;
  readonly current: () => State;
  /** The state before any data. */
  readonly first: State;
};

/** A page has one more entry, which tells whether there are more. */
const shownMax = livePageEntriesMax - 1;

export function entryStore<T>(
  kv: Pick<Kv, 'watch'> | null | undefined,
  key: KvKey | null | undefined,
): Store<LiveEntry<T>> {
  return new StreamStore<Omit<LiveEntry<T>, keyof LiveState>>(
    { value: undefined, versionstamp: undefined },
    kv &&
      key &&
      async function* (signal) {
        for await (const [{ value, versionstamp }] of kv.watch<[T]>([key], { signal }))
          yield { value, versionstamp };
      },
  );
}

/** "Load more" lengthens the one list: between two separate pages, an insert would lose an entry. */
export function listStore<T>(
  kv: Pick<Kv, 'watchList'> | null | undefined,
  selector: KvListSelector | null | undefined,
  options: LiveListOptions,
): Store<LiveList<T>> {
  type Data = Omit<LiveList<T>, keyof LiveState>;
  const step = options.limit ?? Infinity;
  // The client refuses an invalid limit.
  const isPaged = Number.isInteger(step) && step > 0 && step <= livePageEntriesMax;
  let [shown, most] = isPaged ? [Math.min(step, shownMax), shownMax] : [Infinity, Infinity];
  let known = new Map<string, KvEntry<T>>();
  const loadMore = (): void => {
    if (store.current().isLoading || store.current().loadMore === undefined) return;
    shown = Math.min(shown + step, most);
    store.restart();
  };
  const toData = (page: readonly KvEntry<T>[]): Data => {
    const before = known;
    known = new Map();
    const entries = page.slice(0, shown).map((entry) => {
      const { key, versionstamp, expireAt }: KvEntry<T> & { expireAt?: unknown } = entry;
      const id = idOf([key, versionstamp, expireAt]);
      const kept = before.get(id) ?? entry;
      known.set(id, kept);
      return kept;
    });
    const hasMore = page.length > shown;
    return { entries, hasMore, loadMore: hasMore && shown < most ? loadMore : undefined };
  };
  const store: StreamStore<Data> = new StreamStore<Data>(
    { entries: [], hasMore: false, loadMore: undefined },
    kv &&
      selector &&
      async function* (signal) {
        for (;;) {
          try {
            const limit = isPaged ? shown + 1 : options.limit;
            for await (const page of kv.watchList<T>(selector, { ...options, limit, signal }))
              if (!signal.aborted) yield toData(page);
            return;
          } catch (error) {
            if (
              !isError(error) ||
              !('code' in error) ||
              error.code !== 'ANSWER_TOO_LARGE' ||
              shown <= step
            )
              throw error;
            // The list stays at a length that fits in a page.
            most = shown = Math.max(step, shown - step);
          }
        }
      },
  );
  return store;
}

/** Returns a text that is equal for equal keys, selectors or options. */
export function idOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null)
    return `${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
  if (Array.isArray(value)) return `[${value.map(idOf).join()}]`;
  if (ArrayBuffer.isView(value))
    return `<${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join()}>`;
  return `{${Object.entries(value).map(idOf).toSorted().join()}}`;
}

/** Absent: the store stays loading. */
type Open<Data> = ((signal: AbortSignal) => AsyncIterable<Data>) | null | undefined;

class StreamStore<Data extends object> implements Store<Data & LiveState> {
  readonly first: Data & LiveState;
  readonly #open: Open<Data>;
  readonly #listeners = new Set<() => void>();
  #state: Data & LiveState;
  #running: AbortController | undefined;

  constructor(empty: Data, open: Open<Data>) {
    const retry = (): void => {
      if (this.#state.error !== undefined) this.restart();
    };
    this.#open = open;
    this.#state = this.first = { ...empty, isLoading: true, error: undefined, retry };
  }

  readonly current = (): Data & LiveState => this.#state;

  readonly subscribe = (onChange: () => void): (() => void) => {
    this.#listeners.add(onChange);
    if (this.#running === undefined) void this.#follow();
    return () => {
      this.#listeners.delete(onChange);
      // StrictMode subscribes again at once.
      microtask(() => {
        if (this.#listeners.size > 0) return;
        this.#running?.abort();
        this.#running = undefined;
      });
    };
  };

  /** Keeps the data until the new stream has its own. */
  restart(): void {
    this.#change({ ...this.#state, isLoading: true, error: undefined });
    if (this.#running !== undefined) void this.#follow();
  }

  async #follow(): Promise<void> {
    if (!this.#open) return;
    this.#running?.abort();
    const { signal } = (this.#running = new AbortController());
    try {
      for await (const data of this.#open(signal))
        if (!signal.aborted) this.#change({ ...this.first, ...data, isLoading: false });
      if (this.#state.isLoading) throw new Error('the client was closed');
    } catch (thrown) {
      const error = isError(thrown) ? thrown : new Error(String(thrown));
      // The user may have lost the right to see the data.
      if (!signal.aborted) this.#change({ ...this.first, isLoading: false, error });
    }
  }

  #change(state: Data & LiveState): void {
    this.#state = state;
    for (const onChange of this.#listeners) onChange();
  }
}
