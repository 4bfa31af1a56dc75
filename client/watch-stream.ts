import { owned } from '../base/byte-arrays.ts';
import { livePageEntriesMax } from '../api/limits.ts';
import type { Calls } from './internal/calls.ts';
import { toEntry, toListed, toReadVersionstamp } from './internal/entries.ts';
import { iterableStream } from './internal/iterable-stream.ts';
import { longLivedStream } from './internal/long-lived-stream.ts';
import { checkPositive, rangeOf } from './list-iterator.ts';
import type {
  KvEntry,
  KvListPage,
  KvListSelector,
  KvStream,
  KvWatchListOptions,
  KvWatchOptions,
} from './types.ts';
import type { ClientEntry, WatchState } from './core/codec/kv-codec.ts';
import type { WatchedPage } from './core/streams/watch-list.ts';
import { isBefore } from './core/streams/watch.ts';
import { forHook } from './internal/markers.ts';
import type { Open } from './read-your-writes/hook-stream.ts';
import { hookStream } from './read-your-writes/hook-streams.ts';

/** Implements `Kv.watch`: one chunk per state, with all keys. Ends when the database closes or `signal` aborts. */
export function watchStream<Chunk>(
  calls: Calls,
  params: { readonly keys: readonly Uint8Array[]; readonly options: KvWatchOptions },
  toChunk: (entries: readonly ClientEntry[]) => Chunk,
): KvStream<Chunk> {
  const { keys, options } = params;
  const { signal, timeoutMs = Infinity } = options;
  return readableOf(calls, signal, async function* (end) {
    const open: Open<WatchState> = (resumed) =>
      calls.client.watch(keys, { ...options, ...resumed, timeoutMs });
    const states = hookStateOf(options)
      ? hookStream(calls, { keys }, open, end)
      : open({ signal: end });
    for await (const { entries } of states) yield toChunk(entries);
  });
}

/** Implements `Kv.watchList`: one chunk per page. Throws for an invalid selector, cursor or limit. */
export function watchListStream<T>(
  calls: Calls,
  selector: KvListSelector,
  options: KvWatchListOptions,
): KvStream<KvListPage<T>> {
  const { limit, reverse, withExpiry, withPrimaryKey, signal, timeoutMs = Infinity } = options;
  const { start, end } = rangeOf(selector, options.cursor ?? '', reverse);
  checkPositive('Limit', limit);
  if ((limit ?? 0) > livePageEntriesMax)
    throw new TypeError(`Too many entries in a live list (max ${livePageEntriesMax})`);
  const query = {
    start: owned(start),
    end: owned(end),
    limit,
    reverse: reverse === true,
    withExpiry,
    withPrimaryKey,
  };
  const hook = hookStateOf(options);
  const toItem = (entry: ClientEntry): KvEntry<T> => toEntry<T>(calls.codec, entry);
  return readableOf(calls, signal, async function* (ended) {
    const open: Open<WatchedPage> = (resumed) => {
      const known = hook?.page;
      const since = isBefore(resumed.since, known?.versionstamp)
        ? known?.versionstamp
        : resumed.since;
      return calls.client.watchList(query, { ...resumed, since, known, timeoutMs });
    };
    const pages = hook ? hookStream(calls, query, open, ended) : open({ signal: ended });
    for await (const page of pages) {
      if (page.warning) throw new TypeError(page.warning);
      if (hook) hook.page = page;
      const entries = Object.assign(
        page.entries.map((entry) => toListed(entry, toItem)),
        { readVersionstamp: toReadVersionstamp(page.versionstamp) },
      );
      yield Object.defineProperty(entries, 'readVersionstamp', { enumerable: false });
    }
  });
}

function hookStateOf(options: object): { page?: WatchedPage } | undefined {
  const marked: { readonly [forHook]?: { page?: WatchedPage } } = options;
  return marked[forHook];
}

function readableOf<Chunk>(
  calls: Calls,
  signal: AbortSignal | undefined,
  open: (end: AbortSignal) => AsyncGenerator<Chunk, void, undefined>,
): KvStream<Chunk> {
  const chunks = longLivedStream(calls, signal, open);
  return iterableStream<Chunk>({
    pull: async (controller) => {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel: async () => {
      await chunks.return();
    },
  });
}
