/** A three-node cluster of Kvorum or etcd on loopback, at default settings, whose nodes can be stopped and restarted one by one. */
import type { NodeStatus } from '../../api/index.ts';
import { openKv } from '../../client/index.ts';
import type { Kv } from '../../client/index.ts';
import { ClusterMonitor } from '../../cmd/bench/cluster-monitor.ts';
import {
  callOnce,
  kvorumDialect,
  startFill,
  type Dialect,
  type LoadTarget,
  type Operation,
} from '../../cmd/bench/index.ts';
import {
  nodeCommand,
  planJoiningNode,
  planNodes,
  portsOf,
  waitFor,
} from '../../tools/launcher/index.ts';
import type { LocalProcess, NodePlan } from '../../tools/launcher/index.ts';
import { ConnectError } from '../../net/socket/errors.ts';
import { fetchEtcdStatus, findEtcdLeader, planEtcdNodes } from './etcd-nodes.ts';
import { etcdDialect } from './load/etcd-dialect.ts';
import { clock, loadAt, random, tryAt } from './load/grpc-load.ts';
import { makeMixedValues, valueBytes } from './load/workloads.ts';
import { settle, type Processes } from './processes.ts';
import { KvorumClient } from '../../client/transport/client.ts';

const defaultBasePort = 25_790;
/** From the ports of etcd to those of Kvorum. */
export const kvorumPortOffset = 722;
const fillMsMax = 3_600_000;
const fillAttemptsMax = 3;
const unconfirmedMax = 1000;
/** A new node of a large cluster must receive a snapshot first. */
const servingMsMax = 1_800_000;
/** A cluster is idle when it uses less than `coreShareMax` of a core for `ms`. */
const idle = { ms: 300, coreShareMax: 0.3, waitMsMax: 30_000 };
const quiet = '--log-level=error';

export type ClusterName = 'etcd' | 'kvorum';

export type BenchClusterOptions = {
  readonly processes: Processes;
  /** Start of the range of about 750 ports that the two databases use. */
  readonly basePort?: number | undefined;
  /** The entries after which a node compacts its log. */
  readonly logEntriesMax?: number;
  /** For Kvorum: another Node.js, its options, flags of `kvorum start`, and the program of another build. */
  readonly runtime?: string | undefined;
  readonly nodeArgs?: readonly string[];
  readonly flags?: readonly string[];
  readonly program?: string | undefined;
};

/** Writes each of `keys` keys once, through the node at `endpoint`. */
export async function fillThrough(
  endpoint: string,
  fill: {
    readonly keys: number;
    readonly dialect: Dialect;
    readonly concurrency: number;
    readonly valueBytes?: number;
    readonly hasMixedSizes?: boolean;
  },
): Promise<void> {
  const { dialect, concurrency } = fill;
  const nextValue = fill.hasMixedSizes === true ? makeMixedValues(random) : undefined;
  const next = startFill({ valueBytes, ...fill }, { dialect, random, nextValue });
  const options = { concurrency, warmupMs: 0, durationMs: fillMsMax };
  // An election fails some commits, which are then sent again.
  const unconfirmed = new Set<Operation>();
  const tracked = (commit: Operation | undefined): Operation | undefined => {
    if (commit === undefined) return undefined;
    unconfirmed.add(commit);
    return {
      ...commit,
      accepts: (message) => commit.accepts(message) && unconfirmed.delete(commit),
    };
  };
  for (let attempt = 1; ; attempt += 1) {
    const again = [...unconfirmed];
    unconfirmed.clear();
    const nextTracked = (): Operation | undefined =>
      unconfirmed.size < unconfirmedMax ? tracked(again.pop() ?? next()) : undefined;
    const { errors } = await loadAt(endpoint, nextTracked, options);
    if (unconfirmed.size === 0) return;
    if (attempt === fillAttemptsMax)
      throw new Error(`filling through ${endpoint} failed: ${JSON.stringify(errors)}`);
  }
}

export class BenchCluster {
  readonly name: ClusterName;
  readonly dialectFor: (valueBytes: number) => Dialect;
  readonly dialect: Dialect;
  readonly endpoints: readonly string[];
  readonly #options: BenchClusterOptions;
  readonly #kvorumPort: number;
  /** Empty for etcd. */
  readonly #plans: readonly NodePlan[] = [];
  /** By endpoint. */
  readonly #commands: ReadonlyMap<string, readonly string[]>;
  readonly #running = new Map<string, LocalProcess>();
  readonly #statusClients = new Map<string, KvorumClient>();
  #nextPosition = 3;

