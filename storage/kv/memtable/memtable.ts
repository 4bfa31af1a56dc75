/**
 * Applied writes that are not yet in LevelDB: an ordered map that keeps every version of each key, numbered by log
 * index. A version without a record is a tombstone.
 *
 * The data lives in a few typed arrays that are reused after a checkpoint, which avoids garbage collection and cache
 * misses. A put is one hash lookup. Keys are sorted lazily, in bounded steps, only when a scan needs them.
 *
 * The sorted keys leave out what is deleted for every view, so a scan must look up the keys of older layers with `find`.
 */
import type { LogIndex } from '../../../base/brand.ts';
import type { EngineWrite } from '../../engine/engine.ts';
import { PutOfBytes, sourceOf, type ByteSource } from '../../engine/put-of-bytes.ts';
import { AliasPut } from '../../engine/value-log/alias-put.ts';
import type { EncodedWrites } from './encoded-writes.ts';
import {
  enlarged,
  keyEndAt,
  keyLengthAt,
  keyTextAt,
  recordTextAt,
  writeDigits,
  writeEndAt,
  writeHeaderLength,
  writeKinds,
} from './encoded-writes.ts';
import { orderByKey } from './key-order.ts';
import type { KeyOwner } from './key-slots.ts';
import { KeySlots, noValue } from './key-slots.ts';
import type { LargeRecord } from './large-record.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { partitionPoint } from '../search.ts';
import { lowerBound } from '../../../base/lower-bound.ts';

/** `record` is undefined for a tombstone. */
export type Version = { readonly record: RecordText | undefined };

/**
 * A version's fields: offset of its write, log index relative to `#firstIndex`, previous version, and next version or
 * 0. The last field counts only in a key's newest version, and is 1 if the key is among the sorted keys.
 */
const [startField, indexField, olderField, newerField, isSortedField] = [0, 1, 2, 3, 4];
const fieldCount = 5;
/** Approximate memory per version besides its write. */
const overheadBytes = 40;
/** Limit on the keys that one `sortSome` call sorts. */
const sortStep = 2048;
/** Up to this many new keys are inserted one by one instead of merged. */
const insertMax = 8;
/** Limit on the versions that `isUnchanged` examines. */
const changesMax = 4096;
/** Lookups that `newest` makes before it yields. */
const lookupsPerTurn = 256;
const noBytes = Buffer.alloc(0);

export class Memtable implements KeyOwner {
  /** Each version's write, in the layout of `EncodedWrites` without stubs. */
  #writes: Buffer = noBytes;
  #length = 0;
  /** A version is identified by the offset of its fields in this array. */
  #versions = new Int32Array(4 * fieldCount);
  #versionsEnd = 0;
  #firstIndex = 0;
  /** The newest version of each key. */
  readonly #newest = new KeySlots(this);
  /** Has the key of each record before `#sortedEnd` that an open or a future view sees. */
  #sorted: KeyText[] = [];
  #sortedEnd = 0;
  /** The indexes of the open views, ascending. */
  readonly #viewIndexes: LogIndex[] = [];
  #hasTombstones = false;
  #greatest: KeyText = '';
  #earlierBytes = 0;
  /** The large records by the offset of their writes, and those offsets by alias. */
  readonly #large = new Map<number, Pick<LargeRecord, 'key' | 'envelope' | 'alias'>>();
  readonly #aliases = new Map<KeyText, number>();

  /** Approximate memory of all versions. */
  get bytes(): number {
    return this.#length + (this.#versionsEnd / fieldCount) * overheadBytes;
  }

