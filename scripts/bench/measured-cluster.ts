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
  Tally,
  type LoadResult,
  type LoadTarget,
  type MeasuredTime,
  type NextOperation,
  type Operation,
  type WorkloadName,
  workloadNames,
} from '../../cmd/bench/index.ts';
import type { Field } from '../../net/index.ts';
import { stateMachineDefaults } from '../../storage/index.ts';
import { BenchCluster, type BenchClusterOptions, type ClusterName } from './cluster.ts';
import { isCold, isReadOnly, type Case, type DataSet, type Subject } from './cases.ts';
import { callInTurn, callOf, clientWatches, runClientConsumers } from './load/client-load.ts';
import type { Run } from './comparison.ts';
import { kvorumSetIfUnchanged, startCompareAndSet } from './load/compare-and-set.ts';
import { etcdPrefixWatch, etcdSetIfUnchanged, etcdWatch } from './load/etcd-dialect.ts';
import { compactEtcd, etcdNeedsRestarts } from './etcd-nodes.ts';
import { clock, connectionsPerNode, connectTo, loadAt, random } from './load/grpc-load.ts';
import {
  connectDialect,
  connectEnqueue,
  connectWatches,
  httpEndpointOf,
  openConnectAccess,
} from './load/kv-connect.ts';
import { cpuUs, residentMiB } from './processes.ts';
import { PlainClient } from './load/plain-client.ts';
import { enqueue, fillQueue, queueMessage, runConsumers } from './load/queue-load.ts';
import {
  kvorumPrefixWatch,
  kvorumWatch,
  openGrpcWatches,
  runWatchLoad,
  type Watches,
} from './load/watch-load.ts';
import { startCalls, valueBytes } from './load/workloads.ts';

/** An idle node starts its last checkpoint within two intervals, unless one is in progress. */
const lastCheckpointMs = 2 * stateMachineDefaults.checkpointIntervalMs;

/** The compactor notices a pause in the writes within two of its ticks. */
const collectionMs = 6000;
const prefixWriters = 16;

type Options = BenchClusterOptions &
  DataSet & {
    /** Calls go to all nodes in turn, instead of to the leader. */
    readonly isSpread?: boolean;
  };

export class MeasuredCluster extends BenchCluster {
  readonly #options: Options;
  #connectFields: readonly Field[] | undefined;
  /** Since the nodes last started. */
  #wasWritten = true;

  /** Starts a cluster and preloads `keys` keys, which the workloads read and write. */
  static async start(name: ClusterName, options: Options): Promise<MeasuredCluster> {
    const cluster = new MeasuredCluster(name, options);
    const isEmpty = options.isMissed === true || options.isNew === true;
    await cluster.fill(isEmpty ? 1 : options.keys, options.hasMixedSizes);
    return cluster;
  }

  private constructor(name: ClusterName, options: Options) {
    super(name, options);
    this.#options = options;
  }

  /** User and system time of all nodes since they started. */
  get cpuUs(): number {
    return cpuUs(this.pids);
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
  ): Promise<Run> {
    if (isCold(one.workload)) {
      await this.restartAll();
    } else if (this.#options.isNew !== true) {
      if (time.isContinuation !== true) await this.#resetEtcd(one);
      await this.settle();
    }
    const leader = await this.findLeader();
    const { endpoints } = this;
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
    const result = await this.#load(subject, load, { nodes, leader, follower });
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
  async measureJoin(): Promise<LoadResult> {
    return await this.#timeUntilServing(() => this.join().endpoint, 200);
  }

  async #restart(load: Load, { follower }: Route): Promise<LoadResult> {
    const { keys, isMissed = false } = this.#options;
    if (isMissed) await this.waitUntilServing(follower);
    await this.stop(follower, 'SIGTERM');
    if (isMissed) {
      await this.fill(keys);
      await this.quiesce();
    }
    const spawn = (): string => {
      this.start(follower);
      load.onMeasure?.();
      return follower;
    };
    return await this.#timeUntilServing(spawn, 10);
  }

  /** Calls `spawn`, which returns a node's endpoint. The only latency of the result is the time to a strong get. */
  async #timeUntilServing(spawn: () => string, intervalMs: number): Promise<LoadResult> {
    const tally = new Tally(clock);
    tally.begin();
    const startedAt = clock.monotonic();
    await this.waitUntilServing(spawn(), { key: this.#options.keys - 1, intervalMs });
    tally.succeed(startedAt);
    return tally.result();
  }

  /** Drops etcd's old revisions after writes. */
  async #resetEtcd({ workload }: Case): Promise<void> {
    if (this.name === 'etcd' && this.#wasWritten && this.#options.isGrowing !== true) {
      await compactEtcd(this.endpoints, await this.findLeader(), () => this.settle());
      if (etcdNeedsRestarts()) await this.restartAll();
    }
    this.#wasWritten = !isReadOnly(workload);
  }

