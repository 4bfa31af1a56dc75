/** A live list with failover. Each page is compared with the last one emitted, so none is repeated and none is older. */
import { compareBytes } from '../../../base/byte-arrays.ts';
import { kvMethods } from '../../../api/methods.ts';
import { noBytes } from '../../../protos/codec.ts';
import type { IWatchListRequest } from '../../../protos/gen/kv.ts';
import { decodeEntry, isStateMessage, type ClientEntry } from '../codec/kv-codec.ts';
import { explainUnknownMethod } from '../older-nodes.ts';
import { failureAt, requireFresh, resumableStream } from './resumable-stream.ts';
import type { ResumableCall, ResumableDeps, ServingNode } from './resumable-stream.ts';
import type { SeenCommits } from './seen-commits.ts';

export type WatchedPage = {
  readonly entries: readonly ClientEntry[];
  /** Empty if nothing was ever applied. */
  readonly versionstamp: Uint8Array;
};

type WatchListOptions = Pick<ResumableCall<unknown>, 'timeoutMs' | 'signal'> & {
  readonly query: IWatchListRequest;
  readonly seen?: SeenCommits;
};

/** See `CoreClient.watchList`. */
export async function* watchPages(
  { query, timeoutMs, signal, seen }: WatchListOptions,
  deps: ResumableDeps,
): AsyncGenerator<WatchedPage, void, undefined> {
  const { path, request, response } = kvMethods.WatchList;
  let newest: Uint8Array = noBytes;
  let digest: string | undefined;
  const read = (message: Uint8Array, node: ServingNode): WatchedPage | undefined => {
    const { page, keepAlive, rewound } = response.decode(message);
    if (page === undefined) {
      requireFresh(keepAlive?.stalenessMs, node);
      return undefined;
    }
    const isOld = rewound !== true && compareBytes(page.readVersionstamp, newest) < 0;
    if (!isOld) newest = Uint8Array.from(page.readVersionstamp);
    if (page.digest === digest) return undefined;
    // Skipping the page is not enough: if the list returns to that page, the node sees no change to send.
    if (isOld) throw failureAt(node.channel, 'is behind the page that the list last emitted');
    ({ digest } = page);
    seen?.add(newest);
    return { entries: page.entries.map(decodeEntry), versionstamp: page.readVersionstamp };
  };
  const encode = (): Uint8Array =>
    request.encode({ ...query, since: newest.length > 0 ? newest : undefined }).finish();
  const call = { path, request: encode, read, timeoutMs, signal, isNewest: isStateMessage };
  try {
    yield* resumableStream(call, deps);
  } catch (error) {
    throw explainUnknownMethod(error, 'serve a live list');
  }
}
