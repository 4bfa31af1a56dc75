/** `KV.WatchList`: decodes the request and encodes the stream of pages. */
import type { WatchListRequest } from '../../protos/gen/kv.ts';
import { LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
  ListsPort,
  ListUpdate,
  LongLivedStreamDeps,
  Receiver,
  Sink,
} from '../../service/index.ts';
import { encodeKeepAlive } from '../codec/watch-codec.ts';
import { decodeWatchListRequest, encodePage } from '../codec/watch-list-codec.ts';
import type { LongLivedCall } from './routes.ts';

export type WatchListServiceDeps = LongLivedStreamDeps & {
  readonly lists: ListsPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class WatchListService {
  readonly #deps: WatchListServiceDeps;

  constructor(deps: WatchListServiceDeps) {
    this.#deps = deps;
  }

  /** Throws `InvalidRequestError`. */
  watchList(
    request: WatchListRequest,
    { deadline, database, prefixes, ...context }: LongLivedCall,
    sink: Sink,
  ): LongLivedStream<ListUpdate> {
    const { gateway, lists } = this.#deps;
    const query = decodeWatchListRequest(request, database);
    const details = { withExpiry: request.withExpiry, withPrimaryKey: request.withPrimaryKey };
    const params = {
      ...context,
      query,
      user: prefixes?.user,
      checkRange: () => prefixes?.requireList(query),
    };
    // The keepalive has the same field number as in a watch.
    const keepAlive = (): Uint8Array => encodeKeepAlive(gateway.ageMs());
    const options = {
      deadline,
      open: (receiver: Receiver<ListUpdate>) => lists.watch(params, receiver),
      encoder: {
        encode: (update: ListUpdate) =>
          update === 'building' ? keepAlive() : encodePage(update, details),
      },
      encodeKeepAlive: keepAlive,
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
