/**
 * Chooses the nodes of one watch, change feed or blob read: the nearest first, then the endpoints. Each stream remembers
 * which nodes it has left, because streams that leave a node together must not rotate back to it.
 */
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import type { ClientChannel, NodeRanking } from '../transport.ts';

/** How long a stream prefers any other node to one that it has left. */
const leftMsMax = 30_000;

export type StreamRouteDeps = {
  readonly clock: Clock;
  readonly nearest: NodeRanking | undefined;
  /** The configured endpoints, starting with the one in use. */
  readonly endpoints: () => readonly ClientChannel[];
  readonly onLeave: (channel: ClientChannel) => void;
};

/** The route of a client that knows nothing about its nodes. */
export function roundRobin({
  endpoints,
  onLeave,
}: StreamRouteDeps): Omit<StreamRoute, 'hasNearer'> {
  const channels = endpoints();
  const count = channels.length;
  let position = 0;
  const current = (): ClientChannel => {
    const channel = channels[position % count];
    invariant(channel !== undefined, 'a client needs at least one endpoint');
    return channel;
  };
  const moveOn = (): void => {
    onLeave(current());
    position += 1;
  };
  return { count, current, moveOn };
}

export class StreamRoute {
  readonly #deps: StreamRouteDeps;
  /** When the stream left each node, oldest first. */
  readonly #leftAt = new Map<ClientChannel, number>();
  #chosen: ClientChannel | undefined;

  constructor(deps: StreamRouteDeps) {
    this.#deps = deps;
  }

  /** How many nodes are worth trying. */
  get count(): number {
    const { nearest, endpoints } = this.#deps;
    return new Set([...endpoints(), ...(nearest?.fresh ?? [])]).size;
  }

  current(): ClientChannel {
    this.#deps.nearest?.refresh(true);
    return (this.#chosen = this.#best());
  }

  moveOn(): void {
    const { clock, nearest, onLeave } = this.#deps;
    const chosen = this.#chosen;
    if (chosen === undefined) return;
    this.#leftAt.delete(chosen);
    this.#leftAt.set(chosen, clock.monotonic());
    onLeave(chosen);
    nearest?.recheck();
  }

  hasNearer(): boolean {
    const { nearest } = this.#deps;
    if (nearest === undefined || this.#chosen === undefined) return false;
    nearest.refresh(true);
    if (!nearest.isFar(this.#chosen)) return false;
    const best = this.#best();
    // A URL is never ranked.
    const isHealthy =
      nearest.fresh.length > 0 ? nearest.fresh.includes(best) : !nearest.isAvoided(best);
    return isHealthy && best !== this.#chosen && !nearest.isFar(best);
  }

  #best(): ClientChannel {
    const { clock, nearest } = this.#deps;
    const now = clock.monotonic();
    for (const [channel, at] of this.#leftAt)
      if (now - at > leftMsMax) this.#leftAt.delete(channel);
    const endpoints = this.#deps.endpoints();
    const first = nearest?.pick('eventual') ?? endpoints[0];
    invariant(first !== undefined, 'a client needs at least one endpoint');
    const inOrder = [first, ...(nearest?.fresh ?? []), ...endpoints];
    return (
      inOrder.find((channel) => !this.#leftAt.has(channel)) ??
      [...this.#leftAt.keys()].find((channel) => inOrder.includes(channel)) ??
      first
    );
  }
}
