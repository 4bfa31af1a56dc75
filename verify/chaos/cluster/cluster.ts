/** One Raft group of a chaos run. A machine keeps its name and ports when its node is replaced. */
import { rmSync } from 'node:fs';
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import { AdminClient, KvorumCallError, KvorumClient } from '../../../client/core/index.ts';
import type { AdminChange, NodeStatus } from '../../../api/index.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import type { ClusterView } from '../../../tools/doctor/index.ts';
import { electionTimeoutFor, planJoiningNode, poll } from '../../../tools/launcher/index.ts';
import type { ClusterShape, NodePlan } from '../../../tools/launcher/index.ts';
import type { ChaosNode } from './chaos-node.ts';
import type { Network } from './network.ts';
import { countSpareVoters } from './quorum.ts';
import { placeMachines, planReplica, regions } from './regions.ts';
import type { ReplicaPlan } from './regions.ts';
import { respondsOk } from './responds-ok.ts';

const statusMs = 1000;
const pollMs = 100;
const changeMsMax = 60_000;
/** A node has caught up if it applies a commit within this time. */
const lagMsMax = 2000;

type ChaosClusterOptions = ClusterShape & {
  readonly name: string;
  readonly plans: readonly NodePlan[];
  readonly hasRegions?: boolean;
  readonly directory: string;
  readonly token: string;
  readonly tokenPath: string;
};

/** The cluster did not reach an expected state in time. */
export class WaitTimeoutError extends Error {
  override readonly name = 'WaitTimeoutError';
}

export type RespondingNode = { readonly node: ChaosNode; readonly status: NodeStatus };

type Route = { readonly name: string; readonly endpoint: string; readonly httpUrl: string };

export class ChaosCluster {
  readonly name: string;
  /** Known after `start`. */
  clusterId = '';
  /** Opens a database that never leaves this group. */
  token: string;
  readonly network: Network;
  /** Fault-free routes to the machines, for status, health and admin requests. */
  readonly watcherRoutes: Route[] = [];
  readonly #options: ChaosClusterOptions;
  readonly #clock: Clock;
  /** The plan of each voter's first node. */
  readonly plans: readonly NodePlan[];
  readonly #replicaPlan: ReplicaPlan | undefined;
  /** By machine name. Empty in a run without regions. */
  readonly #regions: ReadonlyMap<string, string>;
  /** The voters, then the replica. */
  readonly machines: ChaosNode[] = [];
  #statusClient: KvorumClient | undefined;
  /** How many nodes each machine has had, if it lost its disk. */
  readonly #generations = new Map<string, number>();

  /** `Testbed` adds the machines and their routes. */
  constructor(options: ChaosClusterOptions, network: Network, clock: Clock) {
    const { directory, hasRegions = false } = options;
    this.#options = options;
    this.#clock = clock;
    this.name = options.name;
    this.token = options.token;
    this.network = network;
    this.plans = options.plans;
    this.#replicaPlan = hasRegions ? planReplica(options, directory, this.plans) : undefined;
    this.#regions = hasRegions ? placeMachines(this.plans) : new Map();
  }

