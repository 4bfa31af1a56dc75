/** Reads the newest segment header, so that the identity can be checked before recovery runs. */
import type { Disk } from '../disk/disk.ts';
import { SEGMENT_HEADER_BYTES, decodeSegmentHeader, parseSegmentName } from './segment-header.ts';
import type { SegmentHeader } from './segment-header.ts';
import { readPastBadSectors } from '../disk/unreadable.ts';

/** Returns undefined if there is no segment or the header is damaged. */
export async function findNewestHeader(
  disk: Disk,
  directory: string,
): Promise<SegmentHeader | undefined> {
  const names = await disk.list(directory);
  const newest = names.findLast((name) => parseSegmentName(name) !== undefined);
  if (newest === undefined) {
    return undefined;
  }
  const file = await disk.open(`${directory}/${newest}`, { create: false });
  try {
    const decoded = decodeSegmentHeader(readPastBadSectors(file, 0, SEGMENT_HEADER_BYTES));
    return decoded.kind === 'valid' ? decoded.header : undefined;
  } finally {
    await file.close();
  }
}
