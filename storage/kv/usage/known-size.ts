/**
 * What one node knows of the size of a slot. The record has decimal numbers, separated by spaces, in three parts, any of
 * which may be empty:
 *
 *     "lsize" slot  ->  isCurrent startedMs entries bytes ; estimate ; isCurrent startedMs estimate progress hex-key
 */
import type { Slot } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { RecordText } from '../model/record.ts';
import { SizeScan } from './size-scan.ts';

export type Estimate = {
  records: number;
  /** Includes expired and deleted entries until they are removed. */
  entries: number;
  bytes: number;
  /** The writes since the last scan that have changed a size. The error grows with their number. */
  changes: number;
};

/** A scan has all writes up to `index`. */
type Started = { readonly index: number; readonly startedMs: number };

export type KnownSize = {
  /** No later entry has changed the slot. */
  writtenAt: number;
  /** The last scan. It has no `size` if damage stopped it. */
  measured?:
    | (Started & { readonly size?: { readonly entries: number; readonly bytes: number } })
    | undefined;
  /** Undefined until a scan, if the slot had data before this node began to follow its writes. */
  estimate?: Estimate | undefined;
  /** An unfinished scan, and the changes of the records that the scan has passed. */
  scanning?: (Started & { readonly scan: SizeScan; readonly behind: Estimate }) | undefined;
};

export function estimateOf([
  records = 0,
  entries = 0,
  bytes = 0,
  changes = 0,
]: readonly number[] = []): Estimate {
  return { records, entries, bytes, changes };
}

/** `checkpoint` is the index of the state that the record is stored with. */
export function encodeKnownSize(known: KnownSize, checkpoint: number): RecordText {
  const { writtenAt, measured, estimate, scanning } = known;
  const started = ({ index, startedMs }: Started): readonly number[] => [
    Number(writtenAt <= Math.min(index, checkpoint)),
    Math.floor(startedMs),
  ];
  const parts = [
    measured?.size && [...started(measured), measured.size.entries, measured.size.bytes],
    estimate && numbersOf(estimate),
    scanning && [
      ...started(scanning),
      ...numbersOf(scanning.behind),
      ...scanning.scan.progress,
      Buffer.from(scanning.scan.nextKey, 'latin1').toString('hex'),
    ],
  ];
  return parts.map((part) => part?.join(' ')).join(';');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeKnownSize(slot: Slot, record: RecordText, checkpoint: number): KnownSize {
  const match =
    /^([01](?: \d+){3})?;(-?\d+(?: -?\d+){3})?;(?:([01](?: -?\d+){10}) ([\da-f]*))?$/.exec(record);
  if (match === null) throw new CorruptionError('the stored size of a database is malformed');
  const [measured, estimate, scanning] = [1, 2, 3].map((at) => match[at]?.split(' ').map(Number));
  const started = ([isCurrent, startedMs = 0]: readonly number[]): Started => ({
    index: isCurrent === 1 ? checkpoint : -1,
    startedMs,
  });
  const nextKey = Buffer.from(match[4] ?? '', 'hex').toString('latin1');
  return {
    writtenAt: checkpoint,
    measured: measured && {
      ...started(measured),
      size: { entries: measured[2] ?? 0, bytes: measured[3] ?? 0 },
    },
    estimate: estimate && estimateOf(estimate),
    scanning: scanning && {
      ...started(scanning),
      behind: estimateOf(scanning.slice(2)),
      scan: SizeScan.resume(slot, scanning.slice(6), nextKey),
    },
  };
}

function numbersOf({ records, entries, bytes, changes }: Estimate): readonly number[] {
  return [records, entries, bytes, changes];
}