  /** Spawns all nodes without waiting for them. `processes` stops them. */
  constructor(name: ClusterName, options: BenchClusterOptions) {
    const { processes, basePort = defaultBasePort, flags = [], logEntriesMax } = options;
    const compactionFlag = name === 'etcd' ? '--snapshot-count' : '--compact-after';
    const compaction = logEntriesMax === undefined ? [] : [`${compactionFlag}=${logEntriesMax}`];
    this.name = name;
    this.dialectFor = name === 'etcd' ? etcdDialect : kvorumDialect;
    this.dialect = this.dialectFor(valueBytes);
    this.#options = options;
    this.#kvorumPort = basePort + kvorumPortOffset;
    if (name === 'etcd') {
      const nodes = planEtcdNodes((node) => processes.folder(node), basePort);
      this.#commands = new Map(
        nodes.map(({ client, command }) => [client, [...command, ...compaction]]),
      );
    } else {
      this.#plans = planNodes({ nodes: 3, basePort: this.#kvorumPort }, this.#folder, [
        quiet,
        ...compaction,
        ...flags,
      ]);
      this.#commands = new Map(
        this.#plans.map(({ grpcAddress, args }) => [grpcAddress, nodeCommand(args, options)]),
      );
    }
    this.endpoints = [...this.#commands.keys()];
    for (const endpoint of this.endpoints) this.start(endpoint);
  }

  /** Of the nodes that run, in the order of `endpoints`. */
  get pids(): readonly number[] {
    return [...this.#running.values()].flatMap(({ pid, exit }) =>
      exit === undefined ? (pid ?? []) : [],
    );
  }

  /** Empty for etcd. */
  get httpUrls(): readonly string[] {
    return this.#plans.map(({ httpUrl }) => httpUrl);
  }

  start(endpoint: string): void {
    const command = this.#commands.get(endpoint);
    if (command === undefined) throw new Error(`no node at ${endpoint}`);
    const { processes } = this.#options;
    this.#running.set(endpoint, processes.start(command));
  }

  /** Signals a node at once, and resolves when it has exited. */
  async stop(endpoint: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await this.#running.get(endpoint)?.stop(signal);
  }

  /** Spawns another Kvorum node, which joins through the first. `endpoints` and `pids` do not include it. */
  join(flags: readonly string[] = []): { readonly endpoint: string; readonly child: LocalProcess } {
    const { processes } = this.#options;
    const ports = portsOf(this.#kvorumPort, this.#nextPosition++);
    const node = { name: `n${this.#nextPosition}`, ports, members: this.#plans.slice(0, 1) };
    const { grpcAddress: endpoint, args } = planJoiningNode(node, this.#folder, [quiet, ...flags]);
    return { endpoint, child: processes.start(nodeCommand(args, this.#options)) };
  }

  /** Returns undefined while that Kvorum node does not respond. */
  async statusOf(endpoint: string): Promise<NodeStatus | undefined> {
    const client =
      this.#statusClients.get(endpoint) ??
      this.#options.processes.own(
        new KvorumClient({ endpoints: [endpoint], timeoutMs: 1000 }, { clock }),
      );
    this.#statusClients.set(endpoint, client);
    return await client.status(endpoint).catch(() => undefined);
  }

  /** Waits for a leader, and opens the client library. */
  async openKv(options?: { readonly timeoutMs: number }): Promise<Kv> {
    await this.findLeader();
    return await openKv({ endpoints: this.endpoints, ...options });
  }

  async kill(): Promise<void> {
    await Promise.all(this.endpoints.map(async (endpoint) => await this.stop(endpoint, 'SIGKILL')));
  }

  /** Restarts all nodes at once, and waits until they serve. */
  async restartAll(): Promise<void> {
    // In a graceful stop, each would spend seconds transferring leadership to nodes that are gone.
    await this.kill();
    for (const endpoint of this.endpoints) this.start(endpoint);
    for (const endpoint of this.endpoints) await this.waitUntilServing(endpoint);
  }

  /** Waits until a strong get at the node finds `key`. */
  async waitUntilServing(endpoint: string, { key = 0, intervalMs = 10 } = {}): Promise<void> {
    const get = async (client: LoadTarget): Promise<true | undefined> =>
      (await callOnce(client, this.dialect.get(key, 'strong'))) === undefined || undefined;
    await waitFor(endpoint, () => tryAt(endpoint, get), { timeoutMs: servingMsMax, intervalMs });
  }

  /** Waits for a leader and returns its endpoint. */
  async findLeader(): Promise<string> {
    return await waitFor(`a leader of ${this.name}`, async () => await this.#tryFindLeader());
  }

  /** Waits for a leader and returns its term. */
  async term(): Promise<number> {
    return await waitFor(`the term of ${this.name}`, async () => {
      const leader = await this.findLeader();
      return (await (this.name === 'etcd' ? fetchEtcdStatus(leader) : this.statusOf(leader)))?.term;
    });
  }

  /** Waits for background work such as compactions, which would take CPU from the next run. */
  async settle(waitMsMax = idle.waitMsMax): Promise<void> {
    await settle(this.pids, { ...idle, waitMsMax });
  }

  /** Writes each of `keys` keys once. */
  async fill(keys: number, hasMixedSizes = false): Promise<void> {
    const fill = { keys, hasMixedSizes, dialect: this.dialect, concurrency: 8 };
    await fillThrough(await this.findLeader(), fill);
  }

  /** Named by port, because two Kvorum clusters may share `processes`. */
  get #folder(): string {
    return this.#options.processes.folder(`kvorum-${this.#kvorumPort}`);
  }

  async #tryFindLeader(): Promise<string | undefined> {
    try {
      if (this.name === 'etcd') return await findEtcdLeader(this.endpoints);
      const monitor = await ClusterMonitor.open(this.endpoints, { clock });
      const nodes = await monitor.sample();
      monitor.close();
      return nodes.find(({ isLeader }) => isLeader)?.grpcAddress;
    } catch (error) {
      if (error instanceof ConnectError) return undefined;
      throw error;
    }
  }
}
