/** Every version of one database, from the commits of all groups. It knows nothing of copies, slots or offsets. */
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import type { AtomicCommand } from '../../../storage/index.ts';
import { BookingModel } from '../bookings/booking-model.ts';
import { SaveModel } from '../saves/save-model.ts';
import {
  indexOfVersionstamp,
  modelValue,
  textOf,
  type ModelValue,
} from '../oracle/model/model-key.ts';
import type { World } from './world.ts';

type Version = {
  /** The index in its versionstamp. */
  readonly index: number;
  readonly value: ModelValue | undefined;
  readonly expiresMs?: number;
  /** The lowest index at which a read found it expired. */
  expiredAt?: number;
};

export function keyOf(...parts: readonly (string | number)[]): string {
  return textOf(encodeKey(parts));
}

export function indexOf(versionstamp: Uint8Array | undefined): number {
  return versionstamp === undefined ? 0 : indexOfVersionstamp(versionstamp);
}

export class DatabaseModel {
  readonly number: number;
  /** By the id that each write stores with its first mutation. */
  readonly commits = new Map<string, { readonly index: number; readonly group: number }>();
  /** The ids of the writes whose message is not acknowledged yet, in order, with its ordering key. */
  readonly queued = new Map<string, string | undefined>();
  /** It takes the commits of transactions, which have keys of their own. */
  readonly bookings: BookingModel;
  readonly saves: SaveModel;
  /** The log time of its owner. */
  nowMs = 0;
  readonly #world: Pick<World, 'findings' | 'count'>;
  readonly #versions = new Map<string, Version[]>();
  #lastIndex = 0;
  /** The highest index whose state a client has seen. */
  #readIndex = 0;

  constructor(number: number, world: Pick<World, 'findings' | 'count'>) {
    this.number = number;
    this.#world = world;
    this.bookings = new BookingModel(world.findings);
    this.saves = new SaveModel(world.findings);
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  require(holds: boolean, rule: string, problem: string): void {
    this.#world.findings.require(holds, rule, () => `database ${this.number}: ${problem}`);
  }

  onCommitted(
    { mutations, enqueues = [], acknowledgements = [] }: AtomicCommand,
    index: number,
    group: number,
  ): void {
    if (this.bookings.onCommitted(mutations, index)) return;
    const usesQueue = enqueues.length + acknowledgements.length > 0;
    if (!usesQueue && this.saves.onCommitted(mutations, index)) return;
    const [id = '', message = ''] = mutations.map((each) =>
      each.kind === 'set' ? textOf(each.value.bytes) : '',
    );
    const first = this.commits.get(id);
    if (first !== undefined) {
      this.require(
        first.index === index,
        'Z-8',
        `${id} commits at ${first.index}, and again at ${index}`,
      );
      if (first.group !== group) this.#world.count('repeats after a move');
      return;
    }
    const passed = Math.max(this.#lastIndex, this.#readIndex);
    this.require(index > passed, 'Z-6', `${id} commits at ${index}, after ${passed}`);
    this.#lastIndex = index;
    this.commits.set(id, { index, group });
    this.#world.count('commits');
    for (const mutation of mutations) this.#mutate(mutation, id);
    if (enqueues.length > 0) this.queued.set(id, enqueues[0]?.orderingKey);
    if (acknowledgements.length === 0) return;
    this.checkTurn(message);
    this.require(
      this.queued.delete(message),
      'Z-9',
      `the message of ${message} is acknowledged twice`,
    );
    this.#world.count('messages handled');
  }

  /** Call when a message is delivered or acknowledged. A late copy of an acknowledged message passes. */
  checkTurn(message: string): void {
    const key = this.queued.get(message);
    if (key === undefined) return;
    const [first] = [...this.queued].find(([, other]) => other === key) ?? [];
    this.require(first === message, 'A-11', `the message of ${message} overtakes that of ${first}`);
  }

  /** Returns the keys that were ever written. */
  keysUnder(prefix: string): readonly string[] {
    return [...this.#versions.keys()].filter((key) => key.startsWith(prefix)).toSorted();
  }

  versionsOf(key: string): readonly Version[] {
    return this.#versions.get(key) ?? [];
  }

  versionAt(key: string, index: number): Version | undefined {
    const version = this.versionsOf(key).findLast((each) => each.index <= index);
    return version?.value === undefined ? undefined : version;
  }

  /** No commit may get this index or a lower one from now on. */
  onSeen(index: number): void {
    this.#readIndex = Math.max(this.#readIndex, index);
  }

  /** Checks that `entries` are the state of `keys` at `index`. */
  checkState(
    rule: string,
    keys: readonly string[],
    entries: readonly ClientEntry[],
    index: number,
  ): void {
    this.onSeen(index);
    const found = new Map(entries.map((entry) => [textOf(entry.primaryKey ?? entry.key), entry]));
    this.require(found.size === entries.length, rule, `a key is listed twice at ${index}`);
    for (const key of new Set([...keys, ...found.keys()])) {
      const { value, versionstamp } = found.get(key) ?? {};
      const version = this.versionAt(key, index);
      const name = JSON.stringify(key);
      if (
        value === undefined &&
        version?.expiresMs !== undefined &&
        version.expiresMs <= this.nowMs
      ) {
        if (version.expiredAt === undefined) this.#world.count('expiries seen');
        version.expiredAt = Math.min(version.expiredAt ?? index, index);
        continue;
      }
      const actual = JSON.stringify([value && modelValue(value), indexOf(versionstamp)]);
      const expected = JSON.stringify([version?.value, version?.index ?? 0]);
      this.require(
        actual === expected,
        rule,
        `${name} is ${actual} at ${index}, instead of ${expected}`,
      );
      this.require(
        index <= (version?.expiredAt ?? index),
        'Z-7',
        `${name} had expired, and is back at ${index}`,
      );
    }
  }

  #mutate(mutation: Mutation, id: string): void {
    const index = this.#lastIndex;
    const key = textOf(mutation.key);
    const put = (value: ModelValue | undefined, at = key, expiresMs = Infinity): void =>
      void this.#versions.set(at, [...this.versionsOf(at), { index, value, expiresMs }]);
    if (mutation.kind === 'set')
      put(modelValue(mutation.value), key, this.nowMs + (mutation.expiry?.ms ?? Infinity));
    else if (mutation.kind === 'sum')
      put(Number(this.versionAt(key, index)?.value ?? 0) + Number(modelValue(mutation.value)));
    else if (mutation.kind === 'setBlob') put(id);
    else if (mutation.kind === 'deleteRange') {
      for (const each of this.keysUnder(''))
        if (each >= key && each < textOf(mutation.end)) put(undefined, each);
    } else put(undefined);
  }
}
