/** The indexes of all databases at one log index. Immutable, so a view can keep it. */
import type { Slot } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import { slotAt, textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { contains } from '../ranges/tombstone.ts';
import type { StoredIndex } from './index-record.ts';
import { SortedMap } from '../sorted-map.ts';

const none: readonly StoredIndex[] = [];

export class IndexSet {
  /** No list is empty. */
  #bySlot = new SortedMap<Slot, readonly StoredIndex[]>();
  #failedCount = 0;

  constructor(bySlot: ReadonlyMap<Slot, readonly StoredIndex[]> = new Map()) {
    for (const [slot, indexes] of bySlot) this.#put(slot, indexes);
  }

  get isEmpty(): boolean {
    return this.#bySlot.isEmpty;
  }

  get failedCount(): number {
    return this.#failedCount;
  }

  get all(): readonly StoredIndex[] {
    return [...this.#bySlot.entries()].flatMap(({ value }) => value);
  }

  /** Returns a database's indexes in the order of their creation. */
  of(slot: Slot): readonly StoredIndex[] {
    return this.#bySlot.get(slot) ?? none;
  }

  /** Like `of`, for the database of a user key in its stored form. */
  ofKey(key: KeyText): readonly StoredIndex[] {
    return this.isEmpty ? none : this.of(slotAt(key, 1));
  }

  findByName(slot: Slot, name: string): StoredIndex | undefined {
    return this.of(slot).find((index) => index.name === name);
  }

  /** Returns the index under whose name a storage key lies. */
  findByKey(key: KeyText): StoredIndex | undefined {
    for (const index of this.ofKey(key))
      if (contains(index.names, key) && hasName(index)) return index;
    return undefined;
  }

  /** Adds or replaces an index, or removes it if it is dropped. */
  with(index: StoredIndex): IndexSet {
    const others = this.of(index.slot).filter(({ id }) => id !== index.id);
    const all = index.isDropped ? others : [...others, index].toSorted((a, b) => a.id - b.id);
    const changed = new IndexSet();
    changed.#bySlot = this.#bySlot;
    changed.#failedCount = this.#failedCount;
    changed.#put(index.slot, all);
    return changed;
  }

  #put(slot: Slot, indexes: readonly StoredIndex[]): void {
    this.#failedCount += countFailed(indexes) - countFailed(this.of(slot));
    this.#bySlot = this.#bySlot.with(slot, indexes.length === 0 ? undefined : indexes);
  }
}

function countFailed(indexes: readonly StoredIndex[]): number {
  return indexes.filter(({ state }) => state === 'failed').length;
}

/** An index that failed on an entry under its own name must not hide that entry. */
function hasName({ slot, names, failure }: StoredIndex): boolean {
  const key = failure?.keys[0];
  return key === undefined || !contains(names, userDataPrefix(slot) + textOfBytes(key));
}
