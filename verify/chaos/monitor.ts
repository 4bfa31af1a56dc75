/** Samples a running group: who leads, and who holds a read lease. */
import type { LeaseSamples } from './checks/read-leases.ts';
import type { ChaosNode } from './cluster/chaos-node.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import type { LeaderChange } from './record.ts';
import { Loops } from './workload/pacing.ts';

const leaderPollMs = 250;

export class Monitor extends Loops {
  readonly leaders: LeaderChange[] = [];
  readonly leases: LeaseSamples = { asked: 0, held: 0 };
  readonly #cluster: ChaosCluster;
  readonly #now: () => number;

  constructor(cluster: ChaosCluster, now: () => number, groupCount: number) {
    super();
    this.#cluster = cluster;
    this.#now = now;
    // Polls each node separately, so that an unresponsive one does not delay the others' timestamps.
    for (const node of cluster.nodes)
      this.repeat(async () => await this.#poll(node), groupCount * leaderPollMs);
  }

  async #poll(node: ChaosNode): Promise<void> {
    const status = (await this.#cluster.statusOf(node))?.status;
    if (status?.role === 'leader' && status.term > (this.leaders.at(-1)?.term ?? 0)) {
      const group = this.#cluster.plans[0]?.group;
      this.leaders.push({ at: this.#now(), node: node.name, term: status.term, group });
    }
    if (status?.role === 'follower') this.leases.asked += 1;
    if (status?.holdsReadLease === true) this.leases.held += 1;
  }
}
