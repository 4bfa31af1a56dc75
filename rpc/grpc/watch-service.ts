/** `KV.Watch`: decodes the request and encodes the stream of states. */
import { grantedWatches, LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
  GrantedWatches,
  LongLivedStreamDeps,
  Sink,
  Receiver,
  WatchedState,
  WatchPort,
} from '../../service/index.ts';
import {
  decodeWatchRequest,
  encodeKeepAlive,
  LastMessage,
  WatchMessages,
} from '../codec/watch-codec.ts';
import type { WatchRequest } from '../../protos/gen/kv.ts';
import type { LongLivedCall } from './routes.ts';
import { RewindMarker } from '../codec/rewind-marker.ts';

type WatchServiceDeps = LongLivedStreamDeps & {
  readonly watch: WatchPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class WatchService {
  readonly #deps: Omit<WatchServiceDeps, 'watch'>;
  readonly #watch: GrantedWatches;
  readonly #lastMessage = new LastMessage();
  readonly #lastWithPrimaryKeys = new LastMessage({ withPrimaryKey: true });

  constructor(deps: WatchServiceDeps) {
    this.#deps = deps;
    this.#watch = grantedWatches(deps.watch);
  }

  /** Throws `InvalidRequestError`. */
  watch(
    request: WatchRequest,
    { grant, deadline }: LongLivedCall,
    sink: Sink,
  ): LongLivedStream<WatchedState> {
    const { gateway } = this.#deps;
    const keys = decodeWatchRequest(request);
    const rewind = new RewindMarker(request.since);
    const messages = new WatchMessages(
      keys,
      request.withPrimaryKey ? this.#lastWithPrimaryKeys : this.#lastMessage,
    );
    const encode = (state: WatchedState): Uint8Array | undefined => {
      const message = messages.encode(state);
      return message && rewind.mark(message, state);
    };
    const options = {
      grant,
      deadline,
      open: (receiver: Receiver<WatchedState>, how: { readonly isCaughtUp: boolean }) => {
        rewind.isCaughtUp = how.isCaughtUp;
        return this.#watch(grant, { keys }, receiver);
      },
      encoder: request.since.length === 0 ? messages : { encode },
      encodeKeepAlive: () => encodeKeepAlive(gateway.ageMs()),
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
