/**
 * Tracks which watched ranges have been written.
 *
 * As in watched-keys.ts, apply only records its keys. `takeMarks` then does one binary search per range. To bound
 * memory, every range counts as written once more than `writtenMax` keys have accumulated.
 */
import type { Slot } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type { SlotRange, KeyTextRange } from './change-range.ts';
import { storageRange } from './change-range.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isUserDataKey, slotAt } from '../model/keyspace.ts';
import { intersection } from '../ranges/tombstone.ts';
import { partitionPoint } from '../search.ts';
import { SetMap } from '../../../base/set-map.ts';

export interface RangeWatch {
  /** Safe to call twice. */
  close(): void;
}

/** Sorting this many keys takes about a millisecond. */
const writtenMax = 4000;

type WatchedRange = KeyTextRange & { readonly onWritten: () => void };

export class WatchedRanges {
  readonly #ranges = new Set<WatchedRange>();
  readonly #bySlot = new SetMap<Slot, WatchedRange>();
  #written: KeyText[] = [];
  #isMarked = false;
  #onFirst: (() => void) | undefined;

  /** Sets the only listener. Apply calls it on the first new mark, so it must be fast and must not throw. */
  onMarked(onFirst: () => void): void {
    invariant(this.#onFirst === undefined, 'a listener is already registered');
    this.#onFirst = onFirst;
  }

  /** Makes `takeMarks` call `onWritten` at least once after each write in `range`, and rarely spuriously. */
  watch(range: SlotRange, onWritten: () => void): RangeWatch {
    const watched = { ...storageRange(range, range.slot), onWritten };
    this.#ranges.add(watched);
    this.#bySlot.add(range.slot, watched);
    return {
      close: () => {
        this.#ranges.delete(watched);
        this.#bySlot.delete(range.slot, watched);
      },
    };
  }

  onApplied(keys: readonly KeyText[]): void {
    if (this.#ranges.size === 0) return;
    let hasUserKey = false;
    for (const key of keys) {
      if (!isUserDataKey(key)) continue;
      hasUserKey = true;
      if (this.#written.length <= writtenMax) this.#written.push(key);
    }
    if (hasUserKey) this.#mark();
  }

  /** Records one deleted key for each watched range that the deletion touches. */
  onRangeDeleted(deleted: KeyTextRange): void {
    const ranges = this.#bySlot.of(slotAt(deleted.start, 1));
    this.onApplied([...ranges].flatMap((range) => intersection(range, deleted)?.start ?? []));
  }

  /** Marks every range, because a snapshot replaced the state. */
  onReplaced(): void {
    this.#written = Array.from({ length: writtenMax + 1 }, () => '');
    this.#mark();
  }

  /** Notifies the watchers of written ranges and clears the marks. */
  takeMarks(): void {
    const written = this.#written;
    this.#written = [];
    this.#isMarked = false;
    const areTooMany = written.length > writtenMax;
    if (!areTooMany) written.sort();
    for (const { start, end, onWritten } of this.#ranges) {
      if (areTooMany || hasOneIn(written, start, end)) onWritten();
    }
  }

  #mark(): void {
    if (this.#isMarked) return;
    this.#isMarked = true;
    this.#onFirst?.();
  }
}

function hasOneIn(sorted: readonly KeyText[], start: KeyText, end: KeyText): boolean {
  const first = sorted[partitionPoint(sorted, (key) => key >= start)];
  return first !== undefined && first < end;
}
