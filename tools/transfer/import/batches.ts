/** Cuts a source into valid batches that each fit one commit, and skips what an earlier run has imported. */
import { crc32 } from 'node:zlib';
import { limits } from '../../../api/index.ts';
import { inlineBlob } from '../../../api/model/index.ts';
import { joinBlobs, type Unit } from '../blobs.ts';
import { TransferError } from '../errors.ts';
import { encodings, type Pages } from '../item.ts';
import type { Position, Progress } from './marker.ts';
import { validate } from './validate.ts';

/** Leaves room for the marker. Only an inline blob is larger, which fits a commit of its own. */
const batchBytesMax = 512 * 1024;

/** A chunk of a blob is alone in its batch. `start` and `end` are the positions before and after the batch. */
export type Batch = {
  readonly units: readonly Unit[];
  readonly start: Position;
  readonly end: Position;
};

type BatchOptions = {
  readonly from: Progress;
  /** Each entry gets a check, and a commit has far fewer checks than mutations. */
  readonly hasChecks: boolean;
  /** Otherwise the positions are never stored, and their checksums stay that of `from`. */
  readonly isWritten: boolean;
  readonly nowMs: number;
};

export async function* batchesOf(
  pages: Pages,
  { from, hasChecks, isWritten, nowMs }: BatchOptions,
): AsyncGenerator<Batch> {
  const slotsMax = (hasChecks ? limits.checksMax : limits.mutationsMax) - 1;
  let [count, checksum] = [0, 0];
  let start: Position = from;
  let units: Unit[] = [];
  let [slots, bytes] = [0, 0];
  for await (const page of joinBlobs(pages)) {
    for (const unit of page) {
      if (count >= from.units) {
        validate(unit, nowMs);
        const unitSlots = unit.kind === 'chunk' ? slotsMax : slotsOf(unit);
        const unitBytes = bytesOf(unit);
        if (
          units.length > 0 &&
          (slots + unitSlots > slotsMax || bytes + unitBytes > batchBytesMax)
        ) {
          const end = { units: count, checksum };
          yield { units, start, end };
          [units, start, slots, bytes] = [[], end, 0, 0];
        }
        units.push(unit);
        slots += unitSlots;
        bytes += unitBytes;
      }
      count += 1;
      if (isWritten || count <= from.units) checksum = addToChecksum(checksum, unit);
      if (count === from.units && checksum !== from.checksum) throw changed(from);
    }
  }
  if (count < from.units) throw changed(from);
  if (units.length > 0) yield { units, start, end: { units: count, checksum } };
}

export function halvesOf({ units, start, end }: Batch): readonly Batch[] {
  const first = units.slice(0, units.length >> 1);
  const middle = {
    units: start.units + first.length,
    checksum: first.reduce(addToChecksum, start.checksum),
  };
  return [
    { units: first, start, end: middle },
    { units: units.slice(first.length), start: middle, end },
  ];
}

function slotsOf(unit: Unit): number {
  return unit.kind === 'entry' && unit.parts !== undefined ? 1 + inlineBlob.chunksMax : 1;
}

/** At least what the unit adds to a commit, its check included. */
function bytesOf(unit: Unit): number {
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

function changed({ entries, messages }: Progress): TransferError {
  const again = messages === 0 ? '' : `, which also enqueues ${messages} messages a second time`;
  return new TransferError(
    'SOURCE_CHANGED',
    `it has changed since an unfinished import wrote ${entries} entries from it; start over with --restart and --if-exists skip or overwrite${again}`,
  );
}
