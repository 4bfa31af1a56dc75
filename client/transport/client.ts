/** The core client over sockets. It follows the leader, and can read from the nearest nodes. */
import type { NodeStatus } from '../../api/index.ts';
import { decodeStatusResponse, encodeStatusRequest, adminMethods } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { CoreClient, type CoreDeps, type CoreOptions } from '../core/client.ts';
import type { Connection } from '../core/connection.ts';
import type { CallOptions } from '../core/router.ts';
import type { TokenSource } from '../core/token-source.ts';
import type { ClientChannel } from '../core/transport.ts';
import { Channel, type ChannelOptions } from './channel.ts';
import { ClusterPin } from './cluster-pin.ts';
import { LeaderRoute, type LeaderRouteDeps } from './leader-route.ts';
import { NearestNodes } from './nearest/nearest-nodes.ts';
import { isWebEndpoint } from './web-connection.ts';

export type KvorumClientOptions = CoreOptions & ChannelOptions;

export type KvorumClientDeps = Pick<CoreDeps, 'seen'> & {
  readonly clock: Clock;
  /** Shared by all parts of one user's client. Default: a new pin. */
  readonly pin?: ClusterPin;
  /** Replaces the option `token`. */
  readonly tokens?: TokenSource | undefined;
  readonly connection?: Connection | undefined;
  /** Default: a gRPC `Channel`. */
  readonly openChannel?: ((endpoint: string) => ClientChannel) | undefined;
};

export class KvorumClient extends CoreClient {
  readonly #routeDeps: LeaderRouteDeps;

  constructor(options: KvorumClientOptions, deps: KvorumClientDeps) {
    const { clock, tokens, pin = new ClusterPin(options.endpoints) } = deps;
    const {
      openChannel = (endpoint: string) => new Channel(endpoint, options, { clock, pin, tokens }),
    } = deps;
    super(options, { clock, openChannel, tokens, connection: deps.connection, seen: deps.seen });
    this.#routeDeps = { clock, openChannel, endpoints: this.router.channels };
    // A client of URLs returns to them after an outage, and so does not follow a leader that it met meanwhile.
    if (!options.endpoints.every(isWebEndpoint))
      this.router.hints = new LeaderRoute(this.#routeDeps);
  }

  /**
   * Makes the client use the cluster's other members: the nearest for reads, and any while no endpoint is healthy. The
   * members are asked for together with `firstCall`.
   */
  async useMembers(firstCall?: () => Promise<unknown>): Promise<void> {
    const { router, seen } = this;
    const current = (): ClientChannel => router.current();
    const nearest = (router.nearest ??= new NearestNodes({ ...this.#routeDeps, current, seen }));
    if (firstCall) await firstCall();
    await nearest.open();
  }

  /** Returns the status of the node at `endpoint`, which must be a configured one. Does not retry. */
  async status(
    endpoint: string,
    options: CallOptions & { readonly details?: boolean } = {},
  ): Promise<NodeStatus> {
    const request = encodeStatusRequest(options);
    const response = await this.router.callAt(endpoint, options, (channel, timing) =>
      channel.unary(adminMethods.Status.path, request, timing),
    );
    return decodeStatusResponse(response);
  }
}
