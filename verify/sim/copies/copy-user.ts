/**
 * Restores copies with a message and a schedule, and consumes their queues. A copy's own message must arrive during the
 * hold, and the restored message and a tick after the hold. The model checks that neither comes earlier.
 */
import { kvMethods, queueMethods, type Method } from '../../../api/index.ts';
import type { LoadAction } from '../../../api/model/index.ts';
import type { Random } from '../../../base/random.ts';
import { CatalogClient } from '../../../client/core/index.ts';
import { encodeRecords } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { between, pick, streamOf } from '../seeded-random.ts';
import type { User } from '../workload/client.ts';
import { ignoreDropped } from '../workload/database-loader.ts';
import { callMethod, callOnce, ignoreCallError } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import { copyIdPrefix } from './hold-model.ts';

const restMsMax = 200;
/** The stamp of the restored message. The first entry of a log enqueues nothing. */
export const restoredStamp = 1;
/** V8's true and false. */
const [restored, own] = ['\xff\x0fT', '\xff\x0fF'];

type Deps = { readonly cluster: Cluster; readonly oracle: ClientOracle };

export class CopyUser implements User {
  isIdle = true;
  readonly #random: Random;
  readonly #deps: Deps;
  readonly #client: CatalogClient;
  #count = 0;
  #isStopped = false;

  constructor(seed: number, deps: Deps) {
    this.#random = streamOf(seed, 'copies');
    this.#deps = deps;
    this.#client = new CatalogClient({
      call: async (path, request) =>
        await callOnce(this.#host, deps.cluster, (node, deadline) =>
          node.serve(path, request, deadline),
        ),
    });
  }

  start(): void {
    this.isIdle = false;
    void this.#run().then(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const ids = [this.#nextId(), this.#nextId(), this.#nextId()] as const;
      await this.#useCopy(...ids);
      for (const id of ids) await this.#drop(id);
    }
  }

  async #useCopy(copyId: string, otherId: string, keptId: string): Promise<void> {
    const ending = pick(this.#random, ['release', 'replace', 'replace a copy', 'return']);
    let database = await this.#restore(copyId, ending === 'return' ? nameOf(otherId) : undefined);
    if (database === undefined) return;
    await this.#sendOwn(database);
    await this.#receive(database, own);
    await this.#deps.cluster.scheduler.sleep(between(this.#random, 0, 1500));
    if (ending !== 'release') {
      database = ending === 'replace' ? await this.#create(otherId) : await this.#restore(otherId);
      if (database === undefined) return;
      if (ending === 'return') this.#deps.oracle.holds.origins.add(database);
      const replacement = { id: otherId, copyId, keptId, keptName: nameOf(keptId) };
      await this.#until(async () => await this.#client.replaceDatabase(replacement));
    }
    const target = database;
    if (ending === 'release' || ending === 'replace a copy') {
      await this.#sendOwn(target);
      await this.#receive(target, own);
      await this.#until(async () => void (await this.#call(target, queueMethods.Release, {})));
    }
    await this.#receive(target, restored);
    await this.#until(async () => await this.#checkTicks(target));
  }

  async #create(id: string): Promise<number | undefined> {
    await this.#until(async () => await this.#client.createDatabase({ id, name: nameOf(id) }));
    return this.#deps.oracle.catalog.numberOf(id);
  }

  /** Below cluster version 7, the step with the hold is refused until the upgrade. Returns undefined if the load ends early. */
  async #restore(id: string, origin = 'original'): Promise<number | undefined> {
    const { catalog, model } = this.#deps.oracle;
    const actions: readonly LoadAction[] = [
      { kind: 'begin', name: nameOf(id) },
      { kind: 'records', chunk: encodeRecords(recordsAt(Math.floor(model.now), origin)) },
      { kind: 'publish' },
    ];
    for (const [step, action] of actions.entries()) {
      await this.#until(async () => {
        if (!this.#isStopped)
          await this.#client.loadDatabase({ id, step, action }).catch(ignoreDropped);
      });
    }
    const database = catalog.numberOf(id);
    return database !== undefined && catalog.isLive(database) ? database : undefined;
  }

  /** With many retries, so that lost leases do not make a dead letter of the message. */
  async #sendOwn(database: number): Promise<void> {
    const backoffSchedule = { intervalsMs: Array.from({ length: 10 }, () => 1) };
    const enqueues = [{ topic: 'jobs', payload: Buffer.from(own, 'latin1'), backoffSchedule }];
    await this.#until(
      async () => void (await this.#call(database, kvMethods.Atomic, { enqueues })),
    );
  }

  async #receive(database: number, payload: string): Promise<void> {
    const request = { topic: 'jobs', limit: 10, leaseMs: 1000, waitMs: 300 };
    await this.#until(async () => {
      const { messages } = await this.#call(database, queueMethods.Receive, request);
      return messages.some((message) => textOf(message.payload) === payload);
    });
  }

  /** Returns true if the restored schedule has ticked. */
  async #checkTicks(database: number): Promise<boolean> {
    const { catalog, holds, model } = this.#deps.oracle;
    const request = { topic: 'ticks', limit: 1, storedOnly: true };
    const [first] = (await this.#call(database, queueMethods.Peek, request)).messages;
    if (first === undefined) return false;
    const index = model.stamps.indexOf(first.enqueuedVersionstamp);
    holds.onRun('a restored schedule', catalog.slotOf(database), index);
    return true;
  }

  async #drop(id: string): Promise<void> {
    await this.#until(async () => await this.#client.dropDatabase(id).catch(ignoreDropped));
  }

  /** Repeats the step until it neither fails nor returns false. */
  async #until(step: () => Promise<boolean | void>): Promise<void> {
    for (;;) {
      await this.#deps.cluster.scheduler.sleep(between(this.#random, 0, restMsMax));
      try {
        if ((await step()) !== false) return;
      } catch (error) {
        ignoreCallError(error);
      }
    }
  }

  #nextId(): string {
    this.#count += 1;
    return copyIdPrefix + String(this.#count).padStart(12, '0');
  }

  get #host(): Host {
    const { hosts, healthyMembers } = this.#deps.cluster;
    return pick(
      this.#random,
      this.#isStopped && healthyMembers.length > 0 ? healthyMembers : hosts,
    );
  }

  async #call<Request, Response>(
    database: number,
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const { cluster } = this.#deps;
    return await callMethod({ host: this.#host, cluster, database }, method, request);
  }
}

function nameOf(id: string): string {
  return `copy-${Number(id.slice(copyIdPrefix.length))}`;
}

function encode(text: string): string {
  return Buffer.from(text, 'latin1').toString('base64url');
}

/** The queue records of a backup and their hold, as docs/internals/formats.md specifies them. */
function recordsAt(nowMs: number, origin: string): (readonly [string, string])[] {
  const base = 'q\0\0\0\0';
  const place = '\0'.repeat(15) + String.fromCharCode(restoredStamp) + '\0'.repeat(4);
  const message = `0 ${'1,'.repeat(9)}1 - ${encode(restored)}`;
  const timing = ['* * * * * *', 'UTC', 'ticks'].map(encode).join(' ');
  return [
    [`${base}\x01jobs\0${place}`, message],
    [`${base}\x02jobs`, '1 0 0 0'],
    [`${base}\x10billing`, `${nowMs} 0 ${timing} ${message}`],
    [`${base}\x11`, '1'],
    [`${base}\x12`, `${restoredStamp} ${encode('billing')},${encode(origin)},0`],
  ];
}