  /** In the order of `machines`. */
  get machinePlans(): readonly ReplicaPlan[] {
    return [...this.plans, ...(this.#replicaPlan === undefined ? [] : [this.#replicaPlan])];
  }

  /** The machines of the voters. */
  get nodes(): readonly ChaosNode[] {
    return this.machines.slice(0, this.plans.length);
  }

  get replica(): ChaosNode | undefined {
    return this.machines[this.plans.length];
  }

  regionOf({ name }: Pick<ChaosNode, 'name'>): string | undefined {
    return this.#regions.get(name);
  }

  get replicaEndpoint(): string | undefined {
    return this.#replicaPlan?.grpcAddress;
  }

  /** The gRPC addresses for clients. */
  get endpoints(): readonly string[] {
    return this.plans.map(({ grpcAddress }) => grpcAddress);
  }

  get electionTimeoutMs(): number {
    return electionTimeoutFor([...this.#regions.values()]);
  }

  get #statusEndpoints(): readonly string[] {
    return this.watcherRoutes.map(({ endpoint }) => endpoint);
  }

  /** Returns what `kvorum status` shows of the voters' machines. */
  async view(): Promise<ClusterView> {
    const status = async (endpoint: string): Promise<NodeStatus> => {
      const node = this.nodes[this.endpoints.indexOf(endpoint)];
      const response = node && (await this.statusOf(node));
      if (response === undefined) throw new Error('no response');
      return response.status;
    };
    return await viewCluster({ status }, this.endpoints);
  }

  /** Returns the status of each node that responds. */
  async statuses(nodes = this.nodes): Promise<readonly RespondingNode[]> {
    const responses = await Promise.all(nodes.map(async (node) => await this.statusOf(node)));
    return responses.filter((response) => response !== undefined);
  }

  /** Returns undefined if `node` does not respond within a second. */
  async statusOf(node: ChaosNode): Promise<RespondingNode | undefined> {
    const endpoint = this.#statusEndpoints[this.machines.indexOf(node)] ?? '';
    const status = await this.#statusClient
      ?.status(endpoint, { timeoutMs: statusMs })
      .catch(() => undefined);
    if (status === undefined) return undefined;
    node.onResponse();
    return { node, status };
  }

  /** Whether some active node is connected to a majority of active nodes. The cluster must then be available. */
  get hasMajority(): boolean {
    const active = this.nodes.filter((node) => node.isActive);
    return countSpareVoters(active, this.nodes.length, this.network) >= 0;
  }

  /** Waits for a leader, and returns the one with the highest term. */
  async leader(timeoutMs = 30_000): Promise<RespondingNode> {
    return await this.until('a leader', timeoutMs, async () => {
      const leaders = (await this.statuses()).filter(({ status }) => status.role === 'leader');
      return leaders.toSorted((a, b) => b.status.term - a.status.term)[0];
    });
  }

  /** Waits until every node runs, knows a leader, and keeps up with the leader. */
  async recovered(timeoutMs: number): Promise<void> {
    let { commitIndex } = (await this.leader(timeoutMs)).status;
    let committedAt = this.#clock.monotonic();
    await this.until('all nodes to catch up', timeoutMs, async () => {
      const statuses = await this.statuses();
      const areAll = statuses.length === this.nodes.length;
      const haveCaughtUp = statuses.every(
        ({ status }) => status.appliedIndex >= commitIndex && status.leaderId !== undefined,
      );
      if (!areAll || !haveCaughtUp) return undefined;
      if (this.#clock.monotonic() - committedAt <= lagMsMax) return true;
      // After a long wait the node lacks the writes of that wait, and the next fault could leave no quorum that commits.
      ({ commitIndex } = (await this.leader(timeoutMs)).status);
      committedAt = this.#clock.monotonic();
      return undefined;
    });
    for (const node of this.nodes) node.onCaughtUp();
  }

  /** Waits until every node is a voter in its own view. */
  async allVote(timeoutMs: number): Promise<void> {
    for (const node of this.nodes) await this.votes(node, timeoutMs);
  }

  async votes(node: ChaosNode, timeoutMs: number): Promise<void> {
    await this.until(`${node.name} to vote again`, timeoutMs, async () => {
      const status = (await this.statusOf(node))?.status;
      return status?.members.find(
        ({ id, standing }) => id === status.nodeId && standing === 'voter',
      );
    });
  }

  /** Waits until `node` has checked all its files. */
  async scrub(node: ChaosNode): Promise<void> {
    const address = this.#statusEndpoints[this.machines.indexOf(node)] ?? '';
    await this.until(`${node.name} to start`, changeMsMax, async () => await this.statusOf(node));
    await this.#retry(`a scrub of ${node.name}`, async (admin) => {
      await admin.scrub(address, { start: true });
      await this.until(`${node.name} to finish its scrub`, changeMsMax, async () => {
        const { isRunning, damagedCount } = await admin.scrub(address, { start: false });
        return (!isRunning && damagedCount === 0) || undefined;
      });
    });
  }

  /** Waits until every machine passes `/readyz`. */
  async ready(timeoutMs: number): Promise<void> {
    for (const { name, httpUrl } of this.watcherRoutes)
      await this.until(
        `${name} to be ready`,
        timeoutMs,
        async () => (await respondsOk(`${httpUrl}/readyz`)) || undefined,
      );
  }

  /** Polls until `probe` returns a value. Rejects with `WaitTimeoutError`. */
  async until<T>(
    what: string,
    timeoutMs: number,
    probe: () => Promise<T | undefined> | T | undefined,
  ): Promise<T> {
    const value = await poll(probe, { timeoutMs, intervalMs: pollMs });
    if (value === undefined)
      throw new WaitTimeoutError(`timed out after ${timeoutMs} ms waiting for ${what}`);
    return value;
  }

  /**
   * Returns false if the member does not exist, perhaps because an earlier attempt succeeded and its response was lost.
   */
  async change(change: AdminChange): Promise<boolean> {
    return await this.#retry(`a membership change (${change.kind})`, async (admin) => {
      await admin.changeMembership({ change, basedOn: asLogIndex(0), force: false });
    });
  }

