import type { ListenOptions } from '../core/queue/queue-handlers.ts';
import { KvorumClient } from '../transport/client.ts';
import type { KvorumClientDeps, KvorumClientOptions } from '../transport/client.ts';
import type { ClusterPin } from '../transport/cluster-pin.ts';
import { ConsumerThread } from './thread.ts';

type Options = KvorumClientOptions & Pick<ListenOptions, 'leaseMs'>;

/** The client of `openKv`, whose consumers use the consumer thread. */
export class ThreadedClient extends KvorumClient {
  readonly #options: Options;
  readonly #pin: ClusterPin;

  constructor(options: Options, deps: KvorumClientDeps & { readonly pin: ClusterPin }) {
    super(options, deps);
    this.#options = options;
    this.#pin = deps.pin;
  }

  override async listen(given: ListenOptions): Promise<void> {
    const { endpoints, token, database, tls, leaseMs } = this.#options;
    const options = { ...(leaseMs !== undefined && { leaseMs }), ...given };
    // An embedded node has none. It needs no thread, because it is blocked together with the handler.
    const { cluster } = this.#pin;
    const thread = cluster && (await ConsumerThread.get());
    await (cluster && thread
      ? thread.listen({ endpoints, token, database, tls, cluster }, options)
      : super.listen(options));
  }
}
