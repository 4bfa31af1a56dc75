/**
 * Every kind of write to the indexed entries, and reads of their indexes. It looks at the model, so that swaps and checks
 * often succeed. Only the client oracle models these operations, not the linearizability checker.
 */
import { encodeKey, encodeWhere } from '../../../api/model/index.ts';
import type { Expiry, KeyPart, Mutation, Value } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import type { Random } from '../../../base/random.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { chance, pick, pickWeighted, rotated } from '../seeded-random.ts';
import { bytesOf, type Script } from '../workload/client.ts';
import {
  checkOf,
  counter,
  increment,
  markedWrite,
  remove,
  setCounter,
} from '../workload/mutations.ts';
import type { Operation, Read } from '../workload/operation.ts';

const keyOf = (...parts: readonly KeyPart[]): string => textOf(encodeKey(parts));

/** Their names and entries all begin with p, so that one range covers them and no other workload's keys. */
export const definitions = [
  { name: 'p_email', on: 'people', fields: ['email'], unique: true },
  { name: 'p_phone', on: 'people', fields: ['phones[].number'], unique: true },
  { name: 'p_place', on: 'people', fields: ['address.city', 'since'], unique: false },
  { name: 'p_tag', on: 'people', fields: ['tags[]'], unique: false },
  { name: 'p_top', on: 'points', fields: ['.'], unique: false },
] as const;

/** What the definitions add in a run with selective indexes. */
export const selections = {
  p_email: { depth: 1, where: encodeWhere({ deletedAt: null }) },
  p_phone: { where: encodeWhere({ deletedAt: null, 'address.city': 'x' }) },
  p_place: { depth: 2 },
  p_tag: { where: encodeWhere({ since: 1 }) },
  p_top: { depth: 1 },
};

/** What they add in a run with leading parts. */
export const leadingSelections = {
  p_email: { leadingParts: 1, where: encodeWhere({ deletedAt: null }) },
  p_phone: { leadingParts: 1 },
  p_place: { leadingParts: 1, depth: 2 },
  p_tag: { leadingParts: 1 },
  p_top: { leadingParts: 1 },
};

export type Selectivity = boolean | 'leading';

/** Every message of this queue fails, and so is written to its `keysIfUndelivered`. */
export const failingTopic = 'indexed';

const ids = Array.from({ length: 10 }, (_, id) => `${id}`);
const people = ids.map((id) => keyOf('people', id));
const nestedPeople = [...people.slice(0, 7), ...ids.slice(7).map((id) => keyOf('people', '1', id))];
const groupedPeople = [
  keyOf('people', 'x'),
  ...ids.slice(1).map((id) => keyOf('people', id < '6' ? 'x' : 'y', id)),
];
const points = ids.slice(0, 5).map((id) => keyOf('points', id));
/** Before, inside and after the indexes (Y-7). */
const bounds = [keyOf('p'), keyOf('p_email', '5'), keyOf('p_tag', 'x'), keyOf('people', '1')];
const emails = [...ids, 'a', 'b'].map((id) => `${id}@`);
const words = ['x', 'y', 'z'];

export const watchableKeys = [
  ...emails.map((email) => keyOf('p_email', email)),
  ...ids.map((id) => keyOf('p_tag', 'x', id)),
  ...ids.slice(0, 3).flatMap((id) => [keyOf('p_top', 1n, id), keyOf('people', id)]),
];
export const listedPrefixes = [
  ...definitions.map(({ name }) => keyOf(name)),
  keyOf('p_place', 'x'),
  keyOf('p_tag', 'y'),
];

/** Makes a value large enough that its field values are stored beside its pointers. */
const padding = '\0'.repeat(2100);
/** Above every write id of the other scripts. */
const firstWrite = 3_000_000;

type SetMutation = Mutation & { readonly value: Value };

export class IndexScript implements Script {
  readonly #random: Random;
  readonly #oracle: ClientOracle;
  readonly #isSelective: boolean;
  readonly #people: readonly string[];
  #nextWrite = firstWrite;
  #personCount = 0;
  #lastRead: Read | undefined;

