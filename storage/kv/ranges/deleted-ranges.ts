/**
 * Range deletion in constant time. A commit stores a tombstone, and reads skip the records that it hides. The leader
 * then scans for those records and proposes their removal in small steps (reclaim.ts), which no client notices.
 *
 * The tombstones are replicated state, mirrored in memory. Each method returns the writes that store its change.
 */
import type { Slot } from '../../../base/brand.ts';
import { isWithinShare } from '../../../base/fair-share.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Effects, FindRecord, Writes } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { PointerDraft } from '../indexes/pointer-draft.ts';
import type { ReclaimRangesCommand } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { tombstonesPrefix, wordAt } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { Tombstone, Tombstones } from './tombstone.ts';
import {
  contains,
  decodeTombstone,
  encodeTombstone,
  intersection,
  isHidden,
  positionFrom,
  tombstoneAt,
  tombstoneKey,
} from './tombstone.ts';

/** Changing this changes the log format (N-6). */
const tombstonesMax = 4096;

type Changes = Map<KeyText, RecordText | undefined>;

export class DeletedRanges {
  #tombstones: Tombstones;

  constructor(tombstones: Tombstones = []) {
    this.#tombstones = tombstones;
  }

  static async read(engine: Engine): Promise<DeletedRanges> {
    const tombstones: Tombstone[] = [];
    await forEachRecord(engine, tombstonesPrefix, (key, record) => {
      tombstones.push(decodeTombstone(key, record));
    });
    return new DeletedRanges(tombstones);
  }

  get tombstones(): Tombstones {
    return this.#tombstones;
  }

  countOf(slot: Slot): number {
    const from = (first: number): number =>
      partitionPoint(this.#tombstones, ({ start }) => wordAt(start, 1) >= first);
    return from(slot + 1) - from(slot);
  }

  /** The slot's clients should wait with further deletions. The other half of its share is for those already proposed. */
  isBehind(slot: Slot, isUser: boolean): boolean {
    // Users wait from a quarter on, which leaves room for the backend (U-4).
    return !this.canAdd(this.countOf(slot) * (isUser ? 1.5 : 0.5) + 1, slot);
  }

  /** A new tombstone may split an older one, so each range needs two places. Cluster version 2 passes no `slot`, and has no shares. */
  canAdd(count: number, slot?: Slot): boolean {
    const total = this.#tombstones.length + 2 * count;
    if (slot === undefined) return total <= tombstonesMax;
    return isWithinShare(tombstonesMax, this.countOf(slot) + 2 * count, total);
  }

  /** `versionstamp` is the newest, so the new tombstones replace older ones where they overlap. */
  add(spans: readonly Span[], versionstamp: string): Writes {
    const changes: Changes = new Map();
    for (const { start, end } of spans) {
      const first = positionFrom(this.#tombstones, start);
      const pastLast = partitionPoint(this.#tombstones, (each) => each.start >= end);
      const overlapped = this.#tombstones.slice(first, pastLast);
      const [left, right] = [overlapped[0], overlapped.at(-1)];
      const replacements = [
        left && remainder(left, { start: left.start, end: start }),
        { start, end, versionstamp, next: start, written: undefined },
        right && remainder(right, { start: end, end: right.end }),
      ].filter((each) => each !== undefined);
      this.#replace(first, overlapped, replacements, changes);
    }
    return changes;
  }

  /** See groups/adopt.ts. */
  adopt(key: KeyText, record: RecordText | undefined): void {
    const others = this.#tombstones.filter((each) => tombstoneKey(each) !== key);
    const position = partitionPoint(others, (each) => tombstoneKey(each) > key);
    this.#tombstones =
      record === undefined ? others : others.toSpliced(position, 0, decodeTombstone(key, record));
  }

  /** Must be called with every user key that an entry sets, after `add`. */
  trackSets(keys: Iterable<KeyText>): Writes {
    const widened = new Map<Tombstone, Span>();
    for (const key of keys) {
      const tombstone = tombstoneAt(this.#tombstones, key);
      if (tombstone === undefined) continue;
      const written = widened.get(tombstone) ?? tombstone.written;
      if (written !== undefined && contains(written, key)) continue;
      widened.set(tombstone, {
        start: written === undefined || key < written.start ? key : written.start,
        end: written === undefined || key >= written.end ? `${key}\0` : written.end,
      });
    }
    if (widened.size === 0) return noWrites;
    const changes: Changes = new Map();
    this.#tombstones = this.#tombstones.map((before) => {
      const written = widened.get(before);
      if (written === undefined) return before;
      const after = { ...before, written };
      changes.set(tombstoneKey(after), encodeTombstone(after));
      return after;
    });
    return changes;
  }

  /** Deletes the listed records that are still hidden, and advances their tombstones. Does nothing in another term. */
  reclaim(
    { term, steps }: ReclaimRangesCommand,
    at: ApplyPosition,
    find: FindRecord,
    pointers?: PointerDraft,
  ): Effects {
    const changes: Changes = new Map();
    for (const { versionstamp, from, next: scannedTo, keys } of term === at.term ? steps : []) {
      const position = positionFrom(this.#tombstones, from);
      const tombstone = this.#tombstones[position];
      // A later deletion may have replaced the tombstone that the leader scanned.
      if (tombstone?.versionstamp !== versionstamp || tombstone.next !== from) continue;
      let next = scannedTo;
      for (const key of keys) {
        const isDue = contains(tombstone, key) && !this.#isVisible(tombstone, key, find);
        if (!isDue) continue;
        if (pointers?.remove(key) === false) {
          next = key;
          break;
        }
        changes.set(key, undefined);
      }
      this.#replace(
        position,
        [tombstone],
        next < tombstone.end ? [{ ...tombstone, next }] : [],
        changes,
      );
    }
    return { result: undefined, writes: changes };
  }

  /** Needs no lookup for a key that cannot have been set since the deletion. */
  #isVisible({ written }: Tombstone, key: KeyText, find: FindRecord): boolean {
    const record = written !== undefined && contains(written, key) ? find(key) : undefined;
    return record !== undefined && !isHidden(this.#tombstones, key, record);
  }

  #replace(position: number, before: Tombstones, after: Tombstones, changes: Changes): void {
    for (const tombstone of before) changes.set(tombstoneKey(tombstone), undefined);
    for (const tombstone of after) changes.set(tombstoneKey(tombstone), encodeTombstone(tombstone));
    this.#tombstones = this.#tombstones.toSpliced(position, before.length, ...after);
  }
}

/** Returns the part of `tombstone` in `span`, unless it hides nothing. */
function remainder({ versionstamp, next, written }: Tombstone, span: Span): Tombstone | undefined {
  if (span.start >= span.end || next >= span.end) return undefined;
  return {
    ...span,
    versionstamp,
    next: next > span.start ? next : span.start,
    written: written && intersection(written, span),
  };
}
