/** The external stores of the hooks. A store joins its feed only when React subscribes, so a render has no effects. */
import { livePageEntriesMax } from '../../api/limits.ts';
import type { KvCurrentUser, KvUserStatus } from '../core/current-user.ts';
import { forHook, type HookState } from '../internal/markers.ts';
import type { Kv } from '../kv.ts';
import type { KvEntry, KvKey, KvListSelector } from '../types.ts';
import { codeOf, feedOf, userOf, type Client, type Feed } from './feeds.ts';
import type { LiveEntry, LiveList, LiveListOptions, LiveState } from './types.ts';

export type Store<State> = {
  /** React subscribes at most once at a time. */
  readonly subscribe: (onChange: () => void) => () => void;
  readonly current: () => State;
  /** The state before any data. */
  readonly first: State;
};

/** A page of a feed, and what the client needs to continue it. */
type Page<T> = { readonly entries: readonly KvEntry<T>[]; readonly hook: HookState };

const nothing = (): void => undefined;

/** A hidden component has no subscription. When it returns, it shows its last data until there is newer, unless the user has gone. */
export function retaining<State extends LiveState>(
  kv: Client | null | undefined,
  store: Store<State>,
): Store<State> {
  if (!kv) return store;
  let kept: { readonly state: State; readonly user: string } | undefined;
  const current = (): State => {
    const state = store.current();
    if (!state.isLoading || kept?.user !== userOf(kv)) kept = undefined;
    return kept?.state ?? state;
  };
  const subscribe = (onChange: () => void): (() => void) => {
    const unsubscribe = store.subscribe(onChange);
    return () => {
      kept = { state: current(), user: userOf(kv) };
      unsubscribe();
    };
  };
  return { subscribe, current, first: store.first };
}

export function userStore(user: KvCurrentUser | undefined): Store<KvUserStatus> {
  const first: KvUserStatus = { state: 'waiting', id: undefined, error: undefined };
  let last = first;
  const current = (): KvUserStatus => {
    const { state, id, error } = user ?? first;
    const isSame = state === last.state && id === last.id && error?.code === last.error?.code;
    return isSame ? last : (last = { state, id, error });
  };
  return { subscribe: (onChange) => user?.subscribe(onChange) ?? nothing, current, first };
}

export function entryStore<T>(
  kv: (Client & Pick<Kv, 'watch'>) | null | undefined,
  key: KvKey | null | undefined,
): Store<LiveEntry<T>> {
  type Data = Pick<LiveEntry<T>, 'value' | 'versionstamp'>;
  let feed: Feed<Data> | undefined;
  const empty = { value: undefined, versionstamp: undefined, error: undefined };
  const first: LiveEntry<T> = { ...empty, isLoading: true, retry: () => feed?.retry() };
  let state = first;
  const subscribe = (onChange: () => void): (() => void) => {
    if (!kv || !key) return nothing;
    const own = (feed = feedOf<Data>(kv, idOf(key), async function* (signal) {
      const options = { signal, [forHook]: {} };
      for await (const [{ value, versionstamp }] of kv.watch<[T]>([key], options))
        yield { value, versionstamp };
    }));
    const update = (): void => {
      const { data, error } = own.state;
      state = (data ?? error) ? { ...first, ...data, error, isLoading: false } : first;
      onChange();
    };
    const unsubscribe = own.subscribe(update);
    update();
    return () => {
      unsubscribe();
      state = first;
    };
  };
  return { subscribe, current: () => state, first };
}

/** "Load more" moves to the feed of one longer list: between two separate pages, an insert would lose an entry. */
export class ListStore<T> implements Store<LiveList<T>> {
  readonly first: LiveList<T>;
  readonly #kv: (Client & Pick<Kv, 'watchList'>) | null | undefined;
  readonly #selector: KvListSelector | null | undefined;
  readonly #options: LiveListOptions;
  /** Infinite without a valid limit. The client refuses an invalid limit. */
  readonly #step: number;
  #state: LiveList<T>;
  #length: number;
  #lengthMax = livePageEntriesMax;
  #known = new Map<string, KvEntry<T>>();
  /** The feed that is shown, and while more entries are loading, its successor. */
  readonly #feeds: { readonly feed: Feed<Page<T>>; readonly length: number; leave: () => void }[] =
    [];
  #onChange = nothing;

