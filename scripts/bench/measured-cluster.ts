/**
 * Runs workloads against a cluster, at its leader, a follower or all nodes, and measures their server cost. The load comes from
 * the load generator, over KV Connect, or through the client library.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { serialize } from 'node:v8';

import { invariant } from '../../base/invariant.ts';
import { openKv } from '../../client/index.ts';
import {
  runLoad,
  workloadNames,
  type LoadResult,
  type LoadTarget,
  type MeasuredTime,
  type NextOperation,
  type Operation,
  type WorkloadName,
} from '../../cmd/bench/index.ts';
import type { LoadClient } from '../../net/grpc/load-client.ts';
import { stateMachineDefaults } from '../../storage/index.ts';
import {
  BenchCluster,
  clock,
  connectTo,
  random,
  valueBytes,
  type BenchClusterOptions,
  type ClusterName,
} from './cluster.ts';
import { isReadOnly, type Case, type DataSet, type Subject } from './cases.ts';
import { clientWatches, runClientConsumers, runClientLoad } from './load/client-load.ts';
import type { Run } from './comparison.ts';
import { etcdPrefixWatch, etcdWatch } from './load/etcd-dialect.ts';
import { compactEtcd } from './etcd-nodes.ts';
import {
  connectDialect,
  connectEnqueue,
  connectWatches,
  openConnectAccess,
  type ConnectAccess,
} from './load/kv-connect.ts';
import { cpuUs, residentMiB } from './processes.ts';
import { PlainClient } from './load/plain-client.ts';
import {
  enqueue,
  messageOf,
  runConsumers,
  runDequeueLoad,
  type DequeueLoad,
} from './load/queue-load.ts';
import {
  kvorumPrefixWatch,
  kvorumWatch,
  openGrpcWatches,
  runWatchLoad,
  type Watches,
} from './load/watch-load.ts';
import { startCalls } from './load/workloads.ts';
import { timeUntilServing } from './restart.ts';

/** A cluster is idle when it uses less than `coreShareMax` of a core for `ms`. */
const idle = { ms: 300, coreShareMax: 0.3, waitMsMax: 30_000 };
/** An idle node starts its last checkpoint within two intervals, unless one is in progress. */
const lastCheckpointMs = 2 * stateMachineDefaults.checkpointIntervalMs;

/** The compactor notices a pause in the writes within two of its ticks. */
const collectionMs = 6000;
const prefixWriters = 16;

type Options = DataSet & {
  /** Calls go to all nodes in turn, instead of to the leader. */
  readonly isSpread?: boolean;
};

export type Connections = { readonly count: number; readonly protocol: 'http1' | 'http2' };
const usualConnections: Connections = { count: 4, protocol: 'http2' };

export class MeasuredCluster {
  readonly name: ClusterName;
  readonly #cluster: BenchCluster;
  readonly #options: Options;
  #access: ConnectAccess | undefined = undefined;
  /** Since the nodes last started. */
  #wasWritten = true;

  /** Starts a cluster and preloads `keys` keys, which the workloads read and write. */
  static async start(
    name: ClusterName,
    options: BenchClusterOptions & Options,
  ): Promise<MeasuredCluster> {
    const cluster = new BenchCluster(name, options);
    await cluster.fill(options.keys, options.hasMixedSizes);
    return new MeasuredCluster(cluster, options);
  }

  private constructor(cluster: BenchCluster, options: Options) {
    this.name = cluster.name;
    this.#cluster = cluster;
    this.#options = options;
  }

