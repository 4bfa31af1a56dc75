/**
 * The main workload: strong and eventual gets and lists, sets and deletes, checked sets, sums, and transfers between
 * accounts that preserve the total.
 */
import type { Random } from '../../../base/random.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { chance, pick, pickWeighted } from '../seeded-random.ts';
import { bytesOf } from './client.ts';
import type { Script } from './client.ts';
import { checkOf, increment, markedWrite, remove } from './mutations.ts';
import type { OperationResult, Found, Operation } from './operation.ts';

/** The balance of an account that has not been written yet. */
const openingBalance = 100;

/** Below and above the heartbeat interval. */
const stalenessMs = [20, 100, 500, 2000];

type Kind = { readonly weight: number; readonly make: (client: number) => Operation };

export class MixedScript implements Script {
  readonly #random: Random;
  readonly #registers: readonly string[];
  readonly #counters: readonly string[];
  readonly #accounts: readonly string[];
  readonly #kinds: readonly Kind[];
  /** What each client last read of each key. */
  readonly #lastSeen = new Map<string, Found>();
  /** The highest log index that each client has seen. */
  readonly #newest = new Map<number, number>();
  #nextWrite = 1;

  constructor(random: Random, sizes: { readonly keyCount: number; readonly valueBytes: number }) {
    this.#random = random;
    this.#registers = names('r', sizes.keyCount);
    this.#counters = names('c', 2);
    this.#accounts = names('a', 3);
    const { valueBytes } = sizes;
    const consistency = (): 'strong' | 'eventual' => (chance(random, 0.75) ? 'strong' : 'eventual');
    this.#kinds = [
      { weight: 5, make: () => get([pick(random, this.#registers)], consistency()) },
      { weight: 2, make: () => get(this.#registers, consistency()) },
      { weight: 1, make: () => get(this.#counters, consistency()) },
      { weight: 3, make: () => get(this.#accounts, 'strong') },
      { weight: 2, make: () => this.#list(consistency()) },
      { weight: 2, make: (client) => this.#boundedGet(client) },
      { weight: 5, make: (client) => this.#set(client, valueBytes) },
      { weight: 1, make: (client) => this.#write(client, [], [remove(this.#register())]) },
      { weight: 3, make: (client) => this.#checkedSet(client, valueBytes) },
      { weight: 3, make: (client) => this.#sum(client) },
      { weight: 3, make: (client) => this.#transfer(client) },
    ];
  }

  /** The keys that clients write. */
  get watchable(): readonly string[] {
    return [...this.#registers, ...this.#counters, ...this.#accounts];
  }

  next(client: number): Operation {
    return pickWeighted(this.#random, this.#kinds).make(client);
  }

  onResult(client: number, _operation: Operation, response: OperationResult): void {
    const newest = this.#newest.get(client) ?? 0;
    if (response.kind === 'committed') this.#newest.set(client, Math.max(newest, response.index));
    if (response.kind !== 'read') return;
    this.#newest.set(client, Math.max(newest, response.readAt ?? 0));
    // Includes eventual reads: a check against a stale versionstamp must fail.
    for (const found of response.entries) this.#lastSeen.set(`${client} ${found.key}`, found);
  }

  /** Returns an unconditional write of one register. */
  plainWrite(client: number): Operation {
    return this.#set(client, 8);
  }

  readEverything(): Operation {
    return get([...this.#registers, ...this.#counters, ...this.#accounts], 'strong');
  }

  #register(): string {
    return pick(this.#random, this.#registers);
  }

  #list(consistency: 'strong' | 'eventual'): Operation {
    const limit = chance(this.#random, 0.5) ? 0 : 2;
    const reverse = chance(this.#random, 0.5);
    return { kind: 'list', prefix: keyOf('r'), consistency, reverse, limit };
  }

  #boundedGet(client: number): Operation {
    const atLeast = this.#newest.get(client) ?? 0;
    const isMonotonic = atLeast > 0 && chance(this.#random, 0.5);
    const bounds = isMonotonic ? { atLeast } : { maxStalenessMs: pick(this.#random, stalenessMs) };
    return { kind: 'get', keys: this.#registers, consistency: 'eventual', bounds };
  }

  #set(client: number, valueBytes: number): Operation {
    const text = `${this.#nextWrite}`.padEnd(valueBytes, '.');
    return this.#write(client, [], [set(this.#register(), text)]);
  }

  #checkedSet(client: number, valueBytes: number): Operation {
    const key = this.#register();
    const text = `${this.#nextWrite}`.padEnd(valueBytes, '.');
    return this.#write(client, [this.#checkOf(client, key)], [set(key, text)]);
  }

  #sum(client: number): Operation {
    return this.#write(client, [], [increment(pick(this.#random, this.#counters))]);
  }

  /** Transfers an amount based on the balances last read, with checks on both accounts. */
  #transfer(client: number): Operation {
    const [source, target] = this.#twoAccounts();
    const amount = Math.floor(this.#random.next() * 10);
    const balance = (key: string): number =>
      Number(this.#lastSeen.get(`${client} ${key}`)?.value ?? openingBalance);
    return this.#write(
      client,
      [this.#checkOf(client, source), this.#checkOf(client, target)],
      [
        set(source, String(balance(source) - amount)),
        set(target, String(balance(target) + amount)),
      ],
    );
  }

  #twoAccounts(): readonly [string, string] {
    const source = pick(this.#random, this.#accounts);
    const others = this.#accounts.filter((key) => key !== source);
    return [source, pick(this.#random, others)];
  }

  #checkOf(client: number, key: string): AtomicWrite['checks'][number] {
    return checkOf(key, this.#lastSeen.get(`${client} ${key}`)?.index);
  }

  #write(client: number, checks: AtomicWrite['checks'], mutations: readonly Mutation[]): Operation {
    return markedWrite(client, this.#nextWrite++, { checks, mutations });
  }
}

function get(keys: readonly string[], consistency: 'strong' | 'eventual'): Operation {
  return { kind: 'get', keys, consistency };
}

function set(key: string, text: string): Mutation {
  return { kind: 'set', key: bytesOf(key), value: { encoding: 'bytes', bytes: bytesOf(text) } };
}

function names(prefix: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, position) =>
    textOf(encodeKey([prefix, String(position)])),
  );
}

function keyOf(prefix: string): string {
  return textOf(encodeKey([prefix]));
}
