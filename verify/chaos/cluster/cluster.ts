/**
 * The real processes of a chaos run, with a proxy link between each pair. A machine keeps its name and ports when its
 * node is replaced.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { AdminClient, KvorumCallError, KvorumClient } from '../../../client/core/index.ts';
import type { AdminChange, NodeStatus } from '../../../api/index.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import type { ClusterView } from '../../../tools/doctor/index.ts';
import {
  electionTimeoutFor,
  planJoiningNode,
  planNodes,
  poll,
  portsOf,
  redirectConnections,
  roundTripBetween,
} from '../../../tools/launcher/index.ts';
import type { ClusterShape, NodePlan } from '../../../tools/launcher/index.ts';
import { ChaosNode, installedMessage } from './chaos-node.ts';
import type { ChaosNodeOptions } from './chaos-node.ts';
import { noFaults } from './conditions.ts';
import { Network, clientsParty } from './network.ts';
import type { ProxyStall } from './network.ts';
import { countSpareVoters } from './quorum.ts';
import { placeMachines, planReplica, regions } from './regions.ts';
import type { ReplicaPlan } from './regions.ts';

const statusMs = 1000;
const pollMs = 100;
const changeMsMax = 60_000;

type RunShape = ClusterShape & { readonly hasRegions?: boolean };

export type ChaosClusterOptions = RunShape & {
  readonly seed: number;
  readonly directory: string;
  readonly token: string;
};

export type ChaosClusterDeps = Pick<ChaosNodeOptions, 'onHealth' | 'onUnexpectedExit'> & {
  readonly clock: Clock;
  readonly onProxyStall: (stall: ProxyStall) => void;
};

/** The cluster did not reach an expected state in time. */
export class WaitTimeoutError extends Error {
  override readonly name = 'WaitTimeoutError';
}

export type RespondingNode = { readonly node: ChaosNode; readonly status: NodeStatus };

type Route = { readonly name: string; readonly endpoint: string; readonly httpUrl: string };

export class ChaosCluster {
  readonly network: Network;
  /** Fault-free routes to the machines, for status, health and admin requests. */
  readonly watcherRoutes: Route[] = [];
  readonly #options: ChaosClusterOptions;
  readonly #deps: ChaosClusterDeps;
  /** The plan of each machine's first node. */
  readonly #plans: readonly NodePlan[];
  readonly #replicaPlan: ReplicaPlan | undefined;
  /** By machine name. Empty in a run without regions. */
  readonly #regions: ReadonlyMap<string, string>;
  /** The voters, then the replica. */
  readonly machines: ChaosNode[] = [];
  #statusClient: KvorumClient | undefined;
  /** How many nodes each machine has had, if it lost its disk. */
  readonly #generations = new Map<string, number>();

