/**
 * A read-only response in a form that is cheap to compare with many states. Keys are numbered in sorted order. A failed
 * comparison names a mismatching key, so the search need not retry it until that key changes.
 *
 * A mismatch is permanent if the response has the key at a versionstamp that was already assigned: each is assigned
 * once, so that version cannot come back.
 */
import { invariant } from '../../../base/invariant.ts';
import type { Atomic, Entry, List, Operation, Value, Versionstamp } from './history.ts';
import { lowerBound } from '../../../base/lower-bound.ts';

/** The state of all keys of a partition at one moment, indexed by key number. */
export type KeyStates = {
  readonly values: readonly (Value | undefined)[];
  /** Undefined for an absent key, and for a value whose versionstamp no response includes. */
  readonly stamps: readonly (Versionstamp | undefined)[];
};

/** A key whose state contradicts a response. */
export type Mismatch = { readonly key: number; readonly isPermanent: boolean };

export interface Observation {
  /** True if the response depends on the key. */
  covers(key: number): boolean;
  /** Returns a mismatch, preferring a permanent one. `newest` is the last versionstamp assigned. */
  findMismatch(state: KeyStates, newest?: Versionstamp): Mismatch | undefined;
}

/** `keys` are those of the operation's partition, and `numbers` maps each to its position. */
export function observe(
  operation: Operation,
  keys: readonly string[],
  numbers: ReadonlyMap<string, number>,
): Observation {
  if (operation.kind === 'atomic') return new ConflictObservation(operation, numbers);
  const { outcome } = operation;
  invariant(outcome.kind === 'read', 'a read without a response cannot be observed');
  if (operation.kind === 'get') return new GetObservation(operation.keys, outcome.entries, numbers);
  return new ListObservation(
    coveredRange(operation, outcome.entries, keys),
    outcome.entries,
    numbers,
  );
}

class GetObservation implements Observation {
  readonly #seen: ReadonlyMap<number, Entry | undefined>;

  constructor(
    keys: readonly string[],
    entries: readonly Entry[],
    numbers: ReadonlyMap<string, number>,
  ) {
    const byKey = new Map(entries.map((entry) => [entry.key, entry]));
    this.#seen = new Map(keys.map((key) => [numberOf(key, numbers), byKey.get(key)]));
  }

  covers(key: number): boolean {
    return this.#seen.has(key);
  }

  findMismatch(state: KeyStates, newest = ''): Mismatch | undefined {
    let found: Mismatch | undefined;
    for (const [key, entry] of this.#seen) {
      if (matches(state, key, entry)) continue;
      found = mismatchOn(key, entry?.versionstamp, newest);
      if (found.isPermanent) return found;
    }
    return found;
  }
}

/** A list observes every key in its range, including the absent ones. */
class ListObservation implements Observation {
  readonly #range: Range;
  readonly #seen: ReadonlyMap<number, Entry>;

  constructor(range: Range, entries: readonly Entry[], numbers: ReadonlyMap<string, number>) {
    this.#range = range;
    this.#seen = new Map(entries.map((entry) => [numberOf(entry.key, numbers), entry]));
  }

  covers(key: number): boolean {
    return key >= this.#range.start && key < this.#range.end;
  }

  findMismatch(state: KeyStates, newest = ''): Mismatch | undefined {
    let found: Mismatch | undefined;
    for (let key = this.#range.start; key < this.#range.end; key += 1) {
      const entry = this.#seen.get(key);
      if (matches(state, key, entry)) continue;
      found = mismatchOn(key, entry?.versionstamp, newest);
      if (found.isPermanent) return found;
    }
    return found;
  }
}

/** A conflict reports every failed check, so the other checks passed. */
class ConflictObservation implements Observation {
  readonly #checks: readonly {
    readonly key: number;
    readonly versionstamp: Versionstamp | undefined;
    readonly holds: boolean;
  }[];

  constructor({ checks, outcome }: Atomic, numbers: ReadonlyMap<string, number>) {
    invariant(outcome.kind === 'conflict', 'only a conflict reports failed checks');
    this.#checks = checks.map(({ key, versionstamp }, at) => ({
      key: numberOf(key, numbers),
      versionstamp,
      holds: !outcome.failedChecks.includes(at),
    }));
  }

  covers(key: number): boolean {
    return this.#checks.some((check) => check.key === key);
  }

  findMismatch(state: KeyStates, newest = ''): Mismatch | undefined {
    let found: Mismatch | undefined;
    for (const { key, versionstamp, holds } of this.#checks) {
      if (checkHolds(state, key, versionstamp) === holds) continue;
      found = mismatchOn(key, holds ? versionstamp : undefined, newest);
      if (found.isPermanent) return found;
    }
    return found;
  }
}

/** True if a check passes. An undefined `versionstamp` requires an absent key. */
export function checkHolds(
  { values, stamps }: KeyStates,
  key: number,
  versionstamp: Versionstamp | undefined,
): boolean {
  return versionstamp === undefined ? values[key] === undefined : stamps[key] === versionstamp;
}

/** A half-open range of key numbers. */
type Range = { readonly start: number; readonly end: number };

/** A list that reached its limit covers only the keys up to its last entry. */
function coveredRange(list: List, entries: readonly Entry[], keys: readonly string[]): Range {
  const range = { start: lowerBound(keys, list.start), end: lowerBound(keys, list.end) };
  const last = entries.at(-1);
  if (last === undefined || list.limit === undefined || entries.length < list.limit) return range;
  const at = lowerBound(keys, last.key);
  return list.reverse === true ? { ...range, start: at } : { ...range, end: at + 1 };
}

function mismatchOn(
  key: number,
  expected: Versionstamp | undefined,
  newest: Versionstamp,
): Mismatch {
  return { key, isPermanent: expected !== undefined && expected <= newest };
}

/** Compares the value, and the versionstamp if the entry has one. */
function matches({ values, stamps }: KeyStates, key: number, entry: Entry | undefined): boolean {
  if (values[key] !== entry?.value) return false;
  return entry?.versionstamp === undefined || stamps[key] === entry.versionstamp;
}

function numberOf(key: string, numbers: ReadonlyMap<string, number>): number {
  const number = numbers.get(key);
  invariant(number !== undefined, () => `key ${key} is not in this partition`);
  return number;
}
