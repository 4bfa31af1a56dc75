/**
 * The workloads of a chaos run. Each one records facts for its checker in verify/chaos/checks/, keeping only what that needs.
 * They call through three implementations of `Store`: node-store.ts (raw gRPC), client-store.ts (the Kvorum client) and
 * connect-store.ts (KV Connect).
 *
 * A write that the cluster reports as not applied must never appear; without such a report its outcome is unknown.
 * Every call has a deadline, and no cluster failure stops a client.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { openKv } from '../../../client/open-kv.ts';
import type { Kv } from '../../../client/exports.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import { checkVersionstamps } from '../checks/moves.ts';
import type { CheckResult, PackedHistory } from '../record.ts';
import { compareNodes } from './agreement.ts';
import { BankWorkload } from './bank.ts';
import { BookingWorkload } from './bookings.ts';
import { BulkWorkload } from './bulk.ts';
import { ChangesWorkload } from './changes.ts';
import { ClientStore } from './client-store.ts';
import { ConnectStore } from './connect-store.ts';
import { CounterWorkload, sessionAdders } from './counter.ts';
import { FreshReadsWorkload } from './fresh-reads.ts';
import {
  clientReader,
  clientWriter,
  connectWriter,
  jsonReader,
  storedReader,
} from './index-transports.ts';
import { IndexWorkload } from './indexes.ts';
import { jsonAdder, webAdder } from './keyed-adders.ts';
import { MovedDataWorkload } from './moved-data.ts';
import { NodeStore } from './node-store.ts';
import { Backoff, retryPauseMs } from './pacing.ts';
import { startProbes } from './probes.ts';
import { QueueWorkload } from './queue.ts';
import { RegisterWorkload } from './registers.ts';
import { TimedStore } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';
import { WatchWorkload } from './watch.ts';

/** How long the cluster may take to accept the first calls. */
const openMsMax = 30_000;
/** Multiplies the clients' pauses in a run with groups, whose many nodes and copies share the cores. */
const movingSlowdown = 20;
/** In such a run, the pause between the rounds of the index, booking and change workloads. */
const movingRoundMs = 800;

type Target = {
  /** Each node's gRPC address, as host:port. */
  readonly endpoints: readonly string[];
  /** Each node's KV Connect URL, as `http://host:port`. */
  readonly httpUrls: readonly string[];
  readonly token: string;
  /** The gRPC address of the read replica, in a run with regions. */
  readonly replicaEndpoint?: string | undefined;
};

export type WorkloadOptions = CallObserver & {
  /** Must be empty: existing data would be reported as a violation. */
  readonly target: Target;
  readonly hasQuorum: () => boolean;
  readonly seed: number;
  /** The number of register clients, each making up to 50 calls per second. The other workloads add about a dozen. */
  readonly clients: number;
  /** The total size of the bulk workload's values. */
  readonly bulkMiB: number;
  /** Present if the database moves between groups. The first `groups` nodes of the target are in different groups. */
  readonly moving?: {
    readonly groups: number;
    readonly countMoves: () => number;
  };
};

export type Workload = {
  /** The history of each key space, complete after `check`. */
  readonly histories: readonly PackedHistory[];
  /** Returns the findings so far of the checkers that need no complete history. */
  violations(): readonly string[];
  /** Resolves when every client has finished its last call. */
  stop(): Promise<void>;
  /**
   * Runs the checkers and closes all connections. Call it once, after `stop`, on a healthy cluster: a node that does
   * not respond for 30 s fails its checks.
   */
  check(): Promise<readonly CheckResult[]>;
};

