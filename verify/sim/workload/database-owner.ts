/**
 * Repeatedly creates or loads a database, writes the keys that other clients use in theirs, may replace it, and drops it.
 * Databases must stay isolated through expiry and clearing. The oracle and the slow reader check the results.
 */
import type { Random } from '../../../base/random.ts';
import { CatalogClient, encodeAtomicRequest, KvorumCallError } from '../../../client/core/index.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { Cluster } from '../cluster.ts';
import type { CatalogModel } from '../oracle/model/catalog-model.ts';
import { between, chance, pick, streamOf, isWorkloadEnabled } from '../seeded-random.ts';
import { ignoreDropped, loadDatabase } from './database-loader.ts';
import { callOnce, ignoreCallError } from './single-call.ts';
import type { NodeCall } from './single-call.ts';
import { kvMethods } from '../../../api/index.ts';

/** The longest pause between two steps, and between two databases. */
const restMsMax = 400;
const pauseMsMax = 3000;
const writesMax = 8;
const expireInMsMax = 3000;
const keyNames = ['x', 'c', 'r', 'own'];

export type DatabaseOwnerDeps = {
  readonly cluster: Cluster;
  readonly catalog: CatalogModel;
  /** The cluster's log time. */
  readonly now: () => number;
};

export function replacesDatabases(seed: number): boolean {
  return seed % 3 === 1;
}

export class DatabaseOwner {
  readonly #seed: number;
  readonly #deps: DatabaseOwnerDeps;
  readonly #random: Random;
  readonly #client: CatalogClient;
  #number = 0;
  #isStopped = false;
  /** True once it has stopped and dropped its database. */
  isDone = false;

  constructor(seed: number, deps: DatabaseOwnerDeps) {
    this.#seed = seed;
    this.#deps = deps;
    this.#random = streamOf(seed, 'database owner');
    this.#client = new CatalogClient({
      call: async (path, request) =>
        await this.#call((node, deadline) => node.serve(path, request, deadline)),
    });
  }

  /** Databases started so far. */
  get count(): number {
    return this.#number;
  }

  start(): void {
    if (isWorkloadEnabled(this.#seed, 'database owner')) void this.#run();
    else this.isDone = true;
  }

  /** Drops the current database and creates no more. */
  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#runOneDatabase();
      await this.#rest(pauseMsMax);
    }
    this.isDone = true;
  }

  /** Creates, fills and drops one database. */
  async #runOneDatabase(): Promise<void> {
    const id = await this.#create();
    if (id === undefined) return;
    if (replacesDatabases(this.#seed) && !this.#isStopped) await this.#replace(id);
    await this.#drop(id);
  }

  #nextDatabase(): { readonly name: string; readonly id: string } {
    this.#number += 1;
    const id = `00000000-0000-4000-8000-${String(this.#number).padStart(12, '0')}`;
    return { name: `db${this.#number}`, id };
  }

  /** Returns undefined if it abandons a load. */
  async #create(): Promise<string | undefined> {
    const database = this.#nextDatabase();
    if (!this.#loads()) {
      await this.#retry(async () => await this.#client.createDatabase(database));
    } else if (!(await this.#load(database))) return undefined;
    await this.#fill(database.id);
    return database.id;
  }

  /** Replaces the database while a write is in flight, and repeats the request later. */
  async #replace(id: string): Promise<void> {
    const copyId = await this.#create();
    if (copyId === undefined) return;
    const { id: keptId, name: keptName } = this.#nextDatabase();
    const replace = async (): Promise<void> =>
      await this.#client.replaceDatabase({ id, copyId, keptId, keptName }).catch(ignoreDropped);
    await Promise.all([
      this.#retry(replace),
      this.#write(this.#deps.catalog.numberOf(id) ?? 0).catch(ignoreCallError),
    ]);
    await this.#fill(id);
    await replace().catch(ignoreCallError);
    const left = this.#deps.catalog.numberOf(keptId) === undefined ? copyId : keptId;
    await this.#drop(left);
  }

  async #fill(id: string): Promise<void> {
    const database = this.#deps.catalog.numberOf(id);
    const writes = Math.floor(between(this.#random, 0, writesMax));
    for (let written = 0; written < writes && !this.#isStopped; written += 1) {
      await this.#rest();
      // The oracle learns the outcome from the log.
      await this.#write(database ?? 0).catch(ignoreCallError);
    }
  }

  async #drop(id: string): Promise<void> {
    const database = this.#deps.catalog.numberOf(id);
    let isTried = false;
    await this.#retry(async () => {
      try {
        await this.#client.dropDatabase(id);
      } catch (error) {
        // An earlier attempt dropped it, but its response was lost.
        const isGone = error instanceof KvorumCallError && error.code === 'DATABASE_NOT_FOUND';
        if (!isGone || !isTried) throw error;
      } finally {
        isTried = true;
      }
    });
    // A late write, to a database that is being cleared or is gone.
    if (chance(this.#random, 0.3)) await this.#write(database ?? 0).catch(ignoreCallError);
  }

  /** Half of the runs load their databases. */
  #loads(): boolean {
    return chance(streamOf(this.#seed, 'database loader'), 0.5);
  }

  async #load(database: { readonly name: string; readonly id: string }): Promise<boolean> {
    const { catalog, now } = this.#deps;
    return await loadDatabase(database, {
      client: this.#client,
      random: this.#random,
      now,
      retry: async (call) => await this.#retry(call),
      // A staged database must reject this write.
      interlude: async () =>
        await this.#write(catalog.numberOf(database.id) ?? 0).catch(ignoreCallError),
    });
  }

  async #retry(call: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await call();
        return;
      } catch (error) {
        ignoreCallError(error);
        await this.#rest();
      }
    }
  }

  async #write(database: number): Promise<void> {
    if (database === 0) return;
    const count = pick(this.#random, [1, 2, 5]);
    const mutations = Array.from({ length: count }, () => this.#mutation());
    const request = encodeAtomicRequest({ checks: [], mutations });
    await this.#call((node, deadline) =>
      node.serve(kvMethods.Atomic.path, request, deadline, database),
    );
  }

  #mutation(): Mutation {
    const key = encodeKey([pick(this.#random, keyNames), `${pick(this.#random, [0, 1, 2])}`]);
    if (chance(this.#random, 0.15)) return { kind: 'delete', key };
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(BigInt(Math.floor(this.#random.next() * 1e6)));
    const value = { encoding: 'le64', bytes } as const;
    if (chance(this.#random, 0.5)) return { kind: 'set', key, value };
    const ms = Math.floor(between(this.#random, 0, expireInMsMax));
    return { kind: 'set', key, value, expiry: { kind: 'in', ms } };
  }

  /** Calls a random node once. Rejects with `KvorumCallError`. */
  async #call(call: NodeCall): Promise<Uint8Array> {
    const { cluster } = this.#deps;
    // During recovery, call only healthy members.
    const host = pick(this.#random, this.#isStopped ? cluster.healthyMembers : cluster.hosts);
    return await callOnce(host, cluster, call);
  }

  async #rest(msMax = restMsMax): Promise<void> {
    await this.#deps.cluster.scheduler.sleep(between(this.#random, 0, msMax));
  }
}
