/**
 * An entry's end-to-end checksum: the leader computes it once, and each node verifies it on receipt and on every read
 * from disk (L-1).
 *
 * CRC-32 (IEEE) over index u64, term u64, kind u8, stampedAt u64, command length u64, all big-endian, then the command.
 * The log stores exactly these bytes, so it can verify an entry in place.
 */
import { crc32 } from 'node:zlib';
import { crcOfPart } from '../../base/crc32.ts';
import type { Entry, EntryKind } from '../../raft/index.ts';
import { writeU64 } from './u64.ts';

/** Checksummed bytes before the command. */
export const ENTRY_FIELDS_BYTES = 33;

/** The encoding of `EntryKind` on disk and on the wire. */
const KIND_NUMBERS = {
  normal: 1,
  leaderStart: 2,
  config: 3,
  internal: 4,
} as const satisfies Record<EntryKind, number>;

const KINDS: readonly (EntryKind | undefined)[] = [
  undefined,
  'normal',
  'leaderStart',
  'config',
  'internal',
];

/** Up to this size, copying the command is cheaper than a second `crc32` call. */
const SCRATCH_BYTES = 1024;
const scratch = new Uint8Array(SCRATCH_BYTES);
const scratchView = new DataView(scratch.buffer);

export function entryChecksum(entry: Omit<Entry, 'crc'>): number {
  writeEntryFields(scratchView, 0, entry);
  const end = ENTRY_FIELDS_BYTES + entry.command.length;
  if (end <= SCRATCH_BYTES) {
    scratch.set(entry.command, ENTRY_FIELDS_BYTES);
    return crc32(scratch.subarray(0, end));
  }
  return crc32(entry.command, crc32(scratch.subarray(0, ENTRY_FIELDS_BYTES)));
}

/** Returns `crc32(value)`. A value that is most of the entry's command is not read: its checksum follows from the entry's. */
export function valueChecksum(entry: Entry, value: Uint8Array): number {
  const { command } = entry;
  const start = value.byteOffset - command.byteOffset;
  const isDerivable =
    2 * value.length > command.length + SCRATCH_BYTES &&
    value.buffer === command.buffer &&
    start >= 0 &&
    start + value.length <= command.length;
  if (!isDerivable) return crc32(value);
  writeEntryFields(scratchView, 0, entry);
  return crcOfPart(command, entry.crc, value, crc32(scratch.subarray(0, ENTRY_FIELDS_BYTES)));
}

/** Writes the `ENTRY_FIELDS_BYTES` bytes that precede the command. */
export function writeEntryFields(view: DataView, offset: number, entry: Omit<Entry, 'crc'>): void {
  writeU64(view, offset, entry.index);
  writeU64(view, offset + 8, entry.term);
  view.setUint8(offset + 16, KIND_NUMBERS[entry.kind]);
  writeU64(view, offset + 17, entry.stampedAt);
  writeU64(view, offset + 25, entry.command.length);
}

export function findEntryKind(number: number): EntryKind | undefined {
  return KINDS[number];
}