  /** The peak of `bytes`, since `clear` does not release memory. */
  get keptBytes(): number {
    return Math.max(this.bytes, this.#earlierBytes);
  }

  /** Includes tombstones. */
  get keyCount(): number {
    return this.#newest.size;
  }

  get hasTombstones(): boolean {
    return this.#hasTombstones;
  }

  /** Keeps the records at `index` among the sorted keys until `leave`. `index` must be that of the last applied entry. */
  join(index: LogIndex): void {
    this.#viewIndexes.push(index);
  }

  leave(index: LogIndex): void {
    this.#viewIndexes.splice(this.#viewIndexes.indexOf(index), 1);
  }

  /** Adds the writes of the entry at `index`. Indexes must not decrease. */
  put(writes: EncodedWrites, index: LogIndex): void {
    if (writes.length === 0) return;
    if (this.#length === 0) this.#firstIndex = index;
    this.#ensureCapacity(writes);
    const versions = this.#versions;
    let start = this.#length;
    this.#append(writes);
    for (const key of writes.keys) {
      const version = this.#versionsEnd;
      this.#versionsEnd += fieldCount;
      versions[version + startField] = start;
      versions[version + indexField] = index - this.#firstIndex;
      versions[version + newerField] = 0;
      const older = this.#newest.set(key, version);
      versions[version + olderField] = older;
      versions[version + isSortedField] =
        older === noValue ? 0 : (versions[older + isSortedField] ?? 0);
      if (this.#writes[start] === writeKinds.deleted) this.#hasTombstones = true;
      if (older !== noValue) versions[older + newerField] = version;
      else if (key > this.#greatest) this.#greatest = key;
      start = writeEndAt(this.#writes, start);
    }
  }

  /** Returns the newest version of `key` at or below `index`, if any. */
  find(key: KeyText, index: LogIndex): Version | undefined {
    let version = this.#newest.get(key);
    while (version !== noValue && this.#indexOf(version) > index) {
      version = this.#versions[version + olderField] ?? noValue;
    }
    if (version === noValue) return undefined;
    return { record: recordTextAt(this.#writes, this.#startOf(version)) };
  }

  findAliased(alias: KeyText): RecordText | undefined {
    const start = this.#aliases.get(alias);
    return start === undefined ? undefined : recordTextAt(this.#writes, start);
  }

  hasKey(version: number, key: KeyText): boolean {
    const start = this.#startOf(version);
    if (keyLengthAt(this.#writes, start) !== key.length) return false;
    for (let at = 0; at < key.length; at += 1) {
      if (this.#writes[start + writeHeaderLength + at] !== key.charCodeAt(at)) return false;
    }
    return true;
  }

  /**
   * Returns each key's newest version, nearly sorted, and all aliases. Leaves out a key that was written and deleted
   * here, if `mayBeStored` denies it. The memtable must not change while the result is in use.
   */
  async newest(
    pause: () => Promise<void>,
    mayBeStored?: (key: KeyText) => boolean,
  ): Promise<Iterable<EngineWrite>> {
    const all = new Int32Array(this.keyCount);
    let [count, lookups] = [0, 0];
    for (let version = 0; version < this.#versionsEnd; version += fieldCount) {
      if (this.#versions[version + newerField] !== 0) continue;
      // A key that was only deleted is nearly always stored, so a lookup would be wasted.
      const hasOlder = this.#versions[version + olderField] !== noValue;
      if (mayBeStored !== undefined && hasOlder && this.#isTombstone(version)) {
        if (++lookups % lookupsPerTurn === 0) await pause();
        if (!mayBeStored(this.#keyOf(version))) continue;
      }
      all[count++] = this.#startOf(version);
    }
    const starts = all.subarray(0, count);
    await orderByKey(this.#writes, starts, pause);
    return { [Symbol.iterator]: () => this.#writesAt(starts) };
  }

  /** Empties the memtable but keeps its memory. No view may still reference it. */
  clear(): void {
    this.#earlierBytes = this.keptBytes;
    this.#length = 0;
    this.#versionsEnd = 0;
    this.#newest.clear();
    this.#large.clear();
    this.#aliases.clear();
    this.#sorted = [];
    this.#sortedEnd = 0;
    this.#hasTombstones = false;
    this.#greatest = '';
  }

  /**
   * Returns true if all keys are below `start`. Such scans, like the leader's polling of queue timers, need no sort.
   */
  endsBefore(start: KeyText): boolean {
    return this.#greatest < start;
  }

  /** Returns true if no key in [start, end) has a version above `index`; false also if too many versions are above it. */
  isUnchanged(
    { start, end }: { readonly start: KeyText; readonly end: KeyText },
    index: LogIndex,
  ): boolean {
    if (this.endsBefore(start)) return true;
    for (let count = 1; count <= changesMax; count += 1) {
      const version = this.#versionsEnd - count * fieldCount;
      if (version < 0 || this.#indexOf(version) <= index) return true;
      const key = this.#keyOf(version);
      if (key >= start && key < end) return false;
    }
    return false;
  }

  /** Does one bounded sort step. Returns true once `seek` and `keyAt` cover all keys that have a record in some view. */
  sortSome(): boolean {
    const keys: KeyText[] = [];
    const [versions, end] = [this.#versions, this.#versionsEnd];
    for (; this.#sortedEnd < end && keys.length < sortStep; this.#sortedEnd += fieldCount) {
      const version = this.#sortedEnd;
      if (!this.#isVisibleRecord(version)) continue;
      const isNewest = versions[version + newerField] === 0;
      const newest = isNewest ? version : this.#newest.get(this.#keyOf(version));
      if (versions[newest + isSortedField] === 1) continue;
      versions[newest + isSortedField] = 1;
      keys.push(this.#keyOf(version));
    }
    if (keys.length <= insertMax) {
      for (const key of keys) this.#sorted.splice(lowerBound(this.#sorted, key), 0, key);
    } else {
      mergeInto(
        this.#sorted,
        keys.toSorted((a, b) => (a < b ? -1 : 1)),
      );
    }
    return this.#sortedEnd === end;
  }

  /** Removes the keys that no view sees from the sorted positions [from, to), so that only one scan passes them. */
  prune(from: number, to: number): void {
    let end = from;
    for (const key of this.#sorted.slice(from, to)) {
      const newest = this.#newest.get(key);
      if (this.#hasVisibleRecord(newest)) this.#sorted[end++] = key;
      else this.#versions[newest + isSortedField] = 0;
    }
    if (end < to) this.#sorted.splice(end, to - end);
  }

  /** Returns the position of the first sorted key at or above `key`. Positions are valid until the next `sortSome` or `prune`. */
  seek(key: KeyText): number {
    return lowerBound(this.#sorted, key);
  }

  keyAt(position: number): KeyText | undefined {
    return this.#sorted[position];
  }

  #startOf(version: number): number {
    return this.#versions[version + startField] ?? 0;
  }

  #indexOf(version: number): number {
    return this.#firstIndex + (this.#versions[version + indexField] ?? 0);
  }

  #keyOf(version: number): KeyText {
    return keyTextAt(this.#writes, this.#startOf(version));
  }

  #isTombstone(version: number): boolean {
    return this.#writes[this.#startOf(version)] === writeKinds.deleted;
  }

  /** Returns true for a record that an open or a future view sees. Once false, it stays false. */
  #isVisibleRecord(version: number): boolean {
    const newer = this.#versions[version + newerField] ?? 0;
    if (newer !== 0 && !this.#hasViewIn(this.#indexOf(version), this.#indexOf(newer))) return false;
    return !this.#isTombstone(version);
  }

  #hasVisibleRecord(newest: number): boolean {
    for (let at = newest; at !== noValue; at = this.#versions[at + olderField] ?? noValue) {
      if (this.#isVisibleRecord(at)) return true;
      if (!this.#hasViewIn(0, this.#indexOf(at))) break;
    }
    return false;
  }

  /** Returns true if a view is open at an index in [from, to). */
  #hasViewIn(from: number, to: number): boolean {
    const indexes = this.#viewIndexes;
    if ((indexes[0] ?? to) >= to) return false;
    return (indexes[partitionPoint(indexes, (index) => index >= from)] ?? to) < to;
  }

  /** Copies the writes, with each large record in place of its stub. */
  #append({ bytes, length, large }: EncodedWrites): void {
    const target = this.#writes;
    let from = 0;
    for (const { start, key, envelope, head, tail, alias } of large) {
      const at = this.#length + start - from;
      this.#length += bytes.copy(target, this.#length, from, keyEndAt(bytes, start));
      writeDigits(target, at + 4, 4, head.length + tail.length);
      this.#length += target.write(head, this.#length, 'latin1');
      target.set(tail, this.#length);
      this.#length += tail.length;
      from = writeEndAt(bytes, start);
      this.#large.set(at, { key, envelope, alias });
      if (alias !== undefined) this.#aliases.set(alias, at);
    }
    this.#length += bytes.copy(target, this.#length, from, length);
  }

  *#writesAt(starts: Int32Array): Generator<EngineWrite> {
    const writes = this.#writes;
    const source = sourceOf(writes);
    for (const start of starts) {
      const large = this.#large.size === 0 ? undefined : this.#large.get(start);
      if (writes[start] === writeKinds.deleted)
        yield { kind: 'delete', key: keyTextAt(writes, start) };
      else if (large === undefined) yield putAt(source, start);
      else {
        const put = putAt(source, start).withHead(large.envelope, true);
        yield put;
        if (large.alias !== undefined) yield new AliasPut(large.alias, put);
      }
    }
    // The change log also needs the values that were replaced since.
    for (const [start, { key, envelope, alias }] of this.#large) {
      if (alias !== undefined && this.#startOf(this.#newest.get(key)) !== start)
        yield new AliasPut(alias, putAt(source, start).withHead(envelope, true));
    }
  }

  #ensureCapacity({ length, keys, large }: EncodedWrites): void {
    let needed = this.#length + length;
    for (const { head, tail } of large) needed += head.length + tail.length;
    if (needed > this.#writes.length) {
      this.#writes = enlarged(this.#writes, { used: this.#length, needed });
    }
    const versionsEnd = this.#versionsEnd + keys.length * fieldCount;
    if (versionsEnd > this.#versions.length) {
      const versions = new Int32Array(Math.max(versionsEnd, 2 * this.#versions.length));
      versions.set(this.#versions);
      this.#versions = versions;
    }
  }
}

function putAt(source: ByteSource, start: number): PutOfBytes {
  const { bytes } = source;
  return new PutOfBytes(
    source,
    start + writeHeaderLength,
    keyEndAt(bytes, start),
    writeEndAt(bytes, start),
  );
}

/** Merges two sorted arrays from the back by binary search, since moving keys is much cheaper than comparing them. */
function mergeInto(keys: KeyText[], added: readonly KeyText[]): void {
  let end = keys.length;
  keys.push(...added);
  for (let count = added.length; count > 0; count -= 1) {
    const key = added[count - 1] ?? '';
    const place = lowerBound(keys, key, end);
    for (let at = end - 1; at >= place; at -= 1) keys[at + count] = keys[at] ?? '';
    keys[place + count - 1] = key;
    end = place;
  }
}