/** Starts the clients as soon as the cluster responds. Rejects if it never does. */
export async function startWorkload(options: WorkloadOptions): Promise<Workload> {
  const { target, seed, clients, bulkMiB, now, onCall, moving } = options;
  const { endpoints, httpUrls, token, replicaEndpoint } = target;
  const observer: CallObserver = { now, onCall };
  const slowdown = moving === undefined ? 1 : movingSlowdown;
  // One client of each kind starts at each node, or with groups in each group.
  const urlOrders = rotations(httpUrls).slice(0, moving?.groups);
  const kvs = await Promise.all(
    rotations(endpoints)
      .slice(0, moving?.groups)
      .map(async (ordered) => await openWithRetry(ordered, token)),
  );
  const voters = endpoints.map((endpoint) => new NodeStore(endpoint, token));
  const replicas = replicaEndpoint === undefined ? [] : [new NodeStore(replicaEndpoint, token)];
  const nodes = [...voters, ...replicas];
  // Separate connections, so that large values do not delay other calls.
  const bulkNodes = endpoints
    .slice(0, moving?.groups)
    .map((endpoint) => new NodeStore(endpoint, token));
  const backoff = new Backoff(options.hasQuorum);
  const stores: readonly TimedStore[] = [
    ...voters.map((store) => new TimedStore(store, 'grpc', observer, backoff)),
    ...kvs.map((kv) => new TimedStore(new ClientStore(kv), 'client', observer, backoff)),
    ...urlOrders.map(
      (urls) => new TimedStore(new ConnectStore(urls, token), 'kv-connect', observer, backoff),
    ),
  ];
  const webKv = await openWebKv({ endpoints: httpUrls, token });
  const connects = urlOrders.map((urls) => new ConnectStore(urls, token));
  const indexes = await IndexWorkload.start(kvs[0] ?? webKv, {
    kvs,
    seed,
    ...(moving && { pauseMs: movingRoundMs }),
    writers: [...[...kvs, webKv].map(clientWriter), ...connects.map(connectWriter)],
    readers: [
      ...nodes.map((node, at) => storedReader(`node ${at + 1}`, node)),
      ...connects.map((store) => storedReader('KV Connect', store)),
      ...httpUrls.map((url) => jsonReader(url, token)),
      ...kvs.map((kv) => clientReader('the client', kv)),
      clientReader('the small client', webKv),
    ],
  });
  const bookings = await BookingWorkload.start({
    kvs: [...kvs, webKv],
    seed,
    ...(moving && { pauseMs: movingRoundMs }),
  });
  const moved = moving && (await MovedDataWorkload.start(new ClientStore(kvs[0] ?? webKv)));
  const since = (await kvs[0]?.set(['began'], true))?.versionstamp ?? '';
  const registers = new RegisterWorkload({ clients, stores, nodes, seed, now, slowdown });
  const bank = new BankWorkload({ stores, seed, slowdown });
  const counter = new CounterWorkload('counter', sessionAdders(kvs, observer), slowdown);
  const web = new CounterWorkload(
    'counter-web',
    urlOrders.map((urls) => webAdder(urls, token)),
    slowdown,
  );
  const json = new CounterWorkload(
    'counter-json',
    urlOrders.map((urls) => jsonAdder(urls, token)),
    slowdown,
  );
  const queue = new QueueWorkload({ kvs, stores, endpoints, token, slowdown }, observer);
  const changes = new ChangesWorkload(
    { kvs, since, seed, ...(moving && { pauseMs: movingRoundMs, countMoves: moving.countMoves }) },
    observer,
  );
  const watches = new WatchWorkload(kvs, observer);
  const bulk = new BulkWorkload(bulkNodes, bulkMiB);
  const fresh = replicas.length === 0 ? undefined : new FreshReadsWorkload(nodes, seed);
  const writers = [
    registers,
    bank,
    counter,
    web,
    json,
    queue,
    changes,
    indexes,
    bookings,
    bulk,
    fresh,
    moved,
    startProbes(stores),
  ];
  return {
    histories: registers.histories,
    violations: () =>
      [bank, watches, indexes, bookings, bulk, fresh].flatMap((part) => part?.violations ?? []),
    stop: async () => void (await Promise.all(writers.map(async (part) => await part?.stop()))),
    check: async () => {
      // Sequential, because the agreement check needs all other writers to have stopped.
      const results = [
        await runCheck('durability', registers.readLast()),
        await runCheck('bank', bank.check()),
        await runCheck('exactly once', counter.check(kvs[0])),
        await runCheck('exactly once, small client', web.check(kvs[0])),
        await runCheck('exactly once, JSON', json.check(kvs[0])),
        await runCheck('queue', queue.check()),
        await runCheck('queue order', queue.checkOrder()),
        await runCheck('changes', changes.check()),
        await runCheck('watch', watches.check()),
        await runCheck('indexes', indexes.check()),
        await runCheck('bookings', bookings.check()),
        await runCheck('agreement', compareNodes(voters)),
        await runCheck('bulk data', bulk.check()),
        ...(fresh === undefined ? [] : [fresh.check()]),
        ...(moved === undefined
          ? []
          : [
              await runCheck('ballast', moved.checkBallast(stores)),
              checkVersionstamps(moved.versionstamps),
            ]),
      ];
      for (const node of [...nodes, ...bulkNodes]) node.close();
      await Promise.all([...kvs, webKv].map(async (kv) => await kv[Symbol.asyncDispose]()));
      return [await runCheck('linearizability', registers.check()), ...results];
    },
  };
}

/** Turns an error in a checker into a failed check. */
export async function runCheck(name: string, check: Promise<CheckResult>): Promise<CheckResult> {
  try {
    return { ...(await check), name };
  } catch (error) {
    return { name, passed: false, text: `the check could not run: ${String(error)}` };
  }
}

/** Returns one order of `list` for each item, which starts with that item. */
export function rotations<T>(list: readonly T[]): readonly (readonly T[])[] {
  return list.map((_, first) => [...list.slice(first), ...list.slice(0, first)]);
}

async function openWithRetry(endpoints: readonly string[], token: string): Promise<Kv> {
  for (const deadline = performance.now() + openMsMax; ;) {
    try {
      return await openKv({ endpoints, token });
    } catch (error) {
      if (performance.now() >= deadline) throw error;
      await pause(retryPauseMs);
    }
  }
}