  async setReadLeases(readLeaseRegions: readonly string[]): Promise<void> {
    await this.#retry('a change of placement', async (admin) => {
      await admin.setPlacement({ leaderRegions: regions, readLeaseRegions });
    });
  }

  /** Deletes the data directory. The node must have exited. */
  wipe({ dataDirectory }: ChaosNode): void {
    rmSync(dataDirectory, { recursive: true, force: true });
  }

  async transferLeadership(): Promise<void> {
    await this.#retry('a leadership transfer', async (admin) => {
      await admin.transferLeadership(undefined);
    });
  }

  /**
   * Retries for up to a minute, because the cluster may lack a leader or have a slow voter. Returns false if the member
   * does not exist.
   */
  async #retry(what: string, work: (admin: AdminClient) => Promise<void>): Promise<boolean> {
    return await this.until(what, changeMsMax, async () => {
      const options = { endpoints: this.#statusEndpoints, timeoutMs: 10_000 };
      const admin = new AdminClient(options, { clock: this.#clock });
      try {
        await work(admin);
        return true;
      } catch (error) {
        if (!(error instanceof KvorumCallError)) throw error;
        return error.code === 'MEMBER_NOT_FOUND' ? false : undefined;
      } finally {
        admin.close();
      }
    });
  }

  /** Simulates a lost disk: removes the machine's node from the cluster and joins a new, empty one in its place. */
  async replace(node: ChaosNode): Promise<void> {
    await node.kill();
    await this.change({ kind: 'remove', member: node.nodeName });
    const generation = (this.#generations.get(node.name) ?? 1) + 1;
    this.#generations.set(node.name, generation);
    const name = `${node.name}-${generation}`;
    const { directory } = this.#options;
    const ports = this.plans[this.nodes.indexOf(node)]?.ports;
    invariant(ports !== undefined, 'only a voter is replaced');
    const members = this.plans.filter((plan) => plan.name !== node.name);
    const flags = this.#flagsOf(node.name);
    node.begin(name, planJoiningNode({ name, ports, members }, directory, flags).args);
  }

  /**
   * Completes interrupted membership changes, so that every machine has a voter. Rejects with `WaitTimeoutError` if the
   * cluster accepts none.
   */
  async restoreVoters(): Promise<void> {
    for (const node of this.nodes) {
      // Promoting a voter changes nothing.
      const isMember = await this.change({ kind: 'promote', member: node.nodeName });
      if (!isMember) await this.replace(node);
    }
  }

  async close(): Promise<void> {
    this.#statusClient?.close();
    await Promise.all(this.machines.map(async (node) => await node.kill()));
  }

  /** Starts all nodes and waits for a leader. */
  async start(): Promise<void> {
    this.#statusClient = new KvorumClient(
      { endpoints: this.#statusEndpoints, timeoutMs: statusMs },
      { clock: this.#clock },
    );
    for (const [position, { name, args }] of this.machinePlans.entries()) {
      this.machines[position]?.begin(name, [...args, ...this.#flagsOf(name)]);
    }
    this.clusterId = (await this.leader()).status.clusterId ?? '';
    if (this.#regions.size === 0) return;
    await this.setReadLeases(regions);
    await this.until('read leases under a leader in the first region', changeMsMax, async () => {
      const settled = (await this.statuses(this.machines)).filter(({ node, status }) =>
        status.role === 'leader' ? this.regionOf(node) === regions[0] : status.holdsReadLease,
      );
      return settled.length === this.machines.length || undefined;
    });
  }

  #flagsOf(machine: string): readonly string[] {
    // Logs are compacted every second or two, so a lagging node soon needs a snapshot.
    const flags = [`--token-file=${this.#options.tokenPath}`, '--compact-after=300', '--auto-heal'];
    const region = this.#regions.get(machine);
    if (region === undefined) return flags;
    return [...flags, `--region=${region}`, `--election-timeout=${this.electionTimeoutMs}ms`];
  }
}
