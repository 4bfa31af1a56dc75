/**
 * The users of indexes: clients and watchers of the keys in index-script.ts, an operator who creates, lists, verifies and
 * drops the indexes, a writer whose sets the node batches, and a consumer that fails every message.
 */
import { indexMethods, kvMethods, queueMethods, type Method } from '../../../api/index.ts';
import {
  encodeKey,
  encodeMutation,
  type IndexSelection,
  type Mutation,
} from '../../../api/model/index.ts';
import { KvorumError } from '../../../base/errors.ts';
import type { Random } from '../../../base/random.ts';
import { IndexCalls } from '../../../client/core/index.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { printable } from '../oracle/result-text.ts';
import type { Plan } from '../plan.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { Client, type User } from '../workload/client.ts';
import { remove } from '../workload/mutations.ts';
import { SessionWriter } from '../workload/session-writer.ts';
import { callMethod, callOnce, ignoreCallError } from '../workload/single-call.ts';
import { Watcher } from '../workload/watcher.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import {
  definitions,
  failingTopic,
  IndexScript,
  leadingSelections,
  selections,
  type Selectivity,
  watchableKeys,
} from './index-script.ts';

/** Above the numbers of the other workloads' clients. */
const firstClient = 31;
const timing = { thinkMs: 150, timeoutMs: 1500, deadlineMs: 1500 };
const { Atomic } = kvMethods;

type Deps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
};

export function hasIndexes(seed: number): boolean {
  return chance(streamOf(seed, 'indexes: present'), 0.4);
}

export function hasSelectiveIndexes(seed: number): Selectivity {
  const random = streamOf(seed, 'indexes: with selection');
  return chance(random, 0.5) && (chance(random, 0.4) ? 'leading' : true);
}

