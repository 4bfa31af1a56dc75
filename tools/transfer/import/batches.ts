/** Cuts a source into valid batches that each fit one commit, and skips what an earlier run has imported. */
import { crc32 } from 'node:zlib';
import { limits } from '../../../api/index.ts';
import { inlineBlob } from '../../../api/model/index.ts';
import { joinBlobs, type Unit } from '../blobs.ts';
import { TransferError } from '../errors.ts';
import { encodings, type Pages } from '../item.ts';
import type { Position, ImportProgress } from './marker.ts';
import { validate } from './validate.ts';

/** Leaves room for the marker. Only an inline blob is larger, which fits a commit of its own. */
export const batchBytesMax = 512 * 1024;

/** A batch's blobs are uploaded at once. */
const blobsMax = 32;

/** A chunk is alone in its batch, unless it is a whole blob. `start` and `end` are the positions before and after the batch. */
export type Batch = {
  readonly units: readonly Unit[];
  readonly start: Position;
  readonly end: Position;
  readonly hasAnchors: boolean;
};

type BatchOptions = {
  readonly from: ImportProgress;
  /** Otherwise the positions are never stored, and their checksums stay that of `from`. */
  readonly isWritten: boolean;
  /** The source can go on after a key. `pages` then begin after the anchor of `from`. */
  readonly hasAnchors: boolean;
  readonly nowMs: number;
};

export async function* batchesOf(
  pages: Pages,
  { from, isWritten, hasAnchors, nowMs }: BatchOptions,
): AsyncGenerator<Batch> {
  const slotsMax = limits.mutationsMax - 1;
  const skipped = { count: from.anchor?.units ?? 0, checksum: 0 };
  let start: Position = from;
  let units: Unit[] = [];
  let [slots, bytes] = [0, 0];
  const cut = (): Batch => {
    const end = isWritten
      ? positionAfter(start, units, hasAnchors)
      : { units: start.units + units.length, checksum: from.checksum };
    const batch = { units, start, end, hasAnchors };
    [units, start, slots, bytes] = [[], end, 0, 0];
    return batch;
  };
  for await (const page of joinBlobs(pages)) {
    for (const unit of page) {
      if (skipped.count < from.units) {
        skipped.count += 1;
        skipped.checksum = addToChecksum(skipped.checksum, unit);
        if (skipped.count === from.units && skipped.checksum !== from.checksum) throw changed(from);
        continue;
      }
      validate(unit, nowMs);
      const unitSlots = slotsOf(unit, slotsMax);
      const unitBytes = bytesOf(unit) + (unit.kind === 'chunk' ? unit.data.length : 0);
      if (units.length > 0 && (slots + unitSlots > slotsMax || bytes + unitBytes > batchBytesMax))
        yield cut();
      units.push(unit);
      slots += unitSlots;
      bytes += unitBytes;
    }
  }
  if (skipped.count < from.units) throw changed(from);
  if (units.length > 0) yield cut();
}

export function halvesOf({ units, start, end, hasAnchors }: Batch): readonly Batch[] {
  const first = units.slice(0, units.length >> 1);
  const middle = positionAfter(start, first, hasAnchors);
  return [
    { units: first, start, end: middle, hasAnchors },
    { units: units.slice(first.length), start: middle, end, hasAnchors },
  ];
}

function positionAfter(start: Position, units: readonly Unit[], hasAnchors: boolean): Position {
  const at = hasAnchors ? units.findLastIndex(isAnchor) : -1;
  const last = units[at];
  const isNew = last?.kind === 'entry';
  return {
    units: start.units + units.length,
    checksum: units.slice(at + 1).reduce(addToChecksum, isNew ? 0 : start.checksum),
    anchor: isNew ? { key: Uint8Array.from(last.key), units: start.units + at + 1 } : start.anchor,
  };
}

/** A source that went on amid the entries of a blob would yield parts without their header. */
function isAnchor(unit: Unit): boolean {
  return unit.kind === 'entry' && unit.parts === undefined && unit.isAmidBlob !== true;
}

function slotsOf(unit: Unit, slotsMax: number): number {
  if (unit.kind === 'chunk')
    return unit.number === 0 && unit.isLast ? Math.floor(slotsMax / blobsMax) : slotsMax;
  return unit.kind === 'entry' && unit.parts !== undefined ? 1 + inlineBlob.chunksMax : 1;
}

/** At least what the unit adds to a commit, its check included. */
export function bytesOf(unit: Unit): number {
  if (unit.kind === 'message') {
    return unit.keysIfUndelivered.reduce(
      (sum, key) => sum + key.length,
      unit.payload.length + 4 * unit.backoffMs.length,
    );
  }
  const own = 2 * unit.key.length + unit.value.bytes.length;
  if (unit.kind === 'chunk' || unit.parts === undefined) return own;
  const partKeys = inlineBlob.chunksMax * limits.keyBytesMax;
  return unit.parts.reduce((sum, { value }) => sum + value.bytes.length, own + partKeys);
}

function addToChecksum(checksum: number, unit: Unit): number {
  if (unit.kind === 'message')
    return add(
      crc32(`${unit.topic} ${unit.dueMs}${unit.orderingKey ?? ''}`, checksum),
      unit.payload,
    );
  const { key, value, expireAtMs = 0 } = unit;
  const start = (checksum ^ expireAtMs ^ encodings.indexOf(value.encoding)) >>> 0;
  const sum = add(add(start, key), unit.kind === 'chunk' ? unit.data : value.bytes);
  return unit.kind === 'entry' && unit.parts !== undefined
    ? unit.parts.reduce(addToChecksum, sum)
    : sum;
}

/** zlib starts over if it is given no memory, as an empty array may have. */
function add(checksum: number, bytes: Uint8Array): number {
  return bytes.length === 0 ? checksum : crc32(bytes, checksum);
}

function changed({ entries }: ImportProgress): TransferError {
  return new TransferError(
    'SOURCE_CHANGED',
    `it has changed since an unfinished import wrote ${entries} entries from it`,
    'start over with --restart and --if-exists skip or overwrite',
    'CHANGED_SINCE_IMPORT',
  );
}
