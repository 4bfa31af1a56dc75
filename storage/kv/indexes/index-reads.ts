/**
 * Reads of index keys. A pointer outlives an entry that has expired or lies under a range tombstone, so a read follows
 * each pointer, and skips it unless the entry is live (Y-5).
 */
import type { WallMs } from '../../../base/brand.ts';
import { indexRefusals } from '../../../base/pinned-messages.ts';
import { withFacts } from '../../../base/errors.ts';
import { IndexNotReadyError } from '../../../api/model/index.ts';
import { fetchesAtOnceMax } from '../../engine/engine.ts';
import type { KeyText } from '../model/keyspace.ts';
import { bytesOfText, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText, StoredEntry } from '../model/record.ts';
import { decodeRecord, isExpired } from '../model/record.ts';
import type { Tombstones } from '../ranges/tombstone.ts';
import { isHidden, visibleParts } from '../ranges/tombstone.ts';
import type { ListedEntry, RangeScan, ScanLimit, Span } from '../scan/range-scan.ts';
import type { StoredIndex } from './index-record.ts';
import type { IndexSet } from './index-set.ts';
import { pointerKeyOfName, targetOf } from './pointers.ts';

type Selection = Span & { readonly reverse: boolean };

/** A view's records by storage key, including expired and hidden ones. */
export type ViewRecords = {
  readonly now: WallMs;
  readonly tombstones: Tombstones;
  readonly scan: (selection: Selection) => RangeScan;
  /** Yields to the event loop periodically. */
  readonly find: (key: KeyText) => Promise<RecordText | undefined>;
  /** While false, `find` waits for the disk, so several calls should overlap. */
  readonly mayBlock: () => boolean;
  /** Lets a count skip `find`, and return an empty record. */
  readonly isKnownLive: ((key: KeyText) => boolean) | undefined;
  /** A checkpoint has passed the view, so that `find` needs a scan for each pointer. */
  readonly isOutdated: () => boolean;
  readonly pause: () => Promise<void>;
};

/** Limits on the pointers that a scan reads at once. */
const pointersMax = 1000;
const pointerBytesMax = 256 * 1024;

/** Returns the index under whose name the whole span lies. A wider span shows only stored entries (Y-7). */
export function indexOfSpan(indexes: IndexSet, { start, end }: Span): StoredIndex | undefined {
  const index = indexes.findByKey(start);
  return index !== undefined && start < end && end <= index.names.end ? index : undefined;
}

/** Returns an index in which the span starts or ends although the span is wider, so that it shows none of the index. */
export function skippedIndexOf(indexes: IndexSet, span: Span): StoredIndex | undefined {
  if (span.start >= span.end || indexOfSpan(indexes, span) !== undefined) return undefined;
  const last = indexes.findByKey(span.end);
  return indexes.findByKey(span.start) ?? (last?.names.start === span.end ? undefined : last);
}

export type ScannedSpan = {
  /** The range as storage keys. */
  readonly named: Span;
  readonly index: StoredIndex | undefined;
  /** The records that a list scans: pointers in an index, and otherwise entries. */
  readonly scanned: Span;
};

export function resolveSpan(named: Span, indexes: IndexSet): ScannedSpan {
  const { start, end } = named;
  const index = indexOfSpan(indexes, named);
  if (index === undefined) return { named, index, scanned: named };
  const scanned = { start: pointerKeyOfName(index, start), end: pointerKeyOfName(index, end) };
  return { named, index, scanned };
}

/** Throws `IndexNotReadyError` (Y-6). */
export function requireReady({ name, state, failure }: StoredIndex): void {
  if (state === 'ready') return;
  const message =
    failure === undefined
      ? `${indexRefusals.building(name)}; read it once it is ready`
      : `${indexRefusals.failed(name)}: ${failure.reason}; correct the entries and create it again`;
  throw withFacts(new IndexNotReadyError(message), { index: name });
}

export function isLive(
  { now, tombstones }: ViewRecords,
  key: KeyText,
  record: RecordText,
): boolean {
  return !isExpired(record, now) && !isHidden(tombstones, key, record);
}