  /** User and system time of all nodes since they started. */
  get cpuUs(): number {
    return cpuUs(this.#cluster.pids);
  }

  get pids(): readonly number[] {
    return this.#cluster.pids;
  }

  get httpUrls(): readonly string[] {
    return this.#cluster.httpUrls;
  }

  /** Waits for background work such as compactions, which would take CPU from the next run. */
  async settle(): Promise<void> {
    for (let waitedMs = 0; waitedMs < idle.waitMsMax; waitedMs += idle.ms) {
      const before = this.cpuUs;
      await sleep(idle.ms);
      if (this.cpuUs - before < idle.coreShareMax * idle.ms * 1000) return;
    }
  }

  /**
   * Like `settle`, but also waits for a checkpoint that has not started yet. Call it before measuring another cluster.
   */
  async quiesce(): Promise<void> {
    if (this.name === 'kvorum' && this.#wasWritten)
      await sleep(lastCheckpointMs + (this.#options.isGrowing === true ? collectionMs : 0));
    await this.settle();
  }

  /** `isContinuation` marks a further slice of the previous run, which skips the reset of etcd. */
  async measure(
    subject: Subject,
    one: Case,
    time: MeasuredTime & { readonly isContinuation?: boolean },
    connections: Connections = usualConnections,
  ): Promise<Run> {
    if (time.isContinuation !== true) await this.#resetEtcd(one);
    await this.settle();
    const leader = await this.#cluster.findLeader();
    const { endpoints } = this.#cluster;
    const follower = endpoints.find((each) => each !== leader);
    invariant(follower !== undefined, 'a cluster has followers');
    const usual = this.#options.isSpread === true ? endpoints : [leader];
    const nodes = subject === 'follower' || one.workload === 'first-second' ? [follower] : usual;
    let cpuAtStart = 0;
    const onMeasure = (): void => {
      time.onMeasure?.();
      cpuAtStart = this.cpuUs;
    };
    const load = { ...one, ...time, onMeasure };
    const result = await this.#load(subject, load, { nodes, leader, follower, connections });
    const serverCpu = this.cpuUs - cpuAtStart;
    return {
      cluster: subject,
      ...one,
      ...result,
      serverCpuUs: Math.round((serverCpu / Math.max(1, result.operations)) * 10) / 10,
      memoryMiB: Math.round(Math.max(...this.pids.map((pid) => residentMiB(pid, 'VmRSS')))),
    };
  }

  /** Adds a node to Kvorum, and times it until it serves. */
  async join(): Promise<LoadResult> {
    const { dialect } = this.#cluster;
    return await timeUntilServing(() => this.#cluster.join().endpoint, {
      dialect,
      intervalMs: 200,
    });
  }

  async #restart(load: Load, { follower }: Route): Promise<LoadResult> {
    await this.#cluster.stop(follower, 'SIGTERM');
    const spawn = (): string => {
      this.#cluster.start(follower);
      load.onMeasure?.();
      return follower;
    };
    return await timeUntilServing(spawn, { dialect: this.#cluster.dialect, intervalMs: 10 });
  }

  /**
   * Compacts and restarts etcd after writes. Older versions copy a buffer for each read that is as large as the biggest
   * write burst since their start (https://github.com/etcd-io/etcd/pull/12933), which would cut their reads to a
   * quarter.
   */
  async #resetEtcd({ workload }: Case): Promise<void> {
    if (this.name === 'etcd' && this.#wasWritten && this.#options.isGrowing !== true) {
      const leader = await this.#cluster.findLeader();
      const settle = async (): Promise<void> => await this.settle();
      await compactEtcd(this.#cluster.endpoints, { clock, leader, settle });
      await this.#cluster.restartEtcd();
    }
    this.#wasWritten = !isReadOnly(workload);
  }

  async #load(subject: Subject, load: Load, route: Route): Promise<LoadResult> {
    if (subject === 'client') return await this.#loadThroughClient(load, route);
    if (subject === 'connect') return await this.#loadOverConnect(load, route);
    return await this.#loadOverGrpc(load, route);
  }

  async #loadOverGrpc(load: Load, route: Route): Promise<LoadResult> {
    const { dialectFor, endpoints } = this.#cluster;
    const { workload } = load;
    const { leader, connections } = route;
    if (workload === 'restart') return await this.#restart(load, route);
    if (workload === 'first-second') {
      await this.#restart(load, route);
      const mixed = { ...load, workload: 'mixed', warmupMs: 0, durationMs: 1000 } as const;
      return await this.#loadOverGrpc(mixed, route);
    }
    if (workload === 'watch' || workload === 'prefix-watch') {
      const watchDialect = watchDialects[workload][this.name];
      return await this.#writeWatched(load, route, await openGrpcWatches(endpoints, watchDialect));
    }
    if (workload === 'dequeue') {
      const consumers = { ...load, endpoint: leader, connections: connections.count };
      return await this.#dequeue(
        load,
        route,
        async (onHandled) => await runConsumers(consumers, { clock, onHandled }),
      );
    }
    const next =
      workload === 'enqueue'
        ? always(enqueue(valueBytes, 1))
        : startCalls(workload, this.#options.keys, { dialectFor, random });
    return await this.#withClient(
      route,
      async (client) => await runLoad(next, load, { client, clock }),
    );
  }

  /** The client gets all endpoints and finds the leader itself. */
  async #loadThroughClient(load: Load, route: Route): Promise<LoadResult> {
    const { keys } = this.#options;
    const { workload } = load;
    const kv = await openKv({ endpoints: this.#cluster.endpoints });
    try {
      if (workload === 'watch') return await this.#writeWatched(load, route, clientWatches(kv));
      if (workload === 'dequeue') {
        return await this.#dequeue(
          load,
          route,
          async (onHandled) => await runClientConsumers(load, { kv, clock, onHandled }),
        );
      }
      const shape = { keys, valueBytes };
      return await runClientLoad(
        { ...load, workload: basicOf(workload), shape },
        { kv, clock, random },
      );
    } finally {
      kv.close();
    }
  }

  async #loadOverConnect(load: Load, route: Route): Promise<LoadResult> {
    const { nodes, leader, connections } = route;
    this.#access ??= await openConnectAccess(leader);
    const { fields, endpointOf } = this.#access;
    const { protocol } = connections;
    const open = async (at: string, count: number): Promise<PlainClient> =>
      await PlainClient.open({ endpoint: endpointOf(at), fields, protocol, connections: count });
    if (load.workload === 'watch') {
      const clients = await Promise.all(
        this.#cluster.endpoints.map(async (each) => await open(each, 1)),
      );
      return await this.#writeWatched(load, route, connectWatches(clients));
    }
    const workload = basicOf(load.workload);
    const next =
      workload === 'enqueue'
        ? always(connectEnqueue(serialize(messageOf(valueBytes)), clock.wall()))
        : startCalls(workload, this.#options.keys, { dialectFor: connectDialect, random });
    const clients = await Promise.all(
      nodes.map(async (node) => await open(node, connections.count)),
    );
    let count = 0;
    const client: LoadTarget = {
      call: (path, message, handler) =>
        clients[count++ % clients.length]?.call(path, message, handler),
    };
    try {
      return await runLoad(next, load, { client, clock });
    } finally {
      for (const each of clients) each.close();
    }
  }

  /** The writer is always the load generator. */
  async #writeWatched(load: Load, route: Route, watches: Watches): Promise<LoadResult> {
    const { keys } = this.#options;
    const prefix = load.workload === 'prefix-watch' ? { keys, writers: prefixWriters } : undefined;
    const written = { ...load, valueBytes, prefix, dialect: this.#cluster.dialect };
    return await this.#withClient(
      route,
      async (client) => await runWatchLoad(written, { client, watches, clock, random }),
    );
  }

