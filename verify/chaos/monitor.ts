/** Samples a running cluster: who leads, who holds a read lease, and whether the faults leave a quorum. */
import type { LeaseSamples } from './checks/read-leases.ts';
import type { ChaosNode } from './cluster/chaos-node.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import type { Interval } from './outages.ts';
import type { LeaderChange } from './record.ts';
import { Loops } from './workload/pacing.ts';

const leaderPollMs = 250;
const quorumPollMs = 50;

type MonitorDeps = { readonly now: () => number; readonly onNoQuorum: (now: number) => void };

export class Monitor extends Loops {
  readonly leaders: LeaderChange[] = [];
  /** Complete once `stop` has resolved. */
  readonly noQuorum: Interval[] = [];
  readonly leases: LeaseSamples = { asked: 0, held: 0 };
  readonly #cluster: ChaosCluster;
  readonly #deps: MonitorDeps;
  #lostQuorumAt: number | undefined;

  constructor(cluster: ChaosCluster, deps: MonitorDeps) {
    super();
    this.#cluster = cluster;
    this.#deps = deps;
    // Polls each node separately, so that an unresponsive one does not delay the others' timestamps.
    for (const node of cluster.nodes) this.repeat(async () => await this.#poll(node), leaderPollMs);
    this.repeat(() => this.#onQuorum(cluster.hasMajority), quorumPollMs);
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.#onQuorum(true);
  }

  async #poll(node: ChaosNode): Promise<void> {
    const status = (await this.#cluster.statusOf(node))?.status;
    if (status?.role === 'leader' && status.term > (this.leaders.at(-1)?.term ?? 0)) {
      this.leaders.push({ at: this.#deps.now(), node: node.name, term: status.term });
    }
    if (status?.role === 'follower') this.leases.asked += 1;
    if (status?.holdsReadLease === true) this.leases.held += 1;
  }

  #onQuorum(hasQuorum: boolean): void {
    const now = this.#deps.now();
    if (!hasQuorum) {
      this.#lostQuorumAt ??= now;
      this.#deps.onNoQuorum(now);
    } else if (this.#lostQuorumAt !== undefined) {
      this.noQuorum.push({ from: this.#lostQuorumAt, to: now });
      this.#lostQuorumAt = undefined;
    }
  }
}
