/** `KV.Watch`: decodes the request and encodes the stream of states. */
import type { MonotonicMs } from '../../base/brand.ts';
import { LongLivedStream } from '../../service/index.ts';
import type {
  Gateway,
  LongLivedStreamDeps,
  Outlet,
  Receiver,
  WatchedState,
  WatchParams,
  WatchPort,
} from '../../service/index.ts';
import {
  decodeWatchRequest,
  encodeKeepAlive,
  LastMessage,
  WatchMessages,
} from '../codec/watch-codec.ts';

/** The context of a long-lived call. */
export type LongLivedCall = Omit<WatchParams, 'keys'> & {
  /** Absent: no deadline. */
  readonly deadline?: MonotonicMs | undefined;
};

export type WatchServiceDeps = LongLivedStreamDeps & {
  readonly watch: WatchPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class WatchService {
  readonly #deps: WatchServiceDeps;
  readonly #lastMessage = new LastMessage();

  constructor(deps: WatchServiceDeps) {
    this.#deps = deps;
  }

  /** Throws `InvalidRequestError`. */
  watch(
    request: Uint8Array,
    { deadline, ...context }: LongLivedCall,
    outlet: Outlet,
  ): LongLivedStream<WatchedState> {
    const { gateway, watch } = this.#deps;
    const keys = decodeWatchRequest(request);
    const options = {
      deadline,
      open: (receiver: Receiver<WatchedState>) => watch.watch({ ...context, keys }, receiver),
      encoder: new WatchMessages(keys, this.#lastMessage),
      encodeKeepAlive: () => encodeKeepAlive(gateway.ageMs()),
    };
    return new LongLivedStream(this.#deps, options, { outlet });
  }
}
