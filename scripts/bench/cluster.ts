/** A three-node cluster of Kvorum or etcd on loopback, at default settings, whose nodes can be stopped and restarted one by one. */
import { SystemClock, SystemRandom } from '../../base/system.ts';
import { ClusterMonitor } from '../../cmd/bench/cluster-monitor.ts';
import { kvorumDialect, runLoad, startFill, type Dialect } from '../../cmd/bench/index.ts';
import {
  nodeCommand,
  planJoiningNode,
  planNodes,
  portsOf,
  waitFor,
} from '../../tools/launcher/index.ts';
import type { LocalProcess, NodePlan } from '../../tools/launcher/index.ts';
import { LoadClient } from '../../net/grpc/load-client.ts';
import { ConnectError } from '../../net/socket/errors.ts';
import { findEtcdLeader, isEtcdServing, planEtcdNodes } from './etcd-nodes.ts';
import { etcdDialect } from './load/etcd-dialect.ts';
import { makeMixedValues, valueBytes } from './load/workloads.ts';
import type { Processes } from './processes.ts';

export const clock = new SystemClock();
export const random = new SystemRandom();
export { valueBytes };

const defaultBasePort = 25_790;
/** From the ports of etcd to those of Kvorum. */
const kvorumPortOffset = 722;
const fillMsMax = 3_600_000;
const quiet = '--log-level=error';

export type ClusterName = 'etcd' | 'kvorum';

export type BenchClusterOptions = {
  readonly processes: Processes;
  /** Start of the range of about 750 ports that the two databases use. */
  readonly basePort?: number;
  /** For Kvorum: options of Node.js, flags of `kvorum start`, and the program of another build. */
  readonly nodeArgs?: readonly string[];
  readonly flags?: readonly string[];
  readonly program?: string;
  /** Returns the words to put before a node's command. */
  readonly wrapperOf?: (endpoint: string) => readonly string[];
};

export async function connectTo(
  endpoint: string | readonly string[],
  connections: number,
): Promise<LoadClient> {
  return await LoadClient.open(
    { endpoints: [endpoint].flat(), connectionsPerEndpoint: connections },
    { clock },
  );
}

/** Writes each of `keys` keys once, through the node at `endpoint`. */
export async function fillThrough(
  endpoint: string,
  fill: {
    readonly keys: number;
    readonly dialect: Dialect;
    readonly concurrency: number;
    readonly hasMixedSizes?: boolean;
  },
): Promise<void> {
  const { keys, dialect, concurrency } = fill;
  const client = await connectTo(endpoint, 4);
  const nextValue = fill.hasMixedSizes === true ? makeMixedValues(random) : undefined;
  const next = startFill({ keys, valueBytes }, { dialect, random, nextValue });
  const options = { concurrency, warmupMs: 0, durationMs: fillMsMax };
  const { errors } = await runLoad(next, options, { client, clock }).finally(() => client.close());
  if (Object.keys(errors).length > 0)
    throw new Error(`filling through ${endpoint} failed: ${JSON.stringify(errors)}`);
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

  /** Spawns all nodes without waiting for them. `processes` stops them. */
  constructor(name: ClusterName, options: BenchClusterOptions) {
    const { processes, basePort = defaultBasePort, flags = [] } = options;
    this.name = name;
    this.dialectFor = name === 'etcd' ? etcdDialect : kvorumDialect;
    this.dialect = this.dialectFor(valueBytes);
    this.#options = options;
    this.#kvorumPort = basePort + kvorumPortOffset;
    if (name === 'etcd') {
      const nodes = planEtcdNodes((node) => processes.folder(node), basePort);
      this.#commands = new Map(nodes.map(({ client, args }) => [client, ['etcd', ...args]]));
    } else {
      this.#plans = planNodes({ nodes: 3, basePort: this.#kvorumPort }, this.#folder, [
        quiet,
        ...flags,
      ]);
      this.#commands = new Map(
        this.#plans.map(({ grpcAddress, args }) => [grpcAddress, nodeCommand(args, options)]),
      );
    }
    this.endpoints = [...this.#commands.keys()];
    for (const endpoint of this.endpoints) this.start(endpoint);
  }

  /** In the order of `endpoints`. */
  get pids(): readonly number[] {
    return [...this.#running.values()].flatMap(({ pid }) => pid ?? []);
  }

  /** Empty for etcd. */
  get httpUrls(): readonly string[] {
    return this.#plans.map(({ httpUrl }) => httpUrl);
  }

  /** Empty for etcd. */
  get dataDirectories(): readonly string[] {
    return this.#plans.map(({ directory }) => directory);
  }

  start(endpoint: string): void {
    const command = this.#commands.get(endpoint);
    if (command === undefined) throw new Error(`no node at ${endpoint}`);
    const { processes, wrapperOf } = this.#options;
    this.#running.set(endpoint, processes.start([...(wrapperOf?.(endpoint) ?? []), ...command]));
  }

  /** Signals a node at once, and resolves when it has exited. */
  async stop(endpoint: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await this.#running.get(endpoint)?.stop(signal);
  }

  /** Spawns a fourth Kvorum node, which joins through the first. `endpoints` and `pids` do not include it. */
  join(): { readonly endpoint: string; readonly child: LocalProcess } {
    const node = {
      name: 'n4',
      ports: portsOf(this.#kvorumPort, 3),
      members: this.#plans.slice(0, 1),
    };
    const { grpcAddress, args } = planJoiningNode(node, this.#folder, [quiet]);
    return {
      endpoint: grpcAddress,
      child: this.#options.processes.start(nodeCommand(args, this.#options)),
    };
  }

  /** Restarts all etcd nodes at once, and waits until they serve. */
  async restartEtcd(): Promise<void> {
    // In a graceful stop, each would spend seconds transferring leadership to nodes that are gone.
    await Promise.all(this.endpoints.map(async (endpoint) => await this.stop(endpoint, 'SIGKILL')));
    for (const endpoint of this.endpoints) this.start(endpoint);
    for (const endpoint of this.endpoints) {
      await waitFor(
        `etcd at ${endpoint}`,
        async () => (await isEtcdServing(endpoint, { clock })) || undefined,
      );
    }
  }

  /** Waits for a leader and returns its endpoint. */
  async findLeader(): Promise<string> {
    return await waitFor(`a leader of ${this.name}`, async () => await this.#tryFindLeader());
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
      if (this.name === 'etcd') return await findEtcdLeader(this.endpoints, { clock });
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
