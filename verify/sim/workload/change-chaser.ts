/**
 * Reads a key from a holder of a read lease just after another node has changed it, while the holder may not yet have
 * applied that entry. It follows the model, so it covers every way in which an entry can touch a key (G-6, G-7).
 */
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { splitModelKey } from '../oracle/model/model-key.ts';
import { between, chance, pick, streamOf } from '../seeded-random.ts';
import { Client } from './client.ts';
import type { User } from './client.ts';
import { replacesDatabases } from './database-owner.ts';
import type { Read } from './operation.ts';

/** Above the numbers of all other clients. */
const firstClient = 21;
const clientCount = 4;
const timing = { thinkMs: 0, timeoutMs: 1500, deadlineMs: 1500 };
/** Fraction of the reads of a key that the entry may have left alone. */
const otherKeyShare = 0.2;
/** The longest wait before a late read. */
const lateMsMax = 100;

type ChaserDeps = { readonly cluster: Cluster; readonly oracle: ClientOracle };

export class ChangeChaser implements User {
  readonly #deps: ChaserDeps;
  readonly #random: Random;
  readonly #clients: readonly Client[];
  /** The model's keys name slots, and a client cannot ask for one that moves. */
  readonly #readsOnlyDefault: boolean;
  #isRunning = false;

  constructor(seed: number, deps: ChaserDeps) {
    const random = streamOf(seed, 'change chaser');
    const script = { next: () => this.#readOf(deps.oracle.model.keys), onResult: () => undefined };
    const clientDeps = { ...deps, random, script, onCompleted: () => undefined };
    this.#deps = deps;
    this.#readsOnlyDefault = replacesDatabases(seed);
    this.#random = random;
    this.#clients = Array.from(
      { length: clientCount },
      (_, position) => new Client({ ...timing, number: firstClient + position }, clientDeps),
    );
  }

  get isIdle(): boolean {
    return this.#clients.every(({ isIdle }) => isIdle);
  }

  start(): void {
    this.#isRunning = true;
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** Call it when the model has applied an entry. */
  onApplied(): void {
    const { cluster } = this.#deps;
    const changedKeys = this.#findChangedKeys();
    if (changedKeys.length === 0) return;
    const delayMs = chance(this.#random, 0.7) ? 0 : between(this.#random, 0, lateMsMax);
    cluster.scheduler.after(delayMs, () => this.#chase(changedKeys));
  }

  #findChangedKeys(): readonly string[] {
    const { model, access, indexes } = this.#deps.oracle;
    const { index, database = 0 } = access.last ?? {};
    if (index !== model.lastIndex) return [...model.changedKeys, ...indexes.changedKeys];
    return model.keys.filter((key) => splitModelKey(key).database === database);
  }

  #chase(changedKeys: readonly string[]): void {
    const { cluster, oracle } = this.#deps;
    const client = this.#clients.find(({ isIdle }) => isIdle);
    const { holders } = cluster;
    if (!this.#isRunning || client === undefined || holders.length === 0) return;
    const all = chance(this.#random, otherKeyShare) ? oracle.model.keys : changedKeys;
    const keys = all.filter((key) => !this.#readsOnlyDefault || splitModelKey(key).database === 0);
    if (keys.length === 0) return;
    client.call(pick(this.#random, holders), this.#readOf(keys), () => undefined);
  }

  #readOf(keys: readonly string[]): Read {
    const random = this.#random;
    const key = pick(random, keys);
    if (chance(random, 0.6)) return { kind: 'get', keys: [key], consistency: 'strong' };
    // Every key has several parts, and the first is a string, which ends with a zero byte.
    const prefix = key.slice(0, key.indexOf('\0') + 1);
    const [limit, reverse] = [pick(random, [0, 0, 2]), chance(random, 0.5)];
    return { kind: 'list', prefix, consistency: 'strong', limit, reverse };
  }
}
