/** Adds up the records of one database in bounded steps. It reads only the head of a large value. */
import type { Slot, WallMs } from '../../../base/brand.ts';
import {
  aliasOf,
  blobKey,
  dueTimers,
  idOfTimerKey,
  isBlobRecordKey,
  ownerKey,
} from '../blobs/blob-record.ts';
import { idempotencyPrefix, isUserDataKey, textOfWord, userDataPrefix } from '../model/keyspace.ts';
import { isExpired } from '../model/record.ts';
import type { Tombstones } from '../ranges/tombstone.ts';
import { isHidden } from '../ranges/tombstone.ts';
import { firstPageOf, spanOfPrefix, type ListedEntry, type Span } from '../scan/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import { recordKinds, type ByKind } from '../records/kinds.ts';
import { sizeOfRecord, sizeOfResult, slotOfRecord } from './record-size.ts';
import type { KeyText } from '../model/keyspace.ts';

/** A view, and the log time and tombstones at its index. */
export type SizeView = {
  readonly view: ReadView;
  readonly now: WallMs;
  readonly tombstones: Tombstones;
  /** False spares the search for blobs. */
  readonly hasBlobs?: boolean;
};

type Part = Span & {
  /** Its records only name blobs, whose own records are sorted by id and not by database. Returns the ids to try. */
  readonly idsOf?: (entry: ListedEntry) => readonly number[];
};

/** A blob has either an owner or a timer. */
const blobParts: ByKind<'size', 'blob', (slot: Slot) => readonly Part[]> = {
  blob: (slot) => [
    {
      ...spanOfPrefix(ownerKey(userDataPrefix(slot))),
      idsOf: ({ record }) => [Number(record), aliasOf(slot, Number(record))],
    },
    { ...dueTimers(Number.MAX_SAFE_INTEGER - 1), idsOf: ({ key }) => [idOfTimerKey(key)] },
  ],
};

const recordsPerStep = 1000;
const blobsPerStep = 32;
const bytesPerStep = 256 * 1024;

export class SizeScan {
  readonly slot: Slot;
  /** Those that a list would return. */
  entries = 0;
  /** Includes expired and deleted entries until they are removed. */
  bytes = 0;
  /** Likewise. */
  storedEntries = 0;
  records = 0;
  resultBytes = 0;
  /** What is left to scan. */
  readonly #parts: Part[];

  /** `resultsOf` is the database's space of results, if its idempotency keys are to be measured too. */
  constructor(slot: Slot, resultsOf?: number) {
    this.slot = slot;
    this.#parts = [
      ...recordKinds
        .filter(({ size }) => size === 'value' || size === 'record')
        .map(({ prefix }) => spanOfPrefix(prefix + textOfWord(slot))),
      ...recordKinds.flatMap((kind) => (kind.size === 'blob' ? blobParts[kind.name](slot) : [])),
    ];
    if (resultsOf !== undefined)
      this.#parts.push(spanOfPrefix(idempotencyPrefix + textOfWord(resultsOf)));
  }

  /** Continues a scan without results from its `progress` and `nextKey`. */
  static resume(slot: Slot, progress: readonly number[], nextKey: KeyText): SizeScan {
    const [partsLeft = 0, entries = 0, bytes = 0, storedEntries = 0, records = 0] = progress;
    const scan = new SizeScan(slot);
    const parts = scan.#parts;
    parts.splice(0, parts.length - partsLeft);
    if (parts[0] !== undefined) parts[0] = { ...parts[0], start: nextKey };
    return Object.assign(scan, { entries, bytes, storedEntries, records });
  }

  get progress(): readonly number[] {
    return [this.#parts.length, this.entries, this.bytes, this.storedEntries, this.records];
  }

  get nextKey(): KeyText {
    return this.#parts[0]?.start ?? '';
  }

  /** Returns true if a later write of the slot's record will be missing from the sums. Blobs come last. */
  hasPassed(key: KeyText): boolean {
    return !isBlobRecordKey(key) && (this.#parts[0]?.idsOf !== undefined || key < this.nextKey);
  }

  /** Returns true at the end. The sums are exact if all steps get the same view. A step that throws can be repeated. */
  async step(source: SizeView): Promise<boolean> {
    for (let [part] = this.#parts; part !== undefined; [part] = this.#parts) {
      const isEmpty = part.idsOf !== undefined && source.hasBlobs === false;
      if (isEmpty) this.#parts.shift();
      else if (!(await this.#addPage(part, source))) return false;
    }
    return true;
  }

  /** Returns true if the part has ended. */
  async #addPage(part: Part, { view, now, tombstones }: SizeView): Promise<boolean> {
    const { idsOf } = part;
    const countMax = idsOf === undefined ? recordsPerStep : blobsPerStep;
    const page = await read(view, part, countMax);
    const records = idsOf === undefined ? page : await this.#readBlobs(view, page.map(idsOf));
    this.records += records.length;
    for (const stored of records) {
      const { key, record } = stored;
      if (key.startsWith(idempotencyPrefix)) this.resultBytes += sizeOfResult(key, stored);
      else this.bytes += sizeOfRecord(key, stored);
      if (!isUserDataKey(key)) continue;
      this.storedEntries += 1;
      if (!isExpired(record, now) && !isHidden(tombstones, key, record)) this.entries += 1;
    }
    // A scan returns less than its limits only at the end of its range.
    const bytes = page.reduce((sum, { key, record }) => sum + key.length + record.length, 0);
    const last = page.length < countMax && bytes < bytesPerStep ? undefined : page.at(-1);
    if (last === undefined) this.#parts.shift();
    else this.#parts[0] = { ...part, start: `${last.key}\0` };
    return last === undefined;
  }

  async #readBlobs(
    view: ReadView,
    named: readonly (readonly number[])[],
  ): Promise<readonly ListedEntry[]> {
    const blobs: ListedEntry[] = [];
    for (const ids of named) {
      for (const start of ids.map(blobKey)) {
        const [blob] = await read(view, { start, end: `${start}\0` }, 1);
        if (blob === undefined || slotOfRecord(blob.key, blob.record) !== this.slot) continue;
        blobs.push(blob);
        break;
      }
    }
    return blobs;
  }
}

async function read(view: ReadView, span: Span, countMax: number): Promise<readonly ListedEntry[]> {
  const scan = view.scanStored({ start: span.start, end: span.end, headsOnly: true });
  return await firstPageOf(scan, { countMax, bytesMax: bytesPerStep });
}
