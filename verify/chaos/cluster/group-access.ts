/** The runner's calls to a cluster of several groups, over routes without faults. */
import type { Clock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import { ClusterClient } from '../../../client/core/index.ts';
import type * as wire from '../../../protos/gen/groups.ts';
import { GroupCaller, networkDialer } from '../../../rpc/index.ts';
import type { ChaosNode } from './chaos-node.ts';
import type { ChaosCluster } from './cluster.ts';
import type { Testbed } from './testbed.ts';

const askMsMax = 500;

export class GroupAccess {
  readonly testbed: Testbed;
  /** Calls the first group. */
  readonly admin: ClusterClient;
  readonly #caller: GroupCaller;
  /** One for each node of the first group. */
  readonly #firstNodes: readonly ClusterClient[];
  /** The position of the node that last responded as the leader, or of the next to try. */
  readonly #leaders = new Map<ChaosCluster, number>();

  constructor(testbed: Testbed, clock: Clock) {
    this.testbed = testbed;
    const endpoints = testbed.group('g1').watcherRoutes.map(({ endpoint }) => endpoint);
    this.admin = new ClusterClient({ endpoints, timeoutMs: 10_000 }, { clock });
    this.#firstNodes = endpoints.map((endpoint) => this.admin.at([endpoint]));
    const { dialPeer } = networkDialer({ kind: 'clear-text' }, { clock, logger: silentLogger });
    this.#caller = new GroupCaller(clock, dialPeer);
  }

  /** Makes no call, so that a fault can hit a short phase of a move. */
  lastLeaderOf(group: ChaosCluster): ChaosNode | undefined {
    return group.nodes[this.#leaders.get(group) ?? 0];
  }

  /** Returns a client of the node that has just passed a read barrier as the first group's leader. One attempt. */
  async firstLeader(): Promise<ClusterClient | undefined> {
    const first = this.testbed.group('g1');
    const client = this.#firstNodes[this.#leaders.get(first) ?? 0];
    return (await this.ask(first, { report: true })) && client;
  }

  /** Reads a group's own state, as another group would. Its leader responds after a read barrier. One attempt. */
  async ask(
    group: ChaosCluster,
    request: Pick<wire.IGroupRequest, 'inspect' | 'report'>,
  ): Promise<wire.GroupResponse | undefined> {
    const { clusterId, plans } = group;
    const leader = this.#leaders.get(group) ?? 0;
    const message = { ...request, from: clusterId, to: clusterId, timeoutMs: askMsMax };
    const response = await this.#caller.call(plans[leader]?.peerAddress ?? '', message, askMsMax);
    const isServed =
      'id' in response && response.redirect === undefined && response.errorCode === '';
    this.#leaders.set(group, isServed ? leader : (leader + 1) % plans.length);
    return isServed ? response : undefined;
  }

  close(): void {
    this.admin.close();
    this.#caller.close();
  }
}
