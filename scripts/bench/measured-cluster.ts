/**
 * Runs workloads against a cluster, at its leader or a follower, and measures their server cost. The load comes from
 * the load generator, over KV Connect, or through the client library.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { serialize } from 'node:v8';

import { invariant } from '../../base/invariant.ts';
import { openKv } from '../../client/index.ts';
import {
  runLoad,
  startWorkload,
  type LoadResult,
  type MeasuredTime,
  type NextOperation,
  type Operation,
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
import { clientWatches, runClientConsumers, runClientLoad } from './load/client-load.ts';
import { isReadOnly, type Case, type Run, type Subject } from './comparison.ts';
import { etcdWatch } from './load/etcd-dialect.ts';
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
import { kvorumWatch, openGrpcWatches, runWatchLoad, type Watches } from './load/watch-load.ts';

/** A cluster is idle when it uses less than `coreShareMax` of a core for `ms`. */
const idle = { ms: 300, coreShareMax: 0.3, waitMsMax: 30_000 };
/** An idle node starts its last checkpoint within two intervals, unless one is in progress. */
const lastCheckpointMs = 2 * stateMachineDefaults.checkpointIntervalMs;

export type Connections = { readonly count: number; readonly protocol: 'http1' | 'http2' };
const usualConnections: Connections = { count: 4, protocol: 'http2' };

export class MeasuredCluster {
  readonly name: ClusterName;
  readonly #cluster: BenchCluster;
  readonly #keys: number;
  #access: ConnectAccess | undefined = undefined;
  /** Since the nodes last started. */
  #wasWritten = true;

  /** Starts a cluster and preloads `keys` keys, which the workloads read and write. */
  static async start(
    name: ClusterName,
    options: BenchClusterOptions & { readonly keys: number },
  ): Promise<MeasuredCluster> {
    const cluster = new BenchCluster(name, options);
    await cluster.fill(options.keys);
    return new MeasuredCluster(cluster, options.keys);
  }

  private constructor(cluster: BenchCluster, keys: number) {
    this.name = cluster.name;
    this.#cluster = cluster;
    this.#keys = keys;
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
    if (this.name === 'kvorum' && this.#wasWritten) await sleep(lastCheckpointMs);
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
    const { pids, endpoints } = this.#cluster;
    const node = subject === 'follower' ? endpoints.find((each) => each !== leader) : leader;
    invariant(node !== undefined, 'a cluster has followers');
    let cpuAtStart = 0;
    const onMeasure = (): void => {
      time.onMeasure?.();
      cpuAtStart = cpuUs(pids);
    };
    const load = { ...one, ...time, onMeasure };
    const result = await this.#load(subject, load, { node, connections });
    const serverCpu = cpuUs(pids) - cpuAtStart;
    return {
      cluster: subject,
      ...one,
      ...result,
      serverCpuUs: Math.round((serverCpu / Math.max(1, result.operations)) * 10) / 10,
      memoryMiB: Math.round(Math.max(...pids.map((pid) => residentMiB(pid, 'VmRSS')))),
    };
  }

  /**
   * Compacts and restarts etcd after writes. Older versions copy a buffer for each read that is as large as the biggest
   * write burst since their start (https://github.com/etcd-io/etcd/pull/12933), which would cut their reads to a
   * quarter.
   */
  async #resetEtcd({ workload }: Case): Promise<void> {
    if (this.name === 'etcd' && this.#wasWritten) {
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
    const keys = this.#keys;
    const { dialect, endpoints } = this.#cluster;
    const { workload } = load;
    const { node, connections } = route;
    if (workload === 'watch') {
      const watchDialect = this.name === 'etcd' ? etcdWatch : kvorumWatch;
      return await this.#writeWatched(load, route, await openGrpcWatches(endpoints, watchDialect));
    }
    if (workload === 'dequeue') {
      const consumers = { ...load, endpoint: node, connections: connections.count };
      return await this.#dequeue(
        load,
        route,
        async (onHandled) => await runConsumers(consumers, { clock, onHandled }),
      );
    }
    const next =
      workload === 'enqueue'
        ? always(enqueue(valueBytes, 1))
        : startWorkload(workload, { keys, valueBytes }, { dialect, random });
    return await this.#withClient(
      node,
      connections,
      async (client) => await runLoad(next, load, { client, clock }),
    );
  }

  /** The client gets all endpoints and finds the leader itself. */
  async #loadThroughClient(load: Load, route: Route): Promise<LoadResult> {
    const keys = this.#keys;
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
      return await runClientLoad({ ...load, workload, shape }, { kv, clock, random });
    } finally {
      kv.close();
    }
  }

  async #loadOverConnect(load: Load, route: Route): Promise<LoadResult> {
    const keys = this.#keys;
    const { workload } = load;
    const { node, connections } = route;
    if (workload === 'dequeue') throw new Error('KV Connect has no dequeue');
    this.#access ??= await openConnectAccess(node);
    const { fields, endpointOf } = this.#access;
    const { protocol } = connections;
    const open = async (at: string, count: number): Promise<PlainClient> =>
      await PlainClient.open({ endpoint: endpointOf(at), fields, protocol, connections: count });
    if (workload === 'watch') {
      const clients = await Promise.all(
        this.#cluster.endpoints.map(async (each) => await open(each, 1)),
      );
      return await this.#writeWatched(load, route, connectWatches(clients));
    }
    const next =
      workload === 'enqueue'
        ? always(connectEnqueue(serialize(messageOf(valueBytes)), clock.wall()))
        : startWorkload(
            workload,
            { keys, valueBytes },
            { dialect: connectDialect(valueBytes), random },
          );
    const client = await open(node, connections.count);
    try {
      return await runLoad(next, load, { client, clock });
    } finally {
      client.close();
    }
  }

  /** The writer is always the load generator. */
  async #writeWatched(load: Load, route: Route, watches: Watches): Promise<LoadResult> {
    const written = { ...load, valueBytes, dialect: this.#cluster.dialect };
    return await this.#withClient(
      route.node,
      route.connections,
      async (client) => await runWatchLoad(written, { client, watches, clock, random }),
    );
  }

  /** The load generator always fills the queue. */
  async #dequeue(load: Load, route: Route, consume: DequeueLoad['consume']): Promise<LoadResult> {
    const settle = async (): Promise<void> => await this.settle();
    const filled = { ...load, characters: valueBytes, settle, consume };
    return await this.#withClient(
      route.node,
      route.connections,
      async (client) => await runDequeueLoad(filled, { client, clock }),
    );
  }

  async #withClient<T>(
    endpoint: string,
    { count }: Connections,
    use: (client: LoadClient) => Promise<T>,
  ): Promise<T> {
    const client = await connectTo(endpoint, count);
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }
}

type Load = Case & MeasuredTime;
/** `node` is the endpoint that gets the load. */
type Route = { readonly node: string; readonly connections: Connections };

function always(operation: Operation): NextOperation {
  return () => operation;
}
