/**
 * Derives the pointer writes of one log entry, whatever writes or removes the entries (Y-1). It changes no state, so a
 * refusal leaves no trace.
 *
 * A pointer always names a stored record that has its field values. That record may have expired or be hidden. Another
 * entry may then take over its unique pointers (Y-5).
 */
import { indexBytesPerCommitMax, indexEntriesPerCommitMax } from '../../../api/model/index.ts';
import type { Refusal, Value } from '../../../api/model/index.ts';
import type { WallMs } from '../../../base/brand.ts';
import { indexRefusals } from '../../../base/pinned-messages.ts';
import type { FindRecord, Writes } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isUserDataKey, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import {
  decodeRecord,
  hasLargeValue,
  isExpired,
  isLarge,
  recordValueBytes,
} from '../model/record.ts';
import type { Tombstones } from '../ranges/tombstone.ts';
import { contains, isHidden } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import type { StoredIndex } from './index-record.ts';
import { isMaintained } from './index-record.ts';
import type { IndexSet } from './index-set.ts';
import type { Parts } from './pointers.ts';
import {
  covers,
  decodeParts,
  encodeParts,
  partsKey,
  partsOf,
  pointerKey,
  targetOf,
} from './pointers.ts';

/** The state before the log entry. Both lookups also return expired and hidden records. */
export type DraftSource = {
  readonly find: FindRecord;
  readonly findHead: FindRecord;
  readonly tombstones: Tombstones;
  readonly now: WallMs;
  /** The ranges that the log entry deletes before its writes. */
  readonly deletedRanges?: readonly Span[] | undefined;
};

/** Why entries cannot be in an index. */
export type Violation = {
  readonly reason: string;
  /** The entry, after the one that has its unique value, if that is the reason. */
  readonly keys: readonly KeyText[];
};

/** What the indexes need to know of an entry. */
type Indexed = {
  /** For each index. */
  readonly parts: readonly Parts[];
  readonly isLarge: boolean;
  readonly isLive: boolean;
};

/** A pointer to add once the commit's removals are known (Y-4). */
type Claim = { readonly index: StoredIndex; readonly key: KeyText; readonly pointer: KeyText };

/** The value bytes, read or parsed, after which a log entry takes on no further work. Changing this changes the log format (N-6). */
const readBytesMax = 4 * 1024 * 1024;

const absent: Indexed = { parts: [], isLarge: false, isLive: false };
const tooMany: Refusal = {
  message: `Too many index entries in one commit (max ${indexEntriesPerCommitMax}, of ${indexBytesPerCommitMax} bytes together); write or delete fewer entries at once`,
};

export function readOnly({ name }: StoredIndex): Refusal {
  return {
    message: `The keys of index "${name}" are read-only; write the entries that it covers, or drop it`,
  };
}

/** Counts index entries against the limits of a commit (Y-11). */
class Tally {
  #count = 0;
  #bytes = 0;

  get isOver(): boolean {
    return this.#count > indexEntriesPerCommitMax || this.#bytes > indexBytesPerCommitMax;
  }

  add(key: KeyText, all: readonly Parts[]): void {
    for (const parts of all) {
      for (const part of listOf(parts)) {
        this.#count += 1;
        this.#bytes += part.length + key.length - userDataPrefixBytes;
      }
    }
  }
}

export class PointerDraft {
  /** Of the accepted commits. */
  readonly writes = new Map<KeyText, RecordText | undefined>();
  readonly #indexes: IndexSet;
  readonly #source: DraftSource;
  readonly #storedPointers: Map<KeyText, boolean> | undefined;
  /** Of the commit in progress. */
  #staged = new Map<KeyText, RecordText | undefined>();
  #claims: Claim[] = [];
  /** The entries that the accepted commits wrote. */
  readonly #written = new Map<KeyText, Indexed>();
  readonly #work = new Tally();
  #readBytes = 0;

