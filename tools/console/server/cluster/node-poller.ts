/** Keeps the latest status of each node, so that a node that hangs delays no news of the others. */
import type { NodeStatus } from '../../../../api/index.ts';
import type { Clock } from '../../../../base/clock.ts';
import { within } from '../../../../base/waits.ts';
import type { Cluster } from '../backend.ts';

/** How long a read waits for a new status before it settles for the last one. */
export const freshWaitMs = 150;
/** A node that owes a response for this long counts as unreachable. */
const silentMs = 1000;
/** Longer than `silentMs`, because a first request may have to connect over a slow link. */
const requestTimeoutMs = 5000;

type Polled = {
  last?: { readonly status: NodeStatus } | { readonly error: unknown };
  /** At most one request is in flight. */
  request?: { readonly sentAt: number; readonly done: Promise<void> } | undefined;
  /** The name that the node last reported. */
  name?: string;
};

export class NodePoller {
  readonly #cluster: Pick<Cluster, 'status'>;
  readonly #clock: Clock;
  /** By endpoint. Never pruned, because a cluster has few addresses. */
  readonly #nodes = new Map<string, Polled>();

  constructor(cluster: Pick<Cluster, 'status'>, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Returns the node's latest status, or rejects with the reason why there is none. */
  async status(endpoint: string): Promise<NodeStatus> {
    const node = this.#nodes.get(endpoint) ?? {};
    this.#nodes.set(endpoint, node);
    if (node.request === undefined) {
      const done = this.#ask(endpoint, node);
      node.request = { sentAt: this.#clock.monotonic(), done };
      await within(this.#clock, node.last === undefined ? silentMs : freshWaitMs, done);
    }
    const { last, request } = this.#nodes.get(endpoint) ?? node;
    if (last !== undefined && 'error' in last) throw last.error;
    const owedMs = request === undefined ? 0 : this.#clock.monotonic() - request.sentAt;
    if (last === undefined || owedMs >= silentMs) throw new Error(`${endpoint} does not respond`);
    return last.status;
  }

  /** Returns the endpoints at which the named nodes have responded. */
  endpointsOf(names: readonly string[]): readonly string[] {
    return [...this.#nodes]
      .filter(([, { name }]) => name !== undefined && names.includes(name))
      .map(([endpoint]) => endpoint);
  }

  /** Discards the statuses, which are old after a pause in polling. */
  forget(): void {
    for (const node of this.#nodes.values()) delete node.last;
  }

  async #ask(endpoint: string, node: Polled): Promise<void> {
    try {
      const status = await this.#cluster.status(endpoint, requestTimeoutMs);
      node.last = { status };
      node.name = status.name;
    } catch (error) {
      node.last = { error };
    }
    node.request = undefined;
  }
}