  constructor(
    kv: (Client & Pick<Kv, 'watchList'>) | null | undefined,
    selector: KvListSelector | null | undefined,
    options: LiveListOptions,
  ) {
    const { limit = Infinity } = options;
    const isPaged = Number.isInteger(limit) && limit > 0 && limit <= livePageEntriesMax;
    this.#kv = kv;
    this.#selector = selector;
    this.#options = options;
    this.#length = this.#step = isPaged ? limit : Infinity;
    const empty = { entries: [], hasMore: false, loadMore: undefined, isLoadingMore: false };
    const retry = (): void => this.#feeds[0]?.feed.retry();
    this.#state = this.first = { ...empty, isLoading: true, error: undefined, retry };
  }

  readonly current = (): LiveList<T> => this.#state;

  readonly subscribe = (onChange: () => void): (() => void) => {
    this.#onChange = onChange;
    this.#join(this.#length, {});
    return () => {
      this.#leave(0);
      this.#state = this.first;
    };
  };

  readonly #loadMore = (): void => {
    const hook = this.#feeds[0]?.feed.state.data?.hook;
    if (hook && this.#state.loadMore && !this.#state.isLoadingMore)
      this.#join(Math.min(this.#length + this.#step, this.#lengthMax), hook);
  };

  #join(length: number, shorter: HookState): void {
    const [kv, selector] = [this.#kv, this.#selector];
    if (!kv || !selector) return;
    // One more entry tells whether there are more.
    const limit =
      length < Infinity ? Math.min(length + 1, livePageEntriesMax) : this.#options.limit;
    const options = { ...this.#options, limit };
    const feed = feedOf<Page<T>>(
      kv,
      idOf({ selector, options }),
      async function* (signal, isRestart) {
        const hook = isRestart ? {} : { ...shorter };
        const marked = { ...options, signal, [forHook]: hook };
        for await (const entries of kv.watchList<T>(selector, marked)) yield { entries, hook };
      },
    );
    const joined = { feed, length, leave: nothing };
    const { userCount } = feed;
    const update = (): void => {
      // The next user starts with the first page.
      if (feed.userCount !== userCount && length > this.#step) this.#startAt(this.#step);
      else this.#update();
    };
    this.#feeds.push(joined);
    joined.leave = feed.subscribe(update);
    this.#update();
  }

  /** Leaves the feeds from this position on. */
  #leave(position: number): void {
    for (const { leave } of this.#feeds.splice(position)) leave();
  }

  #startAt(length: number): void {
    this.#leave(0);
    this.#length = length;
    this.#join(length, {});
  }

  #update(): void {
    const [current, next] = this.#feeds;
    if (!current) return;
    const last = next ?? current;
    const { data, error } = last.feed.state;
    if (codeOf(error) === 'ANSWER_TOO_LARGE' && last.length > this.#step) {
      // The list stays at a length that fits in a page.
      this.#lengthMax = next ? current.length : Math.max(this.#step, current.length - this.#step);
      if (!next) return this.#startAt(this.#lengthMax);
      this.#leave(1);
    } else if (next && (data ?? error)) {
      this.#feeds.shift();
      current.leave();
      this.#length = next.length;
    }
    this.#state = this.#read();
    this.#onChange();
  }

  #read(): LiveList<T> {
    const { data, error } = this.#feeds[0]?.feed.state ?? {};
    const before = this.#known;
    this.#known = new Map();
    if (!data) return error ? { ...this.first, isLoading: false, error } : this.first;
    const entries = data.entries.slice(0, this.#length).map((entry) => {
      const { key, versionstamp, expireAt }: KvEntry<T> & { expireAt?: unknown } = entry;
      const id = idOf([key, versionstamp, expireAt]);
      const kept = before.get(id) ?? entry;
      this.#known.set(id, kept);
      return kept;
    });
    const hasMore =
      data.entries.length > Math.min(this.#length, livePageEntriesMax - 1) && this.#step < Infinity;
    const loadMore = hasMore && this.#length < this.#lengthMax ? this.#loadMore : undefined;
    const isLoadingMore = this.#feeds.length > 1;
    return { ...this.first, entries, hasMore, loadMore, isLoading: false, isLoadingMore };
  }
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