  async #load(subject: Subject, load: Load, route: Route): Promise<LoadResult> {
    if (subject === 'client') return await this.#loadThroughClient(load, route);
    if (subject === 'connect') return await this.#loadOverConnect(load, route);
    return await this.#loadOverGrpc(load, route);
  }

  async #loadOverGrpc(load: Load, route: Route): Promise<LoadResult> {
    const { dialectFor, endpoints } = this;
    const { workload } = load;
    if (workload === 'restart' || workload === 'catch-up' || workload === 'catch-up-default')
      return await this.#restart(load, route);
    if (workload === 'cas' || workload === 'cold-cas')
      return await loadAt(route.nodes, this.#compareAndSet(), load);
    if (workload === 'cold-put')
      return await this.#loadOverGrpc({ ...load, workload: 'put' }, route);
    if (workload === 'first-put') {
      const puts = { ...load, workload: 'put', warmupMs: 0, durationMs: 3000 } as const;
      return await this.#loadOverGrpc(puts, route);
    }
    if (workload === 'first-second') {
      await this.#restart(load, route);
      const mixed = { ...load, workload: 'mixed', warmupMs: 0, durationMs: 1000 } as const;
      return await this.#loadOverGrpc(mixed, route);
    }
    if (workload === 'watch' || workload === 'prefix-watch') {
      const watchDialect = watchDialects[workload][this.name];
      return await this.#writeWatched(load, route, await openGrpcWatches(endpoints, watchDialect));
    }
    if (workload === 'dequeue')
      return await this.#dequeue(load, route, (count) => runConsumers(load, route.leader, count));
    const next =
      workload === 'enqueue'
        ? always(enqueue(1))
        : startCalls(workload, this.#options.keys, { dialectFor, random });
    return await loadAt(route.nodes, next, load);
  }

  #compareAndSet(): NextOperation {
    const { dialect } = this;
    const { keys } = this.#options;
    const setIfUnchanged = this.name === 'etcd' ? etcdSetIfUnchanged : kvorumSetIfUnchanged;
    return startCompareAndSet({ keys, valueBytes }, { dialect, setIfUnchanged, random });
  }

  /** The client gets all endpoints and finds the leader itself. */
  async #loadThroughClient(load: Load, route: Route): Promise<LoadResult> {
    const { keys } = this.#options;
    const { workload } = load;
    await using kv = await openKv({ endpoints: this.endpoints });
    if (workload === 'watch') return await this.#writeWatched(load, route, clientWatches(kv));
    if (workload === 'dequeue')
      return await this.#dequeue(load, route, (count) => runClientConsumers(load, kv, count));
    return await callInTurn(load, callOf(basicOf(workload), { keys, valueBytes }, kv));
  }

  async #loadOverConnect(load: Load, route: Route): Promise<LoadResult> {
    const fields = (this.#connectFields ??= await openConnectAccess(route.leader));
    const open = (nodes: readonly string[], connections: number): Promise<PlainClient[]> =>
      Promise.all(
        nodes.map((at) => PlainClient.open({ endpoint: httpEndpointOf(at), fields, connections })),
      );
    if (load.workload === 'watch')
      return await this.#writeWatched(load, route, connectWatches(await open(this.endpoints, 1)));
    const workload = basicOf(load.workload);
    const next =
      workload === 'enqueue'
        ? always(connectEnqueue(serialize(queueMessage), clock.wall()))
        : startCalls(workload, this.#options.keys, { dialectFor: connectDialect, random });
    const clients = await open(route.nodes, connectionsPerNode);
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
    const written = { ...load, valueBytes, prefix, dialect: this.dialect };
    using client = await connectTo(route.nodes, connectionsPerNode);
    return await runWatchLoad(written, client, watches);
  }

  /** The load generator always fills the queue. `consume` calls `onHandled` for each message, also during the warm-up. */
  async #dequeue(
    load: Load,
    { leader }: Route,
    consume: (onHandled: () => void) => Promise<LoadResult>,
  ): Promise<LoadResult> {
    let left = await fillQueue(load, leader);
    await this.settle();
    const result = await consume(() => (left -= 1));
    if (left <= 0) throw new Error('the queue ran empty while it was measured');
    return result;
  }
}

type Load = Case & MeasuredTime;
/** `nodes` are the endpoints that get the calls. */
type Route = {
  readonly nodes: readonly string[];
  readonly leader: string;
  readonly follower: string;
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
