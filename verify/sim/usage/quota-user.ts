/**
 * Fills and empties a database of its own, sets and lifts its limit, and reports reads. In some runs, users also fill their
 * shares of stored results, and requests are repeated across replacements. The oracle checks the log.
 */
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { Random } from '../../../base/random.ts';
import type { ClientCommand } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { limitedIdPrefix } from '../oracle/model/catalog-model.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { callOnce, ignoreCallError } from '../workload/single-call.ts';

/** Several, so that writes go on while one waits for a node that is cut off. */
const callers = 3;
/** The mean time between the calls of each. */
const restMs = 100;
const keys = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => encodeKey([name]));

/** Far beyond what a client may send, so that a few keys fill a share. */
const longKeyBytes = 40_000;
const longKeysMax = 40;

const idOf = (number: number): string => limitedIdPrefix + String(number).padStart(12, '0');
const id = idOf(1);

type Request = { readonly command: ClientCommand; readonly user?: string | undefined };
type Deps = { readonly cluster: Cluster; readonly oracle: ClientOracle };

export function usesQuotas(seed: number): boolean {
  return seed % 10 === 0;
}

export function storesResults(seed: number): boolean {
  return seed % 40 === 30;
}

export class QuotaUser {
  readonly #random: Random;
  readonly #deps: Deps;
  readonly #hasKeys: boolean;
  readonly #keyed: Request[] = [];
  #longKeys = 0;
  /** The number in the id of the database that is swapped in next. */
  #copy = 2;
  #isStopped = false;
  isIdle = true;

  constructor(seed: number, deps: Deps) {
    this.#random = streamOf(seed, 'quota user');
    this.#deps = deps;
    this.#hasKeys = storesResults(seed);
  }

  start(): void {
    this.isIdle = false;
    void Promise.all(Array.from({ length: callers }, async () => await this.#run())).then(() => {
      this.isIdle = true;
    });
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster } = this.#deps;
    while (!this.#isStopped) {
      const { command, user } = this.#hasKeys ? this.#drawWithKeys() : { command: this.#draw() };
      await callOnce(pick(this.#random, cluster.hosts), cluster, async (node, deadline) => {
        await node.write(command, deadline, user);
        return new Uint8Array();
      }).catch(ignoreCallError);
      await cluster.scheduler.sleep(exponential(this.#random, restMs));
    }
  }

  #drawWithKeys(): Request {
    const random = this.#random;
    const write = this.#draw();
    if (write.kind !== 'atomic' || write.areSeparate === true) return { command: write };
    if (chance(random, 0.08)) return { command: this.#drawReplacement() };
    if (this.#keyed.length > 0 && chance(random, 0.3)) return pick(random, this.#keyed);
    const user = chance(random, 0.25) ? undefined : pick(random, ['modest', 'greedy', 'greedy']);
    const isLong = user === 'greedy' && this.#longKeys < longKeysMax;
    const key = isLong
      ? new Uint8Array(longKeyBytes).fill((this.#longKeys += 1))
      : Uint8Array.from({ length: 4 }, () => pick(random, [1, 2, 3]));
    const request = { command: { ...write, idempotency: { key, deadlineMs: 0 } }, user };
    this.#keyed.push(request);
    return request;
  }

  /** Each replacement but the first undoes the one before. */
  #drawReplacement(): ClientCommand {
    const { catalog } = this.#deps.oracle;
    if (catalog.numberOf(idOf(this.#copy + 1)) !== undefined) this.#copy += 1;
    const [copyId, keptId] = [idOf(this.#copy), idOf(this.#copy + 1)];
    return catalog.numberOf(copyId) === undefined
      ? { kind: 'createDatabase', id: copyId, name: 'limited-copy' }
      : { kind: 'replaceDatabase', id, copyId, keptId, keptName: `limited-${this.#copy}` };
  }

  #draw(): ClientCommand {
    const random = this.#random;
    const database = this.#deps.oracle.catalog.numberOf(id);
    if (database === undefined) return { kind: 'createDatabase', id, name: 'limited' };
    if (chance(random, 0.1))
      return {
        kind: 'setQuota',
        database,
        quota: { bytes: pick(random, [0, 100, 300, 300, 600, 2400]) },
      };
    if (chance(random, 0.1)) {
      const reads = [0, database, 9999].map((each) => ({
        database: each,
        count: pick(random, [1, 7]),
      }));
      return { kind: 'addReads', reads };
    }
    const chosen = keys.filter(() => chance(random, 0.3));
    const mutations = (chosen.length > 0 ? chosen : [pick(random, keys)]).map((key) =>
      this.#mutation(key),
    );
    const write = { kind: 'atomic', database, checks: [], mutations } as const;
    if (mutations.length === 1 || chance(random, 0.5)) return write;
    return { ...write, areSeparate: true, isPartial: chance(random, 0.5) || undefined };
  }

  #mutation(key: Uint8Array): Mutation {
    if (chance(this.#random, 0.35)) return { kind: 'delete', key };
    // The last length is stored raw.
    const bytes = new Uint8Array(pick(this.#random, [0, 20, 50, 50, 100, 100, 2100]));
    return { kind: 'set', key, value: { encoding: 'bytes', bytes } };
  }
}