  /** The load generator always fills the queue. */
  async #dequeue(load: Load, route: Route, consume: DequeueLoad['consume']): Promise<LoadResult> {
    const settle = async (): Promise<void> => await this.settle();
    const filled = { ...load, characters: valueBytes, settle, consume };
    return await this.#withClient(
      { ...route, nodes: [route.leader] },
      async (client) => await runDequeueLoad(filled, { client, clock }),
    );
  }

  async #withClient<T>(
    { nodes, connections }: Route,
    use: (client: LoadClient) => Promise<T>,
  ): Promise<T> {
    const client = await connectTo(nodes, connections.count);
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }
}

type Load = Case & MeasuredTime;
/** `nodes` are the endpoints that get the calls. */
type Route = {
  readonly nodes: readonly string[];
  readonly leader: string;
  readonly follower: string;
  readonly connections: Connections;
};

const watchDialects = {
  watch: { etcd: etcdWatch, kvorum: kvorumWatch },
  'prefix-watch': { etcd: etcdPrefixWatch, kvorum: kvorumPrefixWatch },
} as const;

/** Throws unless KV Connect and the client library have the workload. */
function basicOf(workload: Case['workload']): WorkloadName | 'enqueue' {
  const found = [...workloadNames, 'enqueue' as const].find((name) => name === workload);
  if (found === undefined) throw new Error(`${workload} runs only over gRPC`);
  return found;
}

function always(operation: Operation): NextOperation {
  return () => operation;
}