/** Returns the live entry that a get of the storage key finds. Rejects with `IndexNotReadyError`. */
export async function findEntry(
  indexes: IndexSet,
  key: KeyText,
  records: ViewRecords,
): Promise<StoredEntry | undefined> {
  const findLive = async (dataKey: KeyText): Promise<StoredEntry | undefined> => {
    const record = await records.find(dataKey);
    const isFound = record !== undefined && isLive(records, dataKey, record);
    return isFound ? decodeRecord(record) : undefined;
  };
  const index = indexes.findByKey(key);
  if (index === undefined) return await findLive(key);
  requireReady(index);
  const pointer = await records.find(pointerKeyOfName(index, key));
  if (pointer === undefined) return undefined;
  const entry = await findLive(targetOf(index, pointer));
  return entry && Object.assign(entry, { primaryKey: bytesOfText(pointer) });
}

/** Returns the encoded key under which clients see a pointer. */
export function nameOfPointer({ names, pointers }: StoredIndex, key: KeyText): string {
  return names.start.slice(userDataPrefixBytes) + key.slice(pointers.start.length);
}

export class IndexScan implements RangeScan {
  readonly #index: StoredIndex;
  readonly #records: ViewRecords;
  readonly #pointers: RangeScan;
  /** The pointers that were read and not yet followed, the next one last. */
  #pending: ListedEntry[] = [];
  /** The live records of the last pointers in `#pending`, in the same order. */
  #ahead: (RecordText | undefined)[] = [];

  /** The selection lies under the index's name. Throws `IndexNotReadyError`. */
  constructor(index: StoredIndex, { start, end, reverse }: Selection, records: ViewRecords) {
    requireReady(index);
    this.#index = index;
    this.#records = records;
    this.#pointers = records.scan({
      start: pointerKeyOfName(index, start),
      end: pointerKeyOfName(index, this.#isDeleted(index.entries) ? start : end),
      reverse,
    });
  }

  async next(
    { countMax, bytesMax }: ScanLimit,
    requeue?: () => Promise<void>,
  ): Promise<readonly ListedEntry[]> {
    const entries: ListedEntry[] = [];
    let [bytes, skipped] = [0, 0];
    while (entries.length < countMax && bytes < bytesMax) {
      // The reads grow with a run of dead pointers.
      if (this.#pending.length === 0) await this.#fetch(countMax - entries.length + skipped);
      if (this.#ahead.length === 0 && !this.#records.mayBlock()) await this.#followAhead();
      const pointer = this.#pending.pop();
      if (pointer === undefined) break;
      const target = targetOf(this.#index, pointer.record);
      const record =
        this.#ahead.length > 0
          ? this.#ahead.pop()
          : (this.#findKnown(target) ?? (await this.#findLive(target)));
      if (record === undefined) {
        skipped += 1;
        if (skipped % pointersMax === 0) await this.#records.pause().then(requeue);
        continue;
      }
      const key = nameOfPointer(this.#index, pointer.key);
      entries.push({ key, record, primaryKey: pointer.record });
      bytes += key.length + record.length + pointer.record.length;
    }
    return entries;
  }

  async close(): Promise<void> {
    this.#pending = [];
    await this.#pointers.close();
  }

  async #fetch(wanted: number): Promise<void> {
    const limit = { countMax: Math.min(wanted, pointersMax), bytesMax: pointerBytesMax };
    this.#pending = (await this.#pointers.next(limit)).toReversed();
  }

  async #followAhead(): Promise<void> {
    const finds = this.#pending.slice(-fetchesAtOnceMax).map(async ({ record }) => {
      const target = targetOf(this.#index, record);
      return this.#findKnown(target) ?? (await this.#findLive(target));
    });
    // No lookup may outlast a failed scan, whose view then closes.
    await Promise.allSettled(finds);
    this.#ahead = await Promise.all(finds);
  }

  #findKnown(key: KeyText): RecordText | undefined {
    return this.#records.isKnownLive?.(key) === true ? '' : undefined;
  }

  async #findLive(key: KeyText): Promise<RecordText | undefined> {
    if (this.#isDeleted({ start: key, end: `${key}\0` })) return undefined;
    const record = await this.#records.find(key);
    return record !== undefined && isLive(this.#records, key, record) ? record : undefined;
  }

  /** Returns true if the tombstones alone prove that the span has no live entry. */
  #isDeleted(span: Span): boolean {
    const { tombstones } = this.#records;
    return tombstones.length > 0 && visibleParts(tombstones, span).length === 0;
  }
}
