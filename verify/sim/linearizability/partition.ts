/**
 * Splits a history into partitions that share no key. Apart from the commit order, which spans all keys, a history is
 * linearizable if and only if each partition is (Herlihy and Wing's locality). The keys of one operation are in one
 * partition, and so are all keys in the range of a list.
 */
import type { Operation } from './history.ts';
import { isRelevant, namedKeys } from './model.ts';
import { lowerBound } from '../../../base/lower-bound.ts';

export type Partition = {
  /** Sorted. */
  readonly keys: readonly string[];
  /** In invocation order. */
  readonly operations: readonly Operation[];
};

/** Partitions a history, dropping reads without a response and operations that were not applied. */
export function partition(history: readonly Operation[]): readonly Partition[] {
  const relevant = history.filter(isRelevant);
  const keys = [...new Set(relevant.flatMap(namedKeys))].toSorted(compareText);
  const indexes = new Map(keys.map((key, index) => [key, index]));
  const groups = new UnionFind(keys.length);
  // joins[i] is the number of lists that begin at key i minus those that end there: the running sum is positive inside
  // a list.
  const joins = keys.map(() => 0);
  for (const operation of relevant) {
    const named = namedKeys(operation).map((key) => indexes.get(key) ?? 0);
    for (const key of named) groups.join(key, named[0] ?? key);
    if (operation.kind !== 'list') continue;
    const [first, last] = [lowerBound(keys, operation.start), lowerBound(keys, operation.end) - 1];
    if (last <= first) continue;
    joins[first] = (joins[first] ?? 0) + 1;
    joins[last] = (joins[last] ?? 0) - 1;
  }
  let depth = 0;
  for (const [key, change] of joins.entries()) {
    depth += change;
    if (depth > 0) groups.join(key, key + 1);
  }
  return collect({ relevant, keys, indexes, groups });
}

/** Merges partitions into one. */
export function mergePartitions(parts: readonly Partition[]): Partition {
  return {
    keys: parts.flatMap(({ keys }) => keys).toSorted(compareText),
    operations: parts
      .flatMap(({ operations }) => operations)
      .toSorted((a, b) => a.invokedAt - b.invokedAt),
  };
}

function collect(found: {
  readonly relevant: readonly Operation[];
  readonly keys: readonly string[];
  readonly indexes: ReadonlyMap<string, number>;
  readonly groups: UnionFind;
}): readonly Partition[] {
  const { relevant, keys, indexes, groups } = found;
  const parts = new Map<number, { keys: string[]; operations: Operation[] }>();
  for (const [index, key] of keys.entries()) {
    const root = groups.find(index);
    const part = parts.get(root);
    if (part === undefined) parts.set(root, { keys: [key], operations: [] });
    else part.keys.push(key);
  }
  for (const operation of relevant) {
    const index = anyKey(operation, keys, indexes);
    if (index !== undefined) parts.get(groups.find(index))?.operations.push(operation);
  }
  return [...parts.values()];
}

/** Returns the index of one of the operation's keys. A list of a range that was never written has none. */
function anyKey(
  operation: Operation,
  keys: readonly string[],
  indexes: ReadonlyMap<string, number>,
): number | undefined {
  const named = namedKeys(operation)[0];
  if (named !== undefined) return indexes.get(named);
  if (operation.kind !== 'list') return undefined;
  const first = lowerBound(keys, operation.start);
  return first < lowerBound(keys, operation.end) ? first : undefined;
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Union-find. */
class UnionFind {
  readonly #parents: number[];

  constructor(count: number) {
    this.#parents = Array.from({ length: count }, (_, index) => index);
  }

  find(member: number): number {
    let root = member;
    for (let parent = this.#parent(root); parent !== root; parent = this.#parent(root)) {
      // Path halving.
      this.#parents[root] = this.#parent(parent);
      root = parent;
    }
    return root;
  }

  join(a: number, b: number): void {
    this.#parents[this.find(a)] = this.find(b);
  }

  #parent(member: number): number {
    return this.#parents[member] ?? member;
  }
}
