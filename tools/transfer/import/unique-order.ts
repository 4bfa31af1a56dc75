/**
 * Orders writes that take each other's unique values. A depth-first search writes the holder of a value before the entry
 * that waits for the value. In a cycle, the search removes one entry, and restores that entry last. So the indexes accept the
 * state after every step, and a commit can end anywhere. The search keeps its stack in the tables of unique-values.ts.
 */
import type { SQLTagStore } from 'node:sqlite';
import { deserialize } from 'node:v8';
import { limits } from '../../../api/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { invariant } from '../../../base/invariant.ts';
import { batchBytesMax } from './batches.ts';
import { bytesOfMutations } from './writes.ts';

/** Leaves room for the marker. */
const slotsMax = limits.mutationsMax - 1;

export type Write = { readonly mutations: readonly Mutation[] };

/** `remove` deletes the key. A later `restore` then applies the write. */
export type Step<T> = {
  readonly kind: 'write' | 'remove' | 'restore';
  readonly key: Uint8Array;
  readonly write: T;
};

export function toBytes(column: unknown): Uint8Array {
  invariant(column instanceof Uint8Array, 'the column has bytes');
  return column;
}

/** Keeps a cycle in one commit if it fits, so that no reader misses the removed entry. */
export function* commitsOf<T extends Write>(
  sql: SQLTagStore,
  options: { readonly all: boolean },
): Generator<readonly Step<T>[]> {
  const steps: Step<T>[] = [];
  let [slots, bytes, removedCount] = [0, 0, 0];
  /** The steps after which no entry is removed. */
  let whole = { count: 0, slots: 0, bytes: 0 };
  for (const step of search<T>(sql, options)) {
    const { mutations } = step.write;
    const stepBytes = step.kind === 'remove' ? 2 * step.key.length : bytesOfMutations(mutations);
    while (
      steps.length > 0 &&
      (slots + mutations.length > slotsMax || bytes + stepBytes > batchBytesMax)
    ) {
      const cut = whole.count > 0 ? whole : { count: steps.length, slots, bytes };
      yield steps.splice(0, cut.count);
      [slots, bytes] = [slots - cut.slots, bytes - cut.bytes];
      whole = { count: 0, slots: 0, bytes: 0 };
    }
    steps.push(step);
    slots += mutations.length;
    bytes += stepBytes;
    if (step.kind !== 'write') removedCount += step.kind === 'remove' ? 1 : -1;
    if (removedCount === 0) whole = { count: steps.length, slots, bytes };
  }
  if (steps.length > 0) yield steps;
}

/** An entry's state is null, then 'open' while it is on the stack, perhaps 'removed', and at last 'written'. */
function* search<T>(sql: SQLTagStore, { all }: { readonly all: boolean }): Generator<Step<T>> {
  const decode: (bytes: Uint8Array) => T = deserialize;
  const rowOf = (id: number): Record<string, unknown> =>
    sql.get`select state, parent from entries where id = ${id}` ?? {};
  const stepOf = (kind: Step<T>['kind'], id: number): Step<T> => {
    const state = kind === 'remove' ? 'removed' : 'written';
    const { key, write } =
      sql.get`update entries set state = ${state} where id = ${id} returning key, write` ?? {};
    return { kind, key: toBytes(key), write: decode(toBytes(write)) };
  };
  const open = (id: number, parent: number | null): number => {
    void sql.run`update entries set state = 'open', parent = ${parent} where id = ${id}`;
    return id;
  };
  for (let root = -1; ;) {
    const next = all
      ? sql.get`select id from entries where id > ${root} and state is null order by id limit 1`
      : sql.get`select id from waits order by id limit 1`;
    if (next === undefined) return;
    root = Number(next['id']);
    for (let id: unknown = open(root, null); typeof id === 'number';) {
      const wait = sql.get`select holder from waits where id = ${id} limit 1`;
      if (wait === undefined) {
        const { state, parent } = rowOf(id);
        yield stepOf(state === 'removed' ? 'restore' : 'write', id);
        id = parent;
        continue;
      }
      const holder = Number(wait['holder']);
      void sql.run`delete from waits where id = ${id} and holder = ${holder}`;
      const { state } = rowOf(holder);
      if (state === null) id = open(holder, id);
      else if (state === 'open') yield stepOf('remove', holder);
    }
  }
}
