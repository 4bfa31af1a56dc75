/**
 * Reads entries from their segments, coalescing nearby ones into one read, and verifies their checksums. Reads block,
 * because the Raft core is synchronous.
 */
import type { Entry } from '../../raft/index.ts';
import type { DiskFile } from '../disk/disk.ts';
import type { EntryIndex } from './entry-index.ts';
import { ENTRY_HEADER_BYTES, decodeEntry } from './frame.ts';
import { corruption } from './recovery.ts';
import { readPastBadSectors } from '../disk/unreadable.ts';

/** Entries at most this far apart on disk share one read. */
const READ_GAP_BYTES_MAX = 4096;

export type EntrySource = {
  readonly index: EntryIndex;
  readonly getFile: (segment: number) => DiskFile;
};

/** Reads the stored entries [start, end), limited as in `LogReader.entries`. Throws `CorruptionError` or `IoError`. */
export function readEntries(
  source: EntrySource,
  range: { readonly start: number; readonly end: number; readonly bytesMax: number },
): readonly Entry[] {
  const entries: Entry[] = [];
  let bytesLeft = range.bytesMax;
  let next = range.start;
  while (next < range.end) {
    const span = spanFrom(source.index, next, range.end, {
      bytesLeft,
      isFirst: entries.length === 0,
    });
    if (span.end === next) {
      break;
    }
    readSpan(source, { start: next, end: span.end }, entries);
    bytesLeft -= span.commandBytes;
    next = span.end;
  }
  return entries;
}

/** Returns the span of nearby entries from `start`, within one segment, that fits in `bytesLeft`. */
function spanFrom(
  index: EntryIndex,
  start: number,
  end: number,
  limit: { readonly bytesLeft: number; readonly isFirst: boolean },
): { readonly end: number; readonly commandBytes: number } {
  const first = index.getPlace(start);
  let diskEnd = first.offset;
  let commandBytes = 0;
  let next = start;
  while (next < end) {
    const { segment, offset, length } = index.getPlace(next);
    const total = commandBytes + length - ENTRY_HEADER_BYTES;
    const isNear = segment === first.segment && offset - diskEnd <= READ_GAP_BYTES_MAX;
    const fits = total <= limit.bytesLeft || (limit.isFirst && next === start);
    if (!isNear || !fits) {
      break;
    }
    commandBytes = total;
    diskEnd = offset + length;
    next += 1;
  }
  return { end: next, commandBytes };
}

function readSpan(
  { index, getFile }: EntrySource,
  range: { readonly start: number; readonly end: number },
  entries: Entry[],
): void {
  const first = index.getPlace(range.start);
  const last = index.getPlace(range.end - 1);
  const file = getFile(first.segment);
  const bytes = readPastBadSectors(file, first.offset, last.offset + last.length - first.offset);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = range.start; at < range.end; at += 1) {
    const offset = index.getPlace(at).offset - first.offset;
    const entry = decodeEntry(bytes, view, offset, bytes.length);
    if (typeof entry === 'string' || entry.index !== at) {
      const what = typeof entry === 'string' ? entry : `found entry ${entry.index} instead`;
      throw corruption(file.path, first.offset + offset, `reading entry ${at}: ${what}`);
    }
    entries.push(entry);
  }
}
