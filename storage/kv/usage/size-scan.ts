/** Adds up the records of one database in bounded steps. It reads only the head of a large value. */
import type { Slot, WallMs } from '../../../base/brand.ts';
import { aliasOf, blobKey, dueTimers, idOfTimerKey, ownerKey } from '../blobs/blob-record.ts';
import { idempotencyPrefix, isUserDataKey, textOfWord, userDataPrefix } from '../model/keyspace.ts';
import { isExpired } from '../model/record.ts';
import type { Tombstones } from '../ranges/tombstone.ts';
import { isHidden } from '../ranges/tombstone.ts';
import { spanOfPrefix, type ListedEntry, type Span } from '../read/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import { recordKinds, type ByKind } from '../records/kinds.ts';
import { sizeOfRecord, sizeOfResult, slotOfRecord } from './record-size.ts';

/** A view, and the log time and tombstones at its index. */
export type SizeView = {
  readonly view: ReadView;
  readonly now: WallMs;
  readonly tombstones: Tombstones;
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

  /** Returns true at the end. The sums are exact if all steps get the same view. A step that throws changes nothing. */
  async step({ view, now, tombstones }: SizeView): Promise<boolean> {
    const [part] = this.#parts;
    if (part === undefined) return true;
    const { idsOf } = part;
    const page = await read(view, part, idsOf === undefined ? recordsPerStep : blobsPerStep);
    const records = idsOf === undefined ? page : await this.#readBlobs(view, page.map(idsOf));
    for (const stored of records) {
      const { key, record } = stored;
      if (key.startsWith(idempotencyPrefix)) this.resultBytes += sizeOfResult(key, stored);
      else this.bytes += sizeOfRecord(key, stored);
      if (isUserDataKey(key) && !isExpired(record, now) && !isHidden(tombstones, key, record))
        this.entries += 1;
    }
    const last = page.at(-1);
    if (last === undefined) this.#parts.shift();
    else this.#parts[0] = { ...part, start: `${last.key}\0` };
    return this.#parts.length === 0;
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
  try {
    return await scan.next({ countMax, bytesMax: bytesPerStep });
  } finally {
    await scan.close();
  }
}
