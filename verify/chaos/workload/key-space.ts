/**
 * A few registers and counters, with clients that get, list, set, delete, sum and check several keys at a time over
 * random transports.
 *
 * Each write also sets its client's marker key to a unique value. That links the keys of a space, so the checker can
 * determine the exact commit order. After an unknown outcome a client continues under a new id, so that it never
 * overwrites the marker that shows whether the write was applied.
 *
 * Clients that pick random transports soon all block on a partitioned leader, just when it might serve stale reads. So
 * each node also has a pinned client, and receives reads at a fixed rate whether or not it responds.
 */
import type { Random } from '../../../base/random.ts';
import { pick, seededRandom } from '../../sim/index.ts';
import type { Check, Entry, Mutation } from '../../sim/linearizability/index.ts';
import { Loops } from './pacing.ts';
import { SpaceHistory } from './space-history.ts';
import type { Caller } from './space-history.ts';
import { keysMax, rangeOf } from './store.ts';
import type { Store } from './store.ts';
import { pickStore } from './timed-store.ts';
import type { TimedStore } from './timed-store.ts';

/** The pause between a client's operations. Nodes and clients share the cores. */
const clientPauseMs = 10;
/** The same pause for pinned clients. */
const steadyPauseMs = 100;
const registers = ['r0', 'r1', 'r2', 'r3'] as const;
const counters = ['c0', 'c1'] as const;
const listLimitMax = 6;

export type KeySpaceOptions = {
  /** Keys start with this name and a slash. */
  readonly name: string;
  readonly clients: number;
  /** At least one. Each call picks one at random. */
  readonly stores: readonly TimedStore[];
  /** One store per node, without failover. */
  readonly nodes: readonly Store[];
  readonly seed: number;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /** Multiplies the pauses. */
  readonly slowdown?: number;
};

export class KeySpace extends Loops {
  readonly name: string;
  readonly history: SpaceHistory;
  readonly #registers: readonly string[];
  readonly #counters: readonly string[];
  readonly #range: { readonly start: string; readonly end: string };
  /** The marker keys of all writers, including abandoned ids. */
  readonly #markers: string[] = [];
  #nextValue = 1;
  #nextClient = 0;

  constructor({ name, clients, stores, nodes, seed, now, slowdown = 1 }: KeySpaceOptions) {
    super();
    this.name = name;
    this.history = new SpaceHistory(now);
    this.#registers = registers.map((key) => `${name}/${key}`);
    this.#counters = counters.map((key) => `${name}/${key}`);
    this.#range = rangeOf(`${name}/`);
    for (let position = 0; position < clients; position += 1) {
      const random = seededRandom(seed * 1000 + position);
      this.#work(() => pickStore(random, stores), random, slowdown * clientPauseMs);
    }
    for (const [position, node] of nodes.entries()) {
      this.#work(
        () => node,
        seededRandom(seed * 1000 + clients + position),
        slowdown * steadyPauseMs,
      );
      this.#readSteadily(node, slowdown * steadyPauseMs);
    }
  }

  get keys(): readonly string[] {
    return [...this.#counters, ...this.#registers, ...this.#markers];
  }

  /** Lists the space and records that in the history. Returns undefined if the read failed. */
  async readAll(store: Store): Promise<readonly Entry[] | undefined> {
    return await this.history.list({ client: this.#nextClient++, store }, this.#range);
  }

  #work(choose: () => Store, random: Random, pauseMs: number): void {
    let client = this.#newWriter();
    this.repeat(async () => {
      const isKnown = await this.#operate({ client, store: choose() }, random);
      if (!isKnown) client = this.#newWriter();
    }, pauseMs);
  }

  /** Issues each read under an idle client id. The call deadline bounds the number of ids. */
  #readSteadily(store: Store, pauseMs: number): void {
    const keys = [...this.#counters, ...this.#registers];
    const idle: number[] = [];
    this.repeat(() => {
      const client = idle.pop() ?? this.#nextClient++;
      this.track(this.history.get({ client, store }, keys).then(() => idle.push(client)));
    }, pauseMs);
  }

  #newWriter(): number {
    this.#markers.push(`${this.name}/m${this.#nextClient}`);
    return this.#nextClient++;
  }

  /** Runs a random operation. Returns false if its outcome is unknown. */
  async #operate(caller: Caller, random: Random): Promise<boolean> {
    const choice = random.next();
    if (choice < 0.2) return await this.#set(caller, random);
    if (choice < 0.25) {
      const key = pick(random, this.#registers);
      return await this.#write(caller, [], [{ kind: 'delete', key }]);
    }
    if (choice < 0.4) return await this.#sum(caller, random);
    if (choice < 0.6) return await this.#replaceTwo(caller, random);
    if (choice < 0.8) await this.#get(caller, random);
    else await this.#list(caller, random);
    return true;
  }

  /** Sets one register, or two at once. */
  async #set(caller: Caller, random: Random): Promise<boolean> {
    const keys = pickTwo(random, this.#registers).slice(random.next() < 0.5 ? 1 : 0);
    const mutations = keys.map((key) => this.#setFresh(key));
    return await this.#write(caller, [], mutations);
  }

  /** Adds to both counters, or to one and sets a register. */
  async #sum(caller: Caller, random: Random): Promise<boolean> {
    const [first, second] = pickTwo(random, this.#counters);
    const other: Mutation =
      random.next() < 0.5
        ? { kind: 'sum', key: second, operand: 2 }
        : this.#setFresh(pick(random, this.#registers));
    return await this.#write(caller, [], [{ kind: 'sum', key: first, operand: 1 }, other]);
  }

  /** Reads two registers, then writes both and a counter if they are unchanged. */
  async #replaceTwo(caller: Caller, random: Random): Promise<boolean> {
    const keys = pickTwo(random, this.#registers);
    const entries = await this.history.get(caller, keys);
    if (entries === undefined) return true;
    const counter = pick(random, this.#counters);
    return await this.#write(
      caller,
      keys.map((key) => checkFor(key, entries)),
      [...keys.map((key) => this.#setFresh(key)), { kind: 'sum', key: counter, operand: 1 }],
    );
  }

  async #get(caller: Caller, random: Random): Promise<void> {
    const keys = this.keys.filter(() => random.next() < 0.5).slice(0, keysMax);
    await this.history.get(caller, keys.length === 0 ? this.#registers : keys);
  }

  async #list(caller: Caller, random: Random): Promise<void> {
    const range = { ...this.#range, reverse: random.next() < 0.5 };
    const limit = 1 + Math.floor(random.next() * listLimitMax);
    await this.history.list(caller, random.next() < 0.5 ? range : { ...range, limit });
  }

  async #write(
    caller: Caller,
    checks: readonly Check[],
    mutations: readonly Mutation[],
  ): Promise<boolean> {
    const marker = this.#setFresh(`${this.name}/m${caller.client}`);
    const result = await this.history.atomic(caller, {
      checks,
      mutations: [...mutations, marker],
    });
    return result.kind !== 'unknown';
  }

  #setFresh(key: string): Mutation {
    return { kind: 'set', key, value: `v${this.#nextValue++}` };
  }
}

export function pickTwo(random: Random, keys: readonly string[]): readonly [string, string] {
  const first = pick(random, keys);
  const others = keys.filter((key) => key !== first);
  return [first, pick(random, others)];
}

/** Returns a check that `key` is unchanged since `entries` were read. */
export function checkFor(key: string, entries: readonly Entry[]): Check {
  const versionstamp = entries.find((entry) => entry.key === key)?.versionstamp;
  return versionstamp === undefined ? { key } : { key, versionstamp };
}