  constructor(random: Random, oracle: ClientOracle, selectivity: Selectivity) {
    this.#random = random;
    this.#oracle = oracle;
    this.#isSelective = selectivity !== false;
    this.#people = selectivity === 'leading' ? groupedPeople : selectivity ? nestedPeople : people;
  }

  next(client: number): Operation {
    if (chance(this.#random, 0.5))
      return markedWrite(client, this.#nextWrite++, {
        checks: [],
        mutations: [],
        ...this.#write(),
      });
    // A repeated list may come from the cache.
    if (this.#lastRead === undefined || chance(this.#random, 0.6)) this.#lastRead = this.#read();
    return this.#lastRead;
  }

  onResult(): void {}

  /** Returns sets of distinct keys, without expiry. */
  plainSets(): readonly SetMutation[] {
    const keys = rotated(this.#random, this.#people).slice(0, pick(this.#random, [2, 4, 6]));
    return keys.map((key) => this.#setPerson(key));
  }

  #read(): Read {
    const random = this.#random;
    const options = {
      consistency: chance(random, 0.8) ? 'strong' : 'eventual',
      withExpiry: chance(random, 0.2),
      withPrimaryKey: chance(random, 0.3),
    } as const;
    if (chance(random, 0.35)) {
      const keys = [
        ...this.#some([1, 1, 3], () => this.#indexKey()),
        ...this.#some([0, 0, 2], () => pick(random, this.#people)),
      ];
      return { kind: 'get', keys, ...options };
    }
    const [prefix, limit] = [pick(random, listedPrefixes), pick(random, [0, 0, 2])];
    return { kind: 'list', prefix, limit, reverse: chance(random, 0.3), ...options };
  }

  #write(): Partial<AtomicWrite> {
    const random = this.#random;
    const draw = random.next();
    if (draw < 0.12) return { mutations: this.#swap() };
    if (draw < 0.2) return { enqueues: this.#some([1, 2], () => this.#failingMessage()) };
    if (draw < 0.35) {
      const mutations = this.plainSets().map((set) =>
        chance(random, 0.15) ? remove(textOf(set.key)) : set,
      );
      return { mutations, areSeparate: true, isPartial: chance(random, 0.7) };
    }
    if (draw < 0.38) {
      // It is refused while the index exists, and otherwise stands in the way of its creation (Y-7).
      const key = keyOf(pick(random, definitions).name, 'stored');
      return { mutations: [setCounter(key, 1, { kind: 'in', ms: 800 })] };
    }
    return {
      checks: this.#some([0, 0, 0, 1, 2], () => this.#check()),
      mutations: this.#some([1, 1, 2, 4], () => this.#mutation()),
    };
  }

  #mutation(): Mutation {
    const random = this.#random;
    const [person, score] = [pick(random, this.#people), pick(random, points)];
    const either = pick(random, [person, person, score]);
    const expiry: Expiry = { kind: 'in', ms: pick(random, [0, 30, 200, 800, 2000]) };
    const mayExpire = chance(random, 0.4) ? { expiry } : {};
    const choices: readonly { readonly weight: number; readonly make: () => Mutation }[] = [
      { weight: 10, make: () => ({ ...this.#setPerson(person), ...mayExpire }) },
      { weight: 2, make: () => setCounter(score, pick(random, [0, 1, 7]), mayExpire.expiry) },
      { weight: 3, make: () => increment(score) },
      {
        weight: 1,
        make: () => ({ kind: 'increment', key: bytesOf(score), value: counter(1), expiry }),
      },
      {
        weight: 1,
        make: () => ({
          kind: 'setVersionstampedKey',
          key: bytesOf(score),
          value: counter(3),
          expiry,
        }),
      },
      { weight: 2, make: () => ({ kind: 'setExpiry', key: bytesOf(either), ...mayExpire }) },
      { weight: 1, make: () => remove(either) },
      { weight: 2, make: () => this.#deleteRange() },
    ];
    return pickWeighted(random, choices).make();
  }

  #deleteRange(): Mutation {
    const random = this.#random;
    const keys = pick(random, [this.#people, this.#people, this.#people, points, points, bounds]);
    const [start = '', last = ''] = chance(random, 0.1)
      ? [keyOf('p'), keyOf('q')]
      : [pick(random, keys), pick(random, keys)].toSorted();
    return { kind: 'deleteRange', key: bytesOf(start), end: bytesOf(`${last}\0`) };
  }

  /** Two or three people pass on their values, which is valid only as a whole (Y-4). */
  #swap(): readonly Mutation[] {
    const keys = rotated(this.#random, this.#people).slice(0, pick(this.#random, [2, 2, 3]));
    return keys.map((key, at) => {
      const { value } = this.#oracle.model.latest(keys.at(at - 1) ?? key);
      return typeof value === 'string' ? setBytes(key, bytesOf(value)) : remove(key);
    });
  }

  #failingMessage(): NonNullable<AtomicWrite['enqueues']>[number] {
    const { key, value } = this.#setPerson(pick(this.#random, this.#people));
    const more = this.#some([0, 0, 1], () => bytesOf(pick(this.#random, this.#people)));
    return {
      topic: failingTopic,
      payload: value.bytes,
      delayMs: 0,
      backoffMs: [],
      deduplicationKey: new Uint8Array(),
      keysIfUndelivered: [key, ...more],
    };
  }

  /** No two values are equal. */
  #setPerson(key: string): SetMutation {
    const random = this.#random;
    this.#personCount += 1;
    const tags = this.#some([0, 1, 2, 3], () => pick(random, words));
    const bytes = serialize({
      serial: this.#personCount,
      email: chance(random, 0.1) ? null : this.#email(key),
      phones: this.#some([0, 1, 2], () => ({
        number: chance(random, 0.1) ? 0 : this.#personCount,
      })),
      address: chance(random, 0.1) ? 'none' : { city: pick(random, words) },
      since: pick<unknown>(random, [1, -2.5, new Date(1), 3n, true, {}]),
      tags: chance(random, 0.2) ? new Set(tags) : tags,
      padding: chance(random, 0.04) ? padding : '',
      ...(this.#isSelective &&
        chance(random, 0.6) && {
          deletedAt: pick<unknown>(random, [null, null, 0, new Date(1), /x/]),
        }),
    });
    // A truncated value cannot be read (Y-2).
    return setBytes(key, chance(random, 0.015) ? bytes.subarray(0, -1) : bytes);
  }

  /** Mostly one that no other person has, or a unique index could seldom be built. */
  #email(key: string): string {
    const values = this.#people
      .filter((other) => other !== key)
      .map((other) => this.#oracle.model.latest(other).value)
      .join();
    const free = emails.filter((email) => !values.includes(email));
    const isEnforced = this.#oracle.model.indexes.findByKey(keyOf('p_email'))?.state === 'ready';
    if (isEnforced)
      return pick(this.#random, free.length > 0 && chance(this.#random, 0.8) ? free : emails);
    const own = emails[this.#people.indexOf(key)] ?? '';
    return chance(this.#random, 0.05)
      ? pick(this.#random, emails)
      : free.includes(own)
        ? own
        : `${this.#personCount}`;
  }

  #check(): AtomicWrite['checks'][number] {
    const key = this.#indexKey();
    const { indexes } = this.#oracle;
    const { value, index } = indexes.at(
      key,
      indexes.lastIndex - pick(this.#random, [0, 0, 20]),
    ).version;
    return checkOf(key, value === undefined || index < 0 ? undefined : index);
  }

  #indexKey(): string {
    const { keys } = this.#oracle.indexes;
    return pick(this.#random, keys.length > 0 && chance(this.#random, 0.5) ? keys : watchableKeys);
  }

  #some<T>(counts: readonly number[], make: () => T): readonly T[] {
    return Array.from({ length: pick(this.#random, counts) }, make);
  }
}

function setBytes(key: string, bytes: Uint8Array): SetMutation {
  return { kind: 'set', key: bytesOf(key), value: { encoding: 'v8', bytes } };
}
