/** `KV.WatchList`: decodes the request and encodes the stream of pages. */
import type { WatchListRequest } from '../../protos/gen/kv.ts';
import { grantedLists, LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
  GrantedLists,
  ListsPort,
  ListUpdate,
  LongLivedStreamDeps,
  Receiver,
  Sink,
} from '../../service/index.ts';
import { encodeKeepAlive } from '../codec/watch-codec.ts';
import { decodeWatchListRequest, encodePage } from '../codec/watch-list-codec.ts';
import type { LongLivedCall } from './routes.ts';
import { RewindMarker } from '../codec/rewind-marker.ts';

export type WatchListServiceDeps = LongLivedStreamDeps & {
  readonly lists: ListsPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class WatchListService {
  readonly #deps: Omit<WatchListServiceDeps, 'lists'>;
  readonly #watch: GrantedLists;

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
    const options = {
      grant,
      deadline,
      open: (receiver: Receiver<ListUpdate>, how: { readonly isCaughtUp: boolean }) => {
        rewind.isCaughtUp = how.isCaughtUp;
        return this.#watch(grant, query, receiver);
      },
      encoder: {
        encode: (update: ListUpdate) =>
          update === 'building' ? keepAlive() : rewind.mark(encodePage(update, details), update),
      },
      encodeKeepAlive: keepAlive,
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