export class IndexUsers implements User {
  readonly watchers: readonly Watcher[];
  readonly #deps: Deps;
  readonly #random: Random;
  readonly #script: IndexScript;
  readonly #selections: Readonly<Record<string, IndexSelection>> | undefined;
  readonly #clients: readonly Client[];
  /** They act only during builds, which are too short to meet many other operations. By client number. */
  readonly #racers: ReadonlyMap<number, Client>;
  readonly #calls = new IndexCalls({
    call: async (method, request) => await this.#call(method, request),
  });
  #busyCount = 0;
  #isRunning = false;

  constructor(
    seed: number,
    { session, selectiveIndexes }: Plan & { readonly selectiveIndexes: Selectivity },
    deps: Deps,
  ) {
    const random = streamOf(seed, 'index users');
    const script = new IndexScript(streamOf(seed, 'index script'), deps.oracle, selectiveIndexes);
    const shared = {
      ...deps,
      random,
      script,
      model: deps.oracle.indexes,
      onCompleted: () => undefined,
    };
    const clientOf = (number: number, writer?: SessionWriter): Client =>
      new Client({ ...timing, number }, { ...shared, writer });
    this.#deps = deps;
    this.#random = random;
    this.#script = script;
    if (selectiveIndexes !== false)
      this.#selections = selectiveIndexes === 'leading' ? leadingSelections : selections;
    this.#clients = [
      clientOf(firstClient),
      clientOf(firstClient + 1),
      clientOf(firstClient + 2, new SessionWriter(session, shared)),
    ];
    this.#racers = new Map(
      [firstClient + 3, firstClient + 4].map((number) => [number, clientOf(number)]),
    );
    this.watchers = [1, 1, 4].map((length, at) => {
      const keys = Array.from({ length }, () => pick(random, watchableKeys));
      return new Watcher({ name: `index watcher ${at + 1}`, keys, restMs: 100 }, shared);
    });
  }

  get isIdle(): boolean {
    return (
      this.#busyCount === 0 &&
      [...this.#clients, ...this.#racers.values()].every(({ isIdle }) => isIdle)
    );
  }

  start(): void {
    this.#isRunning = true;
    for (const client of this.#clients) client.start();
    void this.#repeat(250, async () => await this.#manage());
    void this.#repeat(800, async () => await this.#inspect());
    void this.#repeat(800, async () => await this.#sendBurst());
    void this.#failMessages();
  }

  /** The indexes stay, so that recovery can count their pointers. */
  stop(): void {
    this.#isRunning = false;
    for (const client of this.#clients) client.stop();
  }

  /** Call it when the model has applied an entry. */
  onApplied(): void {
    const { cluster, oracle } = this.#deps;
    if (!oracle.model.indexes.all.some(({ state }) => state === 'building')) return;
    cluster.scheduler.after(0, () => {
      const racer = [...this.#racers].find(([, { isIdle }]) => isIdle);
      if (racer === undefined || !this.#isRunning) return;
      const [number, client] = racer;
      client.call(this.#pickHost(), this.#script.next(number), () => undefined);
    });
  }

  /** Does not wait for a step, because a call to a node that is cut off takes seconds. */
  async #repeat(restMs: number, step: () => Promise<void>): Promise<void> {
    while (this.#isRunning) {
      this.#busyCount += 1;
      void step()
        .catch(ignoreCallError)
        .finally(() => void (this.#busyCount -= 1));
      await this.#deps.cluster.scheduler.sleep(exponential(this.#random, restMs));
    }
  }

  async #manage(): Promise<void> {
    const random = this.#random;
    const { model, catalog } = this.#deps.oracle;
    const database = chance(random, 0.2) ? pick(random, catalog.sharedNumbers) : 0;
    if (database !== 0) {
      // Its owner replaces and drops the database, which must leave no pointer behind.
      const request = { name: 'by_count', prefix: encodeKey(['x']), fields: ['.'] };
      await this.#call(indexMethods.CreateIndex, request, database);
      return;
    }
    const { name, on, fields, unique } = pick(random, definitions);
    const index = model.indexes.all.find((each) => each.name === name);
    if (chance(random, index === undefined ? 0.05 : 0.25)) {
      await this.#calls.drop(name);
      return;
    }
    if (index?.state === 'failed')
      await this.#call(Atomic, {
        mutations: index.failedKeys.map((key) => encodeMutation(remove(key))),
      });
    const isFlipped = chance(random, on === 'points' ? 0.4 : 0.05);
    await this.#calls.create({
      name,
      prefix: encodeKey([on]),
      fields,
      unique: unique !== isFlipped,
      ...(this.#selections && chance(random, 0.8) && this.#selections[name]),
    });
  }

  async #inspect(): Promise<void> {
    const { oracle, findings } = this.#deps;
    const floor = oracle.model.lastIndex;
    const listed = await this.#calls.list();
    oracle.indexes.checkListing(
      listed.map(({ name, state, failedKeys }) => ({
        name,
        state,
        failedKeys: failedKeys.map(textOf),
      })),
      floor,
    );
    const { name } = pick(this.#random, definitions);
    const { problems } = await this.#calls.verify(name);
    findings.require(
      problems.length === 0,
      'Y-1',
      () => `verifying ${name} finds: ${problems.join(' ')}`,
    );
  }

  /** Sends sets that reach a node in one turn. They share a log entry, but each must get its own result (Y-4). */
  async #sendBurst(): Promise<void> {
    const sets = this.#script.plainSets();
    await callOnce(this.#pickHost(), this.#deps.cluster, async (node, deadline) => {
      const sent = sets.map(async (set) => {
        const request = Atomic.request.encode({ mutations: [encodeMutation(set)] }).finish();
        await this.#checkSet(
          set,
          textOf(set.value.bytes),
          node.serve(Atomic.path, request, deadline),
        );
      });
      await Promise.all(sent);
      return new Uint8Array();
    });
  }

  async #checkSet(set: Mutation, value: string, response: Promise<Uint8Array>): Promise<void> {
    const { oracle, findings } = this.#deps;
    const key = textOf(set.key);
    try {
      const { committed } = Atomic.response.decode(await response);
      const index = committed ? oracle.model.stamps.indexOf(committed.versionstamp) : 0;
      findings.require(
        oracle.model.at(key, index).version.value === value,
        'lost',
        () => `a set of ${printable(key)} was acknowledged at index ${index}, but is not there`,
      );
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      const { code } = error;
      if (code !== 'UNIQUE_VIOLATION' && code !== 'MUTATION_REJECTED') return;
      findings.require(
        oracle.model.refusedValues.get(value) === code,
        'Y-4',
        () => `a set of ${printable(key)} fails with ${code}, unlike in the model`,
      );
    }
  }

  /** Goes on until the run ends, because a write that is sent again late may still enqueue. */
  async #failMessages(): Promise<void> {
    const { cluster, oracle } = this.#deps;
    for (;;) {
      await cluster.scheduler.sleep(exponential(this.#random, 300));
      if (oracle.queues.model.payloadsIn(failingTopic).length === 0) continue;
      try {
        const { messages } = await this.#call(queueMethods.Receive, {
          topic: failingTopic,
          limit: 3,
          leaseMs: 1000,
        });
        const reject = messages.map(({ delivery }) => delivery);
        // Otherwise the leases expire, and the leader rejects them.
        if (reject.length > 0 && chance(this.#random, 0.8))
          await this.#call(queueMethods.Settle, { settle: { reject } });
      } catch (error) {
        ignoreCallError(error);
      }
    }
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
    database = 0,
  ): Promise<Response> {
    return await callMethod(
      { cluster: this.#deps.cluster, host: this.#pickHost(), database },
      method,
      request,
    );
  }

  #pickHost(): Host {
    const { hosts, healthyMembers } = this.#deps.cluster;
    return pick(this.#random, healthyMembers.length > 0 ? healthyMembers : hosts);
  }
}
