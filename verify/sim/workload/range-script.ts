/**
 * The workload for range deletion and `setExpiry`: overlapping deletions, and every kind of write and read in their
 * ranges. It has its own keys, because only the client oracle models these operations, not the linearizability checker.
 */
import type { Random } from '../../../base/random.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import { encodeKey, type Expiry, type Mutation } from '../../../api/model/index.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { ModelRange } from '../oracle/model/model-key.ts';
import { chance, pick } from '../seeded-random.ts';
import { bytesOf } from './client.ts';
import type { Script } from './client.ts';
import { checkOf, increment, markedWrite, remove, setCounter } from './mutations.ts';
import type { Operation, OperationResult } from './operation.ts';

const keyOf = (...parts: readonly string[]): string => textOf(encodeKey(['d', ...parts]));

const groups = ['0', '1', '2'];
const prefixes = [keyOf(), ...groups.map((group) => keyOf(group))];
const counterKeys = groups.flatMap((group) => ['a', 'c', 'd'].map((name) => keyOf(group, name)));
/** Each lies between the counters of its group. */
export const blobKeys = groups.map((group) => keyOf(group, 'b'));
export const rangeKeys = [...counterKeys, ...blobKeys];

/** Shorter and longer than the time for which a tombstone lives. */
const expireInMs = [0, 200, 800, 1500];
/** The most keys of one get. */
const getKeysMax = 10;
/** Above every write id that another script uses. */
const firstWrite = 2_000_000;

/** Draws a prefix, or the range between two keys, which may be empty. */
export function drawRange(random: Random): ModelRange {
  if (chance(random, 0.4)) {
    const prefix = pick(random, prefixes);
    return { start: `${prefix}\0`, end: `${prefix}\xff` };
  }
  const bound = (): string => pick(random, rangeKeys) + pick(random, ['', '\0']);
  const [start = '', end = ''] = [bound(), bound()].toSorted();
  return { start, end };
}

export class RangeScript implements Script {
  readonly #random: Random;
  /** The index at which any client last saw each key; undefined if it was absent. */
  readonly #lastSeen = new Map<string, number | undefined>();
  #nextWrite = firstWrite;

  constructor(random: Random) {
    this.#random = random;
  }

  next(client: number): Operation {
    const random = this.#random;
    const draw = random.next();
    if (draw < 0.4) return this.#read();
    if (draw < 0.5) return this.#separateCommits(client);
    const mutations = Array.from({ length: pick(random, [1, 1, 2, 4]) }, () => this.mutation());
    return this.write(client, mutations);
  }

  onResult(_client: number, _operation: Operation, response: OperationResult): void {
    if (response.kind !== 'read') return;
    for (const { key, index } of response.entries) this.#lastSeen.set(key, index);
  }

  /** Returns a commit of `mutations`, sometimes with a check. */
  write(client: number, mutations: readonly Mutation[]): Operation {
    const checks = chance(this.#random, 0.25) ? [this.#check()] : [];
    return markedWrite(client, this.#nextWrite++, { checks, mutations });
  }

  mutation(): Mutation {
    const random = this.#random;
    const draw = random.next();
    if (draw < 0.2) {
      const { start, end } = drawRange(random);
      return { kind: 'deleteRange', key: bytesOf(start), end: bytesOf(end) };
    }
    if (draw < 0.35) {
      return { kind: 'setExpiry', key: bytesOf(pick(random, rangeKeys)), ...this.expiry() };
    }
    if (draw < 0.5) return increment(pick(random, counterKeys));
    if (draw < 0.55) return remove(pick(random, rangeKeys));
    return setCounter(this.#keyToSet(), this.#nextWrite, this.expiry().expiry);
  }

  /** Draws the `expiry` field of a mutation. */
  expiry(): { readonly expiry?: Expiry } {
    if (chance(this.#random, 0.6)) return {};
    // In the past on every clock.
    if (chance(this.#random, 0.1)) return { expiry: { kind: 'at', ms: 1 } };
    return { expiry: { kind: 'in', ms: pick(this.#random, expireInMs) } };
  }

  #read(): Operation {
    const random = this.#random;
    const consistency = chance(random, 0.75) ? 'strong' : 'eventual';
    // Only lists without it use the list cache.
    const withExpiry = chance(random, 0.4);
    if (chance(random, 0.3)) {
      const keys = rangeKeys.filter(() => chance(random, 0.7)).slice(-getKeysMax);
      if (keys.length > 0) return { kind: 'get', keys, consistency, withExpiry };
    }
    const [prefix, limit] = [pick(random, prefixes), pick(random, [0, 0, 2])];
    return { kind: 'list', prefix, consistency, withExpiry, limit, reverse: chance(random, 0.5) };
  }

  #separateCommits(client: number): Operation {
    const keys = new Set(Array.from({ length: 6 }, () => this.#keyToSet()));
    const mutations = [...keys].map((key) =>
      chance(this.#random, 0.1) ? remove(key) : setCounter(key, this.#nextWrite),
    );
    return markedWrite(client, this.#nextWrite++, { checks: [], mutations, areSeparate: true });
  }

  /** Seldom overwrites a blob. */
  #keyToSet(): string {
    return pick(this.#random, chance(this.#random, 0.05) ? blobKeys : counterKeys);
  }

  #check(): AtomicWrite['checks'][number] {
    const key = pick(this.#random, rangeKeys);
    return checkOf(key, this.#lastSeen.get(key));
  }
}
