/** `KV.Watch`: decodes the request and encodes the stream of states. */
import { guardWatches, LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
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

export type WatchServiceDeps = LongLivedStreamDeps & {
  readonly watch: WatchPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class WatchService {
  readonly #deps: WatchServiceDeps;
  readonly #lastMessage = new LastMessage();
  readonly #lastWithPrimaryKeys = new LastMessage({ withPrimaryKey: true });

  constructor(deps: WatchServiceDeps) {
    this.#deps = deps;
  }

  /** Throws `InvalidRequestError`. */
  watch(
    request: WatchRequest,
    { deadline, prefixes, ...context }: LongLivedCall,
    sink: Sink,
  ): LongLivedStream<WatchedState> {
    const { gateway, watch: all } = this.#deps;
    const watch = prefixes ? guardWatches(all, (keys) => prefixes.requireKeys(keys)) : all;
    const keys = decodeWatchRequest(request);
    const options = {
      deadline,
      open: (receiver: Receiver<WatchedState>) => watch.watch({ ...context, keys }, receiver),
      encoder: new WatchMessages(
        keys,
        request.withPrimaryKey ? this.#lastWithPrimaryKeys : this.#lastMessage,
      ),
      encodeKeepAlive: () => encodeKeepAlive(gateway.ageMs()),
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
