/** `KV.WatchList`: decodes the request and encodes the stream of pages. */
import { limits } from '../../api/index.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { WatchListRequest } from '../../protos/gen/kv.ts';
import { grantedLists, LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
  GrantedLists,
  ListsPort,
  ListUpdate,
  LivePage,
  LongLivedStreamDeps,
  Receiver,
  Sink,
} from '../../service/index.ts';
import { warnOfSkippedIndex } from '../codec/list-codec.ts';
import { PageDifferences } from '../codec/page-differences.ts';
import { encodeKeepAlive } from '../codec/watch-codec.ts';
import { decodeWatchListRequest, encodePage } from '../codec/watch-list-codec.ts';
import type { LongLivedCall } from './routes.ts';
import { RewindMarker } from '../codec/rewind-marker.ts';

export type WatchListServiceDeps = LongLivedStreamDeps & {
  readonly lists: ListsPort;
  readonly gateway: Pick<Gateway, 'ageMs'> & {
    readonly state: Pick<Gateway['state'], 'findSkippedIndex'>;
  };
};

export class WatchListService {
  readonly #deps: Omit<WatchListServiceDeps, 'lists'>;
  readonly #watch: GrantedLists;
  readonly #compared = new FairShare(limits.comparedEntriesMax);

  constructor(deps: WatchListServiceDeps) {
    this.#deps = deps;
    this.#watch = grantedLists(deps.lists);
  }

  /** Throws `InvalidRequestError`. */
  watchList(
    request: WatchListRequest,
    { grant, deadline }: LongLivedCall,
    sink: Sink,
  ): LongLivedStream<ListUpdate> {
    const { gateway } = this.#deps;
    const query = decodeWatchListRequest(request, grant.database);
    const details = { withExpiry: request.withExpiry, withPrimaryKey: request.withPrimaryKey };
    // The keepalive has the same field number as in a watch.
    const keepAlive = (): Uint8Array => encodeKeepAlive(gateway.ageMs());
    const rewind = new RewindMarker(request.since);
    let comparedCount = 0;
    const resize = (count: number): boolean => {
      const { database, user } = grant;
      this.#compared.add(database, -comparedCount, user);
      const hasRoom = count === 0 || this.#compared.hasRoom(database, count, user);
      comparedCount = hasRoom ? count : 0;
      this.#compared.add(database, comparedCount, user);
      return hasRoom;
    };
    const differences = request.differences
      ? new PageDifferences({ digest: request.digest, count: request.digestCount }, details, resize)
      : undefined;
    const encode = (page: LivePage): Uint8Array =>
      warnOfSkippedIndex(
        differences?.encode(page) ?? encodePage(page, details),
        gateway.state.findSkippedIndex(query),
      );
    const options = {
      grant,
      deadline,
      open: (receiver: Receiver<ListUpdate>, how: { readonly isCaughtUp: boolean }) => {
        rewind.isCaughtUp = how.isCaughtUp;
        const source = this.#watch(grant, query, receiver);
        const close = (): void => {
          resize(0);
          source.close();
        };
        return { pull: () => source.pull(), close };
      },
      encoder: {
        encode: (update: ListUpdate) =>
          update === 'building' ? keepAlive() : rewind.mark(encode(update), update),
      },
      encodeKeepAlive: keepAlive,
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
