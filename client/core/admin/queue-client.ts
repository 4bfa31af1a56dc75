/** The queue calls, and consumers, over sockets. A consumer fails over between the endpoints. */
import type { Clock } from '../../../base/clock.ts';
import { QueueCalls } from '../queue/queue-calls.ts';
import { Channel } from '../../transport/channel.ts';
import { ClusterPin } from '../../transport/cluster-pin.ts';
import type { ListenOptions } from '../queue/queue-handlers.ts';
import { listenToQueue } from '../queue/listen.ts';
import type { ClientChannel } from '../transport.ts';
import type { KvorumClientOptions } from '../../transport/client.ts';
import { call, type Sender } from './call.ts';

export class QueueClient extends QueueCalls {
  readonly #listenDeps: Parameters<typeof listenToQueue>[1];

  constructor(
    options: KvorumClientOptions,
    deps: {
      readonly admin: Sender;
      readonly clock: Clock;
      /** The same pin as `admin` has. Default: a new pin. */
      readonly pin?: ClusterPin;
      /** Opens the channels for `listen`. Default: a gRPC `Channel`. */
      readonly openChannel?: ((endpoint: string) => ClientChannel) | undefined;
    },
  ) {
    const { admin, clock, pin = new ClusterPin(options.endpoints) } = deps;
    const { openChannel = (endpoint: string) => new Channel(endpoint, options, { clock, pin }) } =
      deps;
    super({ call: (method, request) => call(admin, method, request) });
    this.#listenDeps = { ...options, clock, openChannel };
  }

  /** See `listenToQueue`. */
  listen(params: ListenOptions): Promise<void> {
    return listenToQueue(params, this.#listenDeps);
  }
}