  /** Starts all nodes and waits for a leader. */
  static async start(options: ChaosClusterOptions, deps: ChaosClusterDeps): Promise<ChaosCluster> {
    const cluster = new ChaosCluster(options, deps);
    try {
      await cluster.#bootstrap();
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  private constructor(options: ChaosClusterOptions, deps: ChaosClusterDeps) {
    this.#options = options;
    this.#deps = deps;
    const { seed, directory, hasRegions = false } = options;
    mkdirSync(directory, { recursive: true });
    this.network = new Network({
      seed,
      directory,
      onStall: deps.onProxyStall,
      onFailure: (how) => deps.onUnexpectedExit('proxies', { how, isDamaged: false, bug: how }),
    });
    this.#plans = planNodes(options, directory);
    this.#replicaPlan = hasRegions ? planReplica(options, directory, this.#plans) : undefined;
    this.#regions = hasRegions ? placeMachines(this.#plans) : new Map();
  }

  /** The machines of the voters. */
  get nodes(): readonly ChaosNode[] {
    return this.machines.slice(0, this.#plans.length);
  }

  get replica(): ChaosNode | undefined {
    return this.machines[this.#plans.length];
  }

  regionOf({ name }: ChaosNode): string | undefined {
    return this.#regions.get(name);
  }

  get replicaEndpoint(): string | undefined {
    return this.#replicaPlan?.grpcAddress;
  }

  /** The gRPC addresses for clients. */
  get endpoints(): readonly string[] {
    return this.#plans.map(({ grpcAddress }) => grpcAddress);
  }

  get token(): string {
    return this.#options.token;
  }

  get httpUrls(): readonly string[] {
    return this.#plans.map(({ httpUrl }) => httpUrl);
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

  /** Counts the snapshot installs in all logs. */
  countInstalls(): number {
    const { directory } = this.#options;
    return readdirSync(directory)
      .filter((name) => name.endsWith('.log'))
      .flatMap((name) =>
        readFileSync(join(directory, name), 'utf8').split(installedMessage).slice(1),
      ).length;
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

  /** Waits until every node runs, knows a leader, and has applied what is committed now. */
  async recovered(timeoutMs: number): Promise<void> {
    const { status: leading } = await this.leader(timeoutMs);
    await this.until('all nodes to catch up', timeoutMs, async () => {
      const statuses = await this.statuses();
      const areAll = statuses.length === this.nodes.length;
      const haveCaughtUp = statuses.every(
        ({ status }) => status.appliedIndex >= leading.commitIndex && status.leaderId !== undefined,
      );
      return (areAll && haveCaughtUp) || undefined;
    });
    for (const node of this.nodes) node.onCaughtUp();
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
  wipe({ nodeName }: ChaosNode): void {
    rmSync(join(this.#options.directory, nodeName), { recursive: true, force: true });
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
      const admin = new AdminClient(options, { clock: this.#deps.clock });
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
    const { basePort, directory } = this.#options;
    const ports = portsOf(basePort, this.nodes.indexOf(node));
    const members = this.#plans.filter((plan) => plan.name !== node.name);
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

  /** Removes all node and link faults. */
  heal(): void {
    this.network.heal();
    for (const node of this.machines) {
      node.conditions = noFaults;
      node.resume();
      node.start();
    }
  }

  async close(): Promise<void> {
    this.#statusClient?.close();
    await Promise.all(this.machines.map(async (node) => await node.kill()));
    await this.network.close();
  }

  async #bootstrap(): Promise<void> {
    const { token, directory } = this.#options;
    const { clock, onHealth, onUnexpectedExit } = this.#deps;
    writeFileSync(this.#tokenPath, `${token}\n`, { mode: 0o600 });
    const plans = [...this.#plans, ...(this.#replicaPlan === undefined ? [] : [this.#replicaPlan])];
    const clients = new Map<number, number>();
    for (const { name, ports } of plans) {
      const [http, grpc] = ports;
      for (const port of [http, grpc]) {
        clients.set(port, await this.network.open(clientsParty, name, port));
      }
      this.watcherRoutes.push({
        name,
        endpoint: `127.0.0.1:${await this.network.open('watcher', name, grpc)}`,
        httpUrl: `http://127.0.0.1:${await this.network.open('watcher', name, http)}`,
      });
    }
    for (const { name } of plans) {
      const redirects = await this.#linkToPeers(name, plans);
      this.machines.push(new ChaosNode({ name, directory, redirects, onHealth, onUnexpectedExit }));
    }
    this.#statusClient = new KvorumClient(
      { endpoints: this.#statusEndpoints, timeoutMs: statusMs },
      { clock },
    );
    for (const [position, { name, args }] of plans.entries()) {
      this.machines[position]?.begin(name, [...args, ...this.#flagsOf(name)]);
    }
    // Redirects in this process, so that clients also use the links when they follow a leader hint.
    redirectConnections((port) => clients.get(port));
    await this.leader();
    if (this.#regions.size === 0) return;
    await this.setReadLeases(regions);
    await this.until('read leases under a leader in the first region', changeMsMax, async () => {
      const settled = (await this.statuses(this.machines)).filter(({ node, status }) =>
        status.role === 'leader' ? this.regionOf(node) === regions[0] : status.holdsReadLease,
      );
      return settled.length === this.machines.length || undefined;
    });
  }

  /** Returns the port of the link in front of each peer port. */
  async #linkToPeers(
    name: string,
    plans: readonly Pick<NodePlan, 'name' | 'ports'>[],
  ): Promise<Record<number, number>> {
    const redirects: Record<number, number> = {};
    for (const { name: other, ports } of plans) {
      if (other === name) continue;
      redirects[ports[2]] = await this.network.open(name, other, ports[2]);
      const [from, to] = [this.#regions.get(name), this.#regions.get(other)];
      if (from === undefined || to === undefined) continue;
      this.network.setDistance(name, other, roundTripBetween(from, to) / 2);
    }
    return redirects;
  }

  #flagsOf(machine: string): readonly string[] {
    // Logs are compacted every second or two, so a lagging node soon needs a snapshot.
    const flags = [`--token-file=${this.#tokenPath}`, '--compact-after=300', '--auto-heal'];
    const region = this.#regions.get(machine);
    if (region === undefined) return flags;
    return [...flags, `--region=${region}`, `--election-timeout=${this.electionTimeoutMs}ms`];
  }

  get #tokenPath(): string {
    return join(this.#options.directory, 'token');
  }
}

/** Returns all ports of a run. They must be free, or the run would mistake another cluster for its own. */
export function portsOfRun({ nodes, basePort, hasRegions = false }: RunShape): readonly number[] {
  return planNodes({ nodes: hasRegions ? nodes + 1 : nodes, basePort }, '').flatMap(
    ({ ports }) => ports,
  );
}
