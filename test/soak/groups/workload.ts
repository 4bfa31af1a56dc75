/** The clients of one database: a light selection of the chaos workloads, through nodes of every group. */
import { setTimeout as pause } from 'node:timers/promises';
import { openKv } from '../../../client/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import { findLoss } from '../../../verify/chaos/checks/linearizability.ts';
import type { CheckResult } from '../../../verify/chaos/record.ts';
import { ClientStore, commit } from '../../../verify/chaos/workload/client-store.ts';
import { ConnectStore } from '../../../verify/chaos/workload/connect-store.ts';
import { CounterWorkload } from '../../../verify/chaos/workload/counter.ts';
import type { Adder } from '../../../verify/chaos/workload/counter.ts';
import { jsonAdder } from '../../../verify/chaos/workload/keyed-adders.ts';
import { NodeStore } from '../../../verify/chaos/workload/node-store.ts';
import { QueueWorkload } from '../../../verify/chaos/workload/queue.ts';
import { RegisterWorkload } from '../../../verify/chaos/workload/registers.ts';
import { listAll, rangeOf } from '../../../verify/chaos/workload/store.ts';
import type { Store } from '../../../verify/chaos/workload/store.ts';
import { TimedStore } from '../../../verify/chaos/workload/timed-store.ts';
import type { CallObserver } from '../../../verify/chaos/workload/timed-store.ts';
import { rotations, runCheck } from '../../../verify/chaos/workload/workload.ts';
import type { Workload } from '../../../verify/chaos/workload/workload.ts';
import type { Entry } from '../../../verify/sim/linearizability/index.ts';
import { checkVersionstamps, resultOf } from './checks.ts';

const pauseMs = 80;
/** Entries that never change. With them, a copy takes several batches. */
const ballast = { commits: 10, length: 500 };

type Options = CallObserver & {
  /** One node of each group. */
  readonly plans: readonly NodePlan[];
  readonly token: string;
  readonly seed: number;
};

export async function startClients(options: Options): Promise<Omit<Workload, 'violations'>> {
  const { plans, token, seed, now } = options;
  const endpoints = plans.map(({ grpcAddress }) => grpcAddress);
  const urls = plans.map(({ httpUrl }) => httpUrl);
  const kv = await openKv({ endpoints, token, timeoutMs: 30_000 });
  const client = new ClientStore(kv);
  const entries = await writeBallast(client);
  const nodes = endpoints.map((endpoint) => new NodeStore(endpoint, token));
  const stores = [
    new TimedStore(client, 'client', options),
    ...rotations(urls).map(
      (each) => new TimedStore(new ConnectStore(each, token), 'kv-connect', options),
    ),
  ];
  const versionstamps: string[] = [];
  const addInSession: Adder = async (key) => {
    const result = await commit(kv.atomic().sum([key], 1n));
    if (result.kind === 'committed') versionstamps.push(result.versionstamp);
    return result;
  };
  const registers = new RegisterWorkload({ clients: 2, stores, nodes, seed, now, pauseMs });
  const counter = new CounterWorkload('counter', [slowed(addInSession)]);
  const json = new CounterWorkload('counter-json', [slowed(jsonAdder(urls, token))]);
  const queue = new QueueWorkload({ kvs: [kv], stores, endpoints, token, pauseMs }, options);
  return {
    histories: registers.histories,
    stop: async () =>
      void (await Promise.all([registers, counter, json, queue].map((part) => part.stop()))),
    check: async () => {
      const results = [
        await runCheck('durability', registers.readLast()),
        await runCheck('ballast', checkBallast(entries, stores)),
        await runCheck('exactly once', counter.check(kv)),
        await runCheck('exactly once, JSON', json.check(kv)),
        await runCheck('queue', queue.check()),
        checkVersionstamps(versionstamps),
      ];
      for (const node of nodes) node.close();
      await kv[Symbol.asyncDispose]();
      return [await runCheck('linearizability', registers.check()), ...results];
    },
  };
}

function slowed(add: Adder): Adder {
  return async (key) => await add(await pause(pauseMs, key));
}

async function writeBallast(store: Store): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for (let batch = 0; batch < ballast.commits; batch += 1) {
    const mutations = Array.from(
      ballast,
      (_, at) => ({ kind: 'set', key: `ballast/${batch}/${at}`, value: `v${at}` }) as const,
    );
    const result = await store.atomic({ checks: [], mutations });
    if (result.kind !== 'committed') throw new Error(`cannot write: ${JSON.stringify(result)}`);
    for (const { key, value } of mutations)
      entries.push({ key, value, versionstamp: result.versionstamp });
  }
  return entries;
}

async function checkBallast(
  entries: readonly Entry[],
  stores: readonly Store[],
): Promise<CheckResult> {
  const found: Entry[] = [];
  for await (const entry of listAll(stores, rangeOf('ballast/'))) found.push(entry);
  const loss = findLoss({ space: 'ballast', entries, unknownKeys: new Set() }, found);
  return resultOf('ballast', loss === undefined ? [] : [loss], [
    found.length,
    'entries kept their values and versionstamps',
  ]);
}
