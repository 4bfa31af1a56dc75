/** The processes of several groups, with a proxy between each pair of nodes. Clients reach the nodes directly. */
import { SystemClock } from '../../../base/system.ts';
import { silentLogger } from '../../../base/logger.ts';
import { ClusterClient } from '../../../client/core/index.ts';
import type * as wire from '../../../protos/gen/groups.ts';
import { GroupCaller, networkDialer } from '../../../rpc/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import { ChaosNode } from '../../../verify/chaos/cluster/chaos-node.ts';
import { Network } from '../../../verify/chaos/cluster/network.ts';

/** One way between groups. It makes each step of a move long enough to be hit. */
const distanceMs = 10;
const askMsMax = 500;
const clock = new SystemClock();

export type Group = {
  readonly name: string;
  readonly plans: readonly NodePlan[];
  readonly nodes: ChaosNode[];
  clusterId: string;
  /** The position of the node that last responded as the leader, or of the next to try. */
  leader: number;
};

export class GroupsCluster {
  readonly groups: readonly Group[];
  readonly network: Network;
  /** Calls the first group. */
  readonly admin: ClusterClient;
  /** Those that the run did not cause. */
  readonly exits: string[] = [];
  readonly #directory: string;
  readonly #caller = new GroupCaller(
    clock,
    networkDialer({ kind: 'clear-text' }, { clock, logger: silentLogger }).dialPeer,
  );

  constructor(planned: readonly (readonly NodePlan[])[], directory: string, seed: number) {
    this.#directory = directory;
    this.groups = planned.map((plans, at) => ({
      name: `g${at + 1}`,
      plans,
      nodes: [],
      clusterId: '',
      leader: 0,
    }));
    const onFailure = (how: string): void => void this.exits.push(how);
    this.network = new Network({ seed, directory, onStall: () => undefined, onFailure });
    const endpoints = this.group('g1').plans.map(({ grpcAddress }) => grpcAddress);
    this.admin = new ClusterClient({ endpoints, timeoutMs: 10_000 }, { clock });
  }

  get nodes(): readonly ChaosNode[] {
    return this.groups.flatMap(({ nodes }) => nodes);
  }

  group(name: string): Group {
    const group = this.groups.find((each) => each.name === name);
    if (group === undefined) throw new Error(`there is no group ${name}`);
    return group;
  }

  async start(): Promise<void> {
    for (const { plans, nodes } of this.groups)
      for (const plan of plans) nodes.push(await this.#startNode(plan));
    await this.awaitReady();
    for (const { name, clusterId } of (await this.admin.groups.list()).groups)
      this.group(name).clusterId = clusterId;
    await this.admin.groups.setBalancer(false);
  }

  /** Rejects if a node stays unready, as one does whose state has diverged. */
  async awaitReady(): Promise<void> {
    for (const { name, httpUrl } of this.groups.flatMap(({ plans }) => plans)) {
      const check = async (): Promise<true | undefined> => {
        const response = await fetch(`${httpUrl}/readyz`, { signal: AbortSignal.timeout(5000) });
        await response.arrayBuffer();
        return response.ok || undefined;
      };
      await waitFor(`${name} to be ready`, () => check().catch(() => undefined), {
        timeoutMs: 60_000,
      });
    }
  }

  /** Reads a group's own state, as another group would. Its leader responds after a read barrier. One attempt. */
  async ask(
    group: Group,
    request: Pick<wire.IGroupRequest, 'inspect' | 'report'>,
  ): Promise<wire.GroupResponse | undefined> {
    const { clusterId, plans, leader } = group;
    const message = { ...request, from: clusterId, to: clusterId, timeoutMs: askMsMax };
    const response = await this.#caller.call(plans[leader]?.peerAddress ?? '', message, askMsMax);
    const isServed =
      'id' in response && response.redirect === undefined && response.errorCode === '';
    if (isServed) return response;
    if (group.leader === leader) group.leader = (leader + 1) % plans.length;
    return undefined;
  }

  heal(): void {
    this.network.heal();
    for (const node of this.nodes) {
      node.resume();
      node.start();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.admin.close();
    this.#caller.close();
    await Promise.all(this.nodes.map(async (node) => await node.kill()));
    await this.network.close();
  }

  async #startNode({ name, group, args }: NodePlan): Promise<ChaosNode> {
    const redirects: Record<number, number> = {};
    for (const other of this.groups.flatMap(({ plans }) => plans)) {
      if (other.name === name) continue;
      redirects[other.ports[2]] = await this.network.open(name, other.name, other.ports[2]);
      if (other.group !== group) this.network.setDistance(name, other.name, distanceMs);
    }
    const node = new ChaosNode({
      name,
      directory: this.#directory,
      redirects,
      onHealth: () => undefined,
      onUnexpectedExit: (_, { how }) => void this.exits.push(how),
    });
    node.begin(name, args);
    return node;
  }
}
