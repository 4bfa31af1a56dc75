/**
 * Some registers and counters with clients that get, list, set, delete, sum and check them, several keys at a time, each call by another way.
 *
 * Each write also sets the mark of its client to a value that is written once: so the keys of a space hang together, and the verdict on the
 * order of its commits is exact. A client that does not know what became of a write goes on under another number, so that the mark
 * which tells it stays.
 *
 * Clients that take any way soon all wait for a leader that is cut off, just when it might answer from its past. So each node also has
 * a client of its own, and is asked for a read at a steady pace whether or not it answers.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../base/random.ts';
import { pick, seededRandom } from '../../sim/index.ts';
import type { Check, Entry, Mutation, Operation } from '../../sim/linearizability/index.ts';
import { repeat } from './pacing.ts';
import { SpaceHistory } from './space-history.ts';
import type { Caller } from './space-history.ts';
import { keysMax, rangeOf } from './store.ts';
import type { Store } from './store.ts';
import { pickStore } from './timed-store.ts';
import type { TimedStore } from './timed-store.ts';

/** Between two operations of a client: nodes and clients share the cores. */
const pauseMs = 10;
/** The same for those that stay with one node. */
const steadyPauseMs = 100;
const registers = ['r0', 'r1', 'r2', 'r3'] as const;
const counters = ['c0', 'c1'] as const;
const listLimitMax = 6;

export type KeySpaceOptions = {
  /** All keys begin with it and a slash. */
  readonly name: string;
  readonly clients: number;
  /** At least one; each call takes any of them. */
  readonly stores: readonly TimedStore[];
  /** One for each node, which asks no other. */
  readonly nodes: readonly Store[];
  readonly seed: number;
  /** Milliseconds, never going back. */
  readonly now: () => number;
  /** Ends the clients. */
  readonly signal: AbortSignal;
};

export class KeySpace {
  readonly name: string;
  /** Settles when every client has ended its last call. */
  readonly ended: Promise<void>;
  readonly #history: SpaceHistory;
  readonly #registers: readonly string[];
  readonly #counters: readonly string[];
  readonly #range: { readonly start: string; readonly end: string };
  /** Of the clients that write: those that were left, too. */
  readonly #marks: string[] = [];
  #nextValue = 1;
  #nextClient = 0;

  constructor({ name, clients, stores, nodes, seed, now, signal }: KeySpaceOptions) {
    this.name = name;
    this.#history = new SpaceHistory(now);
    this.#registers = registers.map((key) => `${name}/${key}`);
    this.#counters = counters.map((key) => `${name}/${key}`);
    this.#range = rangeOf(`${name}/`);
    const roaming = Array.from({ length: clients }, async (_, position) => {
      const random = seededRandom(seed * 1000 + position);
      await this.#work(() => pickStore(random, stores), random, { pauseMs, signal });
    });
    const staying = nodes.flatMap((node, position) => {
      const random = seededRandom(seed * 1000 + clients + position);
      return [
        this.#work(() => node, random, { pauseMs: steadyPauseMs, signal }),
        this.#readSteadily(node, signal),
      ];
    });
    this.ended = Promise.all([...roaming, ...staying]).then(() => undefined);
  }

  get operations(): readonly Operation[] {
    return this.#history.operations;
  }

  get uncertain(): ReadonlySet<string> {
    return this.#history.uncertain;
  }

  /** What is there, by a further operation of the history; undefined if `store` does not answer. */
  async readAll(store: Store): Promise<readonly Entry[] | undefined> {
    return await this.#history.list({ client: this.#nextClient++, store }, this.#range);
  }

  async #work(
    choose: () => Store,
    random: Random,
    pace: Parameters<typeof repeat>[1],
  ): Promise<void> {
    let client = this.#newWriter();
    await repeat(async () => {
      const isSure = await this.#operate({ client, store: choose() }, random);
      if (!isSure) client = this.#newWriter();
    }, pace);
  }

  /** Each read is by a client that has no other under way; the deadline of calls bounds how many there are. */
  async #readSteadily(store: Store, signal: AbortSignal): Promise<void> {
    const keys = [...this.#counters, ...this.#registers];
    const idle: number[] = [];
    const reads: Promise<unknown>[] = [];
    while (!signal.aborted) {
      const client = idle.pop() ?? this.#nextClient++;
      reads.push(this.#history.get({ client, store }, keys).then(() => idle.push(client)));
      await pause(steadyPauseMs);
    }
    await Promise.all(reads);
  }

  #newWriter(): number {
    this.#marks.push(`${this.name}/m${this.#nextClient}`);
    return this.#nextClient++;
  }

  /** False if nobody knows what became of it. */
  async #operate(caller: Caller, random: Random): Promise<boolean> {
    const choice = random.next();
    if (choice < 0.2) return await this.#set(caller, random);
    if (choice < 0.25) {
      return await this.#write(
        caller,
        [],
        [{ kind: 'delete', key: pick(random, this.#registers) }],
      );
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

  /** Reads two registers, and writes to both and to a counter if they are still the same. */
  async #replaceTwo(caller: Caller, random: Random): Promise<boolean> {
    const keys = pickTwo(random, this.#registers);
    const entries = await this.#history.get(caller, keys);
    if (entries === undefined) return true;
    const counter = pick(random, this.#counters);
    return await this.#write(
      caller,
      keys.map((key) => checkFor(key, entries)),
      [...keys.map((key) => this.#setFresh(key)), { kind: 'sum', key: counter, operand: 1 }],
    );
  }

  async #get(caller: Caller, random: Random): Promise<void> {
    const all = [...this.#counters, ...this.#registers, ...this.#marks];
    const keys = all.filter(() => random.next() < 0.5).slice(0, keysMax);
    await this.#history.get(caller, keys.length === 0 ? this.#registers : keys);
  }

  async #list(caller: Caller, random: Random): Promise<void> {
    const range = { ...this.#range, reverse: random.next() < 0.5 };
    const limit = 1 + Math.floor(random.next() * listLimitMax);
    await this.#history.list(caller, random.next() < 0.5 ? range : { ...range, limit });
  }

  async #write(
    caller: Caller,
    checks: readonly Check[],
    mutations: readonly Mutation[],
  ): Promise<boolean> {
    const mark = this.#setFresh(`${this.name}/m${caller.client}`);
    const answer = await this.#history.atomic(caller, { checks, mutations: [...mutations, mark] });
    return answer.kind !== 'unknown';
  }

  #setFresh(key: string): Mutation {
    return { kind: 'set', key, value: `v${this.#nextValue++}` };
  }
}

function pickTwo(random: Random, keys: readonly string[]): readonly [string, string] {
  const first = pick(random, keys);
  const others = keys.filter((key) => key !== first);
  return [first, pick(random, others)];
}

/** That `key` is still as it was read. */
export function checkFor(key: string, entries: readonly Entry[]): Check {
  const versionstamp = entries.find((entry) => entry.key === key)?.versionstamp;
  return versionstamp === undefined ? { key } : { key, versionstamp };
}