  /** See `Executor.storedPointers`. A draft with that map must not `fill`. */
  constructor(indexes: IndexSet, source: DraftSource, storedPointers?: Map<KeyText, boolean>) {
    this.#storedPointers = storedPointers;
    this.#indexes = indexes;
    this.#source = source;
  }

  /** The log entry has done its share of work. The rest must wait for another, in which the first item always fits. */
  get isSpent(): boolean {
    return this.#work.isOver || this.#readBytes > readBytesMax;
  }

  /** Adds the pointer writes of one commit, or returns why it is refused. Ignores all but user keys. */
  commit(
    writes: Iterable<readonly [KeyText, RecordText | Value | undefined]>,
  ): Refusal | undefined {
    this.#begin();
    const [added, removed] = [new Tally(), new Tally()];
    const written: [KeyText, Indexed][] = [];
    for (const [key, given] of writes) {
      if (!isUserDataKey(key)) continue;
      const named = this.#indexes.findByKey(key);
      if (named !== undefined) return readOnly(named);
      const indexes = this.#covering(key);
      if (indexes.length === 0) continue;
      // Checked first, so that one entry can always be deleted.
      if (removed.isOver) return tooMany;
      const after = this.#describe(
        indexes,
        key,
        typeof given === 'string' ? this.#valueOf(given) : given,
      );
      for (const [position, reason] of after.parts.entries()) {
        if (typeof reason === 'string')
          return {
            message: `The value cannot be in index "${indexes[position]?.name}": ${reason}`,
          };
      }
      added.add(key, after.parts);
      if (added.isOver) return tooMany;
      const before = this.#findBefore(indexes, key);
      removed.add(key, before.parts);
      this.#stage(indexes, key, before, after);
      written.push([key, after]);
    }
    const taken = this.#finish();
    if (taken !== undefined) {
      const message = indexRefusals.duplicate(taken.index.name);
      return { message, code: 'UNIQUE_VIOLATION' };
    }
    for (const [key, after] of written) this.#written.set(key, after);
    return undefined;
  }

  /** For upkeep: removes the pointers of a stored record. If it returns false, the record must stay for now. */
  remove(key: KeyText): boolean {
    const indexes = isUserDataKey(key) ? this.#covering(key) : [];
    if (indexes.length === 0) return true;
    if (this.isSpent) return false;
    this.#begin();
    this.#stage(indexes, key, this.#findBefore(indexes, key), absent);
    this.#finish();
    return true;
  }

  /** For a build or a load: adds the pointers of a whole record, which has all of them or none. */
  fill(index: StoredIndex, key: KeyText, record: RecordText): Violation | undefined {
    if (!covers(index, key)) return undefined;
    this.#begin();
    const after = this.#describe([index], key, this.#valueOf(record));
    const [reason] = after.parts;
    if (typeof reason === 'string') return { reason, keys: [key] };
    this.#stage([index], key, absent, after);
    const taken = this.#finish();
    return taken && { reason: 'two entries have the same value', keys: [taken.holder, key] };
  }

  /** Returns the whole stored record, if a reader would see it. */
  findLive(key: KeyText): RecordText | undefined {
    const record = this.#source.find(key);
    this.#readBytes += record === undefined ? 0 : recordValueBytes(record);
    return this.#isLive(key, record) ? record : undefined;
  }

  #isLive(key: KeyText, head: RecordText | undefined): boolean {
    const { now, tombstones, deletedRanges } = this.#source;
    if (head === undefined || isExpired(head, now) || isHidden(tombstones, key, head)) return false;
    return deletedRanges?.some((span) => contains(span, key)) !== true;
  }

  #covering(key: KeyText): readonly StoredIndex[] {
    return this.#indexes.ofKey(key).filter((index) => isMaintained(index) && covers(index, key));
  }

  /** A record that is written with a past deadline gets no pointers. */
  #valueOf(record: RecordText): Value | undefined {
    return isExpired(record, this.#source.now) ? undefined : decodeRecord(record).value;
  }

  #describe(
    indexes: readonly StoredIndex[],
    key: KeyText,
    value: Value | undefined,
    isLive = true,
  ): Indexed {
    if (value === undefined) return absent;
    const parts = partsOf(indexes, key, value);
    this.#readBytes += value.bytes.length;
    this.#work.add(key, parts);
    return { parts, isLarge: isLarge(value), isLive };
  }

  #findBefore(indexes: readonly StoredIndex[], key: KeyText): Indexed {
    const written = this.#written.get(key);
    if (written !== undefined) return written;
    const head = this.#source.findHead(key);
    if (head === undefined) return absent;
    const isLive = this.#isLive(key, head);
    if (!hasLargeValue(head)) return this.#describe(indexes, key, decodeRecord(head).value, isLive);
    const parts = indexes.map((index) => decodeParts(this.#source.find(partsKey(index, key))));
    this.#work.add(key, parts);
    return { parts, isLarge: true, isLive };
  }

  #begin(): void {
    if (this.#staged.size > 0) this.#staged = new Map();
    this.#claims = [];
  }

  #stage(indexes: readonly StoredIndex[], key: KeyText, before: Indexed, after: Indexed): void {
    for (const [position, index] of indexes.entries()) {
      const [old, fresh] = [listOf(before.parts[position]), listOf(after.parts[position])];
      // Otherwise the build has not reached it, or it may have lost a pointer to another entry.
      const hasPointers = before.isLive && isBuiltAt(index, key);
      for (const part of hasPointers ? without(old, fresh) : old) {
        const pointer = pointerKey(index, key, part);
        if (hasPointers) this.#noteStored(pointer, true);
        if (hasPointers || !index.unique || this.#holderOf(index, pointer) === key)
          this.#staged.set(pointer, undefined);
      }
      for (const part of hasPointers ? without(fresh, old) : fresh) {
        const pointer = pointerKey(index, key, part);
        if (!index.unique && (hasPointers || before === absent)) this.#noteStored(pointer, false);
        this.#claims.push({ index, key, pointer });
      }
      const stored = before.isLarge ? encodeParts(old) : undefined;
      const wanted = after.isLarge ? encodeParts(fresh) : undefined;
      if (stored !== wanted) this.#staged.set(partsKey(index, key), wanted);
    }
  }

  /** Accepts the staged commit, unless a live entry holds one of its unique values. */
  #finish(): { readonly index: StoredIndex; readonly holder: KeyText } | undefined {
    for (const { index, key, pointer } of this.#claims) {
      const holder = index.unique ? this.#holderOf(index, pointer) : undefined;
      if (holder !== undefined && holder !== key) {
        const isNew = this.#staged.has(pointer) || this.writes.has(pointer);
        if (isNew || this.#isLive(holder, this.#source.findHead(holder))) return { index, holder };
      }
      this.#staged.set(pointer, key.slice(userDataPrefixBytes));
    }
    for (const [key, record] of this.#staged) this.writes.set(key, record);
    return undefined;
  }

  #holderOf(index: StoredIndex, pointer: KeyText): KeyText | undefined {
    const drafted: Writes = this.#staged.has(pointer) ? this.#staged : this.writes;
    const record = drafted.has(pointer) ? drafted.get(pointer) : this.#source.find(pointer);
    if (!drafted.has(pointer)) this.#noteStored(pointer, record !== undefined);
    return record === undefined ? undefined : targetOf(index, record);
  }

  #noteStored(pointer: KeyText, isStored: boolean): void {
    if (this.#storedPointers !== undefined && !this.writes.has(pointer))
      this.#storedPointers.set(pointer, isStored);
  }
}

function isBuiltAt({ state, next, entries }: StoredIndex, key: KeyText): boolean {
  return state === 'ready' || (key < next && next < entries.end);
}

function listOf(parts: Parts | undefined): readonly KeyText[] {
  return typeof parts === 'object' ? parts : [];
}

function without(parts: readonly KeyText[], others: readonly KeyText[]): readonly KeyText[] {
  if (others.length <= 1) return parts.filter((part) => part !== others[0]);
  const excluded = new Set(others);
  return parts.filter((part) => !excluded.has(part));
}
