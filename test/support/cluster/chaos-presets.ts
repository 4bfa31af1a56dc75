/**
 * One workload or checker of verify/chaos at a time, on a test cluster. Faults follow the workload's progress, so they
 * come much faster than under the schedule of `kvorum chaos`, and no check depends on the machine's speed.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { serialize } from 'node:v8';
import { openKv } from '../../../client/index.ts';
import { checkQueue } from '../../../verify/chaos/checks/queue.ts';
import type { CallSample, CheckResult } from '../../../verify/chaos/record.ts';
import { ChangesWorkload } from '../../../verify/chaos/workload/changes.ts';
import { CounterWorkload, sessionAdders } from '../../../verify/chaos/workload/counter.ts';
import { drainQueue, readEffects } from '../../../verify/chaos/workload/queue.ts';
import { listWithRetry, rangeOf } from '../../../verify/chaos/workload/store.ts';
import { rotations } from '../../../verify/chaos/workload/workload.ts';
import { pick, seededRandom } from '../seeded-random.ts';
import { RecordedLoad } from './cluster-load.ts';
import { TestProcess, waitFor } from './cluster-process.ts';
import type { TestCluster, TestNode } from './cluster-process.ts';
import { QueueClient } from './queue-client.ts';
import { unaryStore } from './stores.ts';

type Counts<Name extends string> = Readonly<Record<Name, number>>;

const now = (): number => performance.now();
const leaderDownMs = 1000;
/** For the steps whose length grows with a soak's size. */
const stepMsMax = 1_200_000;

/**
 * Kills or pauses one node per round. Each round's history is checked at once, and again at the end, which catches
 * writes that a later round lost.
 */
export async function runCrashLoop(
  cluster: TestCluster,
  { rounds, seed }: Counts<'rounds' | 'seed'>,
): Promise<CheckResult & Counts<'writes' | 'reads'>> {
  const { nodes } = cluster;
  const random = seededRandom(seed);
  const loads: RecordedLoad[] = [];
  let violation: string | undefined;
  for (let round = 1; round <= rounds && violation === undefined; round++) {
    const load = new RecordedLoad({
      nodes,
      clients: 6,
      space: `round${round}`,
      seed: seed + round,
    });
    loads.push(load);
    await pause(150 * random.next());
    const leader = await cluster.waitForLeader();
    const victim = random.next() < 0.5 ? leader : pick(random, nodes);
    if (random.next() < 0.8) await crash(victim, 600 * random.next());
    else await freeze(victim, 1500 * random.next());
    await waitFor(`${victim.name} to respond again`, async () => await victim.status());
    await cluster.waitForLeader();
    violation = await load.check();
  }
  for (const load of loads) violation ??= await load.check();
  const kinds = loads.flatMap(({ history }) => history.operations.map((one) => one.outcome.kind));
  const count = (kind: string): number => kinds.filter((each) => each === kind).length;
  const [writes, reads] = [count('committed'), count('read')];
  const text =
    violation ??
    `${writes} acknowledged writes, ${count('unknown')} of unknown outcome and ${reads} strong reads are linearizable`;
  return { name: 'linearizability', passed: violation === undefined, text, writes, reads };
}

async function crash(node: TestNode, downMs: number): Promise<void> {
  await node.kill();
  await pause(downMs);
  node.start();
}

async function freeze(node: TestNode, pausedMs: number): Promise<void> {
  node.process.signal('SIGSTOP');
  await pause(pausedMs);
  node.process.signal('SIGCONT');
}

/** Resumes change feeds while leaders are killed. Unlike in a chaos run, no call may fail and no feed may have a gap. */
export async function runChanges(
  cluster: TestCluster,
  { resumes, kills, seed }: Counts<'resumes' | 'kills' | 'seed'>,
): Promise<CheckResult & Counts<'commits'>> {
  const kvs = await Promise.all(
    rotations(cluster.nodes.map(({ endpoint }) => endpoint)).map(
      async (endpoints) => await openKv({ endpoints, timeoutMs: 30_000 }),
    ),
  );
  let [commits, failures] = [0, 0];
  const onCall = ({ kind, outcome }: CallSample): void => {
    if (outcome !== 'done') failures += 1;
    else if (kind === 'write') commits += 1;
  };
  const load = new ChangesWorkload({ kvs, since: '0', seed, pauseMs: 0 }, { now, onCall });
  // Commits that the feeds must leave out.
  const others = new CounterWorkload(
    'counter',
    sessionAdders(kvs, { now, onCall: () => undefined }),
  );
  try {
    for (let step = 1; step <= kills + 1; step++) {
      const goal = (step * resumes) / (kills + 1);
      await waitFor('resumed feeds', () => load.resumedFeeds >= goal || undefined, stepMsMax);
      if (step > kills) break;
      const leader = await cluster.waitForLeader();
      await crash(leader, leaderDownMs);
      await cluster.waitForCatchUp(leader);
    }
    await load.stop();
    const { name, passed, text } = await load.check();
    const summary = `${text}; ${load.gaps} gaps, ${failures} failed calls`;
    return { name, passed: passed && load.gaps + failures === 0, text: summary, commits };
  } finally {
    await Promise.all([load.stop(), others.stop()]);
    for (const kv of kvs) kv.close();
  }
}

