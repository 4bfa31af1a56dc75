/** A live list with failover. Each page is compared with the last one emitted, so none is repeated and none is older. */
import { compareBytes } from '../../../base/byte-arrays.ts';
import { kvMethods } from '../../../api/methods.ts';
import { noBytes } from '../../../protos/codec.ts';
import { Entry, type IWatchListRequest, type Splice } from '../../../protos/gen/kv.ts';
import { decodeEntry, type ClientEntry } from '../codec/kv-codec.ts';
import { failureAt, requireFresh, resumableStream } from './resumable-stream.ts';
import type { ResumableCall, ResumableDeps, ServingNode } from './resumable-stream.ts';
import type { SeenCommits } from './seen-commits.ts';

export type WatchedPage = {
  readonly entries: readonly ClientEntry[];
  /** Empty if nothing was ever applied. */
  readonly versionstamp: Uint8Array;
  readonly digest: string;
  /** As in `ListPage`. */
  readonly warning?: string | undefined;
};

export type WatchListOptions = Pick<ResumableCall<unknown>, 'timeoutMs' | 'signal'> & {
  readonly query: IWatchListRequest;
  readonly seen?: SeenCommits;
  /** No page is older than this versionstamp. */
  readonly since?: Uint8Array | undefined;
  /** A page of the same range, perhaps with a lower limit. A node does not send its entries again. */
  readonly known?: WatchedPage | undefined;
};

/** See `CoreClient.watchList`. Every difference must be read, so this reads on while the caller is busy, and keeps the latest page. */
export async function* watchPages(
  options: WatchListOptions,
  deps: ResumableDeps,
): AsyncGenerator<WatchedPage, void, undefined> {
  const { signal } = options;
  const end = new AbortController();
  const onAbort = (): void => end.abort();
  signal?.addEventListener('abort', onAbort);
  if (signal?.aborted === true) onAbort();
  const state: { latest?: WatchedPage; ending?: { readonly error?: unknown }; wake?: () => void } =
    {};
  const readAll = async (): Promise<void> => {
    try {
      for await (state.latest of readPages({ ...options, signal: end.signal }, deps))
        state.wake?.();
      state.ending = {};
    } catch (error) {
      state.ending = { error };
    }
    state.wake?.();
  };
  void readAll();
  try {
    for (let digest: string | undefined; !end.signal.aborted;) {
      const { latest, ending } = state;
      if (latest !== undefined && latest.digest !== digest) {
        ({ digest } = latest);
        yield latest;
      } else if (ending === undefined) await new Promise<void>((resolve) => (state.wake = resolve));
      else if ('error' in ending) throw ending.error;
      else return;
    }
  } finally {
    signal?.removeEventListener('abort', onAbort);
    end.abort();
  }
}

function readPages(
  { query, timeoutMs, signal, seen, since = noBytes, known }: WatchListOptions,
  deps: ResumableDeps,
): AsyncGenerator<WatchedPage, void, undefined> {
  const { path, request, response } = kvMethods.WatchList;
  let newest = since;
  let last = known;
  const read = (message: Uint8Array, node: ServingNode): WatchedPage | undefined => {
    const { page, keepAlive, rewound, warning } = response.decode(message);
    if (page === undefined) {
      requireFresh(keepAlive?.stalenessMs, node);
      return undefined;
    }
    const { digest, baseDigest, readVersionstamp: versionstamp } = page;
    const isOld = rewound !== true && compareBytes(versionstamp, newest) < 0;
    if (!isOld) newest = Uint8Array.from(versionstamp);
    if (last !== known && digest === last?.digest) return undefined;
    // Skipping the page is not enough: if the list returns to that page, the node sees no change to send.
    if (isOld) throw failureAt(node.channel, 'is behind the page that the list last emitted');
    if (baseDigest !== undefined && baseDigest !== last?.digest)
      throw failureAt(node.channel, 'sent the difference from another page');
    seen?.add(newest);
    const sent = page.entries.map((entry) => decodeEntry(copyOf(entry)));
    const entries =
      baseDigest === undefined ? sent : spliced(last?.entries ?? [], page.splices, sent);
    return (last = { entries, versionstamp, digest, warning });
  };
  const encode = (): Uint8Array => {
    const resumed = {
      since: newest.length > 0 ? newest : undefined,
      digest: last?.digest,
      digestCount: last === known ? known?.entries.length : undefined,
    };
    return request.encode({ ...query, ...resumed, differences: true }).finish();
  };
  return resumableStream({ path, request: encode, read, timeoutMs, signal }, deps);
}

function spliced(
  before: readonly ClientEntry[],
  splices: readonly Splice[],
  inserted: readonly ClientEntry[],
): readonly ClientEntry[] {
  const entries: ClientEntry[] = [];
  let [from, taken] = [0, 0];
  for (const { position, deleteCount, insertCount } of splices) {
    entries.push(...before.slice(from, position), ...inserted.slice(taken, (taken += insertCount)));
    from = position + deleteCount;
  }
  return entries.concat(before.slice(from));
}

/** An entry may stay for many pages, and as a view would retain its whole message. */
function copyOf(entry: Entry): Entry {
  return Entry.decode(new Uint8Array(Entry.encode(entry).finish()));
}