/**
 * Enqueues `batch` messages per commit, while leaders and as many consumer processes are killed; every second consumer
 * dies together with a leader. Counts the messages that killed consumers held, and those handled on a redelivery.
 */
export async function runQueueLoop(
  cluster: TestCluster,
  { messages, batch, kills }: Counts<'messages' | 'batch' | 'kills'>,
): Promise<CheckResult & Counts<'heldByKilled' | 'doneLater'>> {
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const clients = endpoints.map((endpoint) => new QueueClient(endpoint));
  const consumers = rotations(endpoints).map((ordered) => new Consumer(ordered, batch));
  const restarts: Promise<void>[] = [];
  try {
    const step = messages / (kills + 1);
    let killing = Promise.resolve(0);
    for (let [sent, killed] = [0, 0]; sent < messages; sent += batch) {
      if (killed < kills && sent >= (killed + 1 + (killed % 2) / 2) * step) {
        const consumer = consumers[killed++ % consumers.length];
        killing = killing.then(async (held) => held + ((await consumer?.replace()) ?? 0));
        // Awaited below.
        killing.catch(() => undefined);
      }
      if (restarts.length < kills && sent >= (restarts.length + 1) * step) {
        restarts.push(crash(await cluster.waitForLeader(), leaderDownMs));
      }
      await enqueue(clients, sent, Math.min(batch, messages - sent));
    }
    const heldByKilled = await killing;
    const deadLetters = await drainQueue({ endpoints }, '', stepMsMax);
    const stores = cluster.nodes.map(({ client }) => unaryStore(client));
    const facts = { count: messages, effects: await readEffects(stores), deadLetters };
    const result = checkQueue({ ...facts, unknown: new Set(), notSent: new Set() });
    const [later] = await listWithRetry(stores, rangeOf('later'));
    return { ...result, heldByKilled, doneLater: Number(later?.value ?? 0) };
  } finally {
    for (const client of clients) client.close();
    // No node may restart after its cluster is gone.
    await Promise.all([...restarts, ...consumers.map(async ({ child }) => await child.kill())]);
  }
}

class Consumer {
  child: TestProcess;
  readonly #start: () => TestProcess;

  constructor(endpoints: readonly string[], concurrency: number) {
    const program = 'test/support/cluster/queue-consumer-main.js';
    this.#start = () => new TestProcess([endpoints.join(','), `${concurrency}`], { program });
    this.child = this.#start();
  }

  /** Kills the process once it holds a message, and starts another. Returns how many it held. */
  async replace(): Promise<number> {
    const { child } = this;
    await waitFor('a consumer to listen', () => child.output.includes('listening') || undefined);
    child.signal('SIGUSR2');
    const findHeld = (): string | undefined => /^keeps one of (\d+)$/m.exec(child.output)?.[1];
    const held = await waitFor('a consumer to keep a message', findHeld, 60_000);
    await child.kill();
    this.child = this.#start();
    return Number(held);
  }
}

/** Retries until acknowledged. There is no session, so only the deduplication keys prevent duplicates. */
async function enqueue(
  clients: readonly QueueClient[],
  first: number,
  count: number,
): Promise<void> {
  const enqueues = Array.from({ length: count }, (_, at) => ({
    payload: serialize(`${first + at}`),
    deduplication_key: Buffer.from(`${first + at}`),
    // The most that a client may give, and more attempts than the faults use up.
    backoff_schedule: { intervals_ms: [100, 100, 100, 100, 100] },
  }));
  let attempt = 0;
  const send = async (): Promise<true> => {
    await clients[attempt++ % clients.length]?.atomic({ enqueues }, 5000);
    return true;
  };
  await waitFor('an enqueue', send, stepMsMax, 50);
}
