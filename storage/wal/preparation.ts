/**
 * Preallocates segment files under temporary names. A file is zero-filled before it gets its final name, so appends
 * change neither its size nor its block allocation. This makes durable writes cheaper, and a full disk shows up here
 * instead of during a write (W-2). Files are never recycled, so old bytes cannot pass for new frames.
 */
import type { Disk, DiskFile } from '../disk/disk.ts';

/** Capacity of the first segment. Later ones double up to the configured size. */
export const FIRST_SEGMENT_BYTES = 4 * 1024 * 1024;

/** Bytes per sync, which takes a few milliseconds. */
const SYNC_BYTES = 1024 * 1024;
/**
 * Linux caches a file in folios as large as the write that created them, and ext4 walks all blocks of a folio on each
 * later write. An append to a 1 MiB folio costs 50% more.
 */
const CHUNK_BYTES = 64 * 1024;
const ZEROS = new Uint8Array(SYNC_BYTES);

/** A scaled segment takes this fraction of the log, in whole units. */
const SCALED_FRACTION = 1 / 4;
const SCALED_UNIT_BYTES = 1024 * 1024;

/** As in `WalOptions`. */
export type SegmentSizing = { readonly segmentBytes: number; readonly scalesSegments: boolean };

/** Returns the size at which a segment is full, in a log of `logBytes`. */
export function segmentBytesOf(sizing: SegmentSizing, logBytes: number): number {
  if (!sizing.scalesSegments) return sizing.segmentBytes;
  const units = Math.max(1, Math.floor((SCALED_FRACTION * logBytes) / SCALED_UNIT_BYTES));
  return Math.min(sizing.segmentBytes, units * SCALED_UNIT_BYTES);
}

/** Creates an empty `name.tmp`, replacing any left by a crash. */
export async function createTemporary(
  disk: Disk,
  directory: string,
  name: string,
): Promise<DiskFile> {
  const path = `${directory}/${name}.tmp`;
  await disk.remove(path);
  return await disk.open(path, { create: true });
}

/**
 * Durably fills [start, end) with zeros. Stops early once `isStopped` returns true. While `isHurried` does, it makes
 * fewer and larger writes, because each takes a turn of a busy event loop.
 */
export async function fillWithZeros(
  file: DiskFile,
  range: { readonly start: number; readonly end: number },
  isStopped: () => boolean,
  isHurried = (): boolean => false,
): Promise<void> {
  for (let at = range.start; at < range.end && !isStopped();) {
    const end = Math.min(at + SYNC_BYTES, range.end);
    const chunkBytes = isHurried() ? SYNC_BYTES : CHUNK_BYTES;
    for (; at < end; at += chunkBytes) {
      await file.write(ZEROS.subarray(0, Math.min(chunkBytes, end - at)), at);
    }
    await file.sync();
  }
}

/** Durably renames a temporary file to its final name and reopens it. */
export async function publish(
  disk: Disk,
  file: DiskFile,
  target: { readonly directory: string; readonly name: string },
): Promise<DiskFile> {
  const path = `${target.directory}/${target.name}`;
  await disk.rename(file.path, path);
  // Together, because appends may be waiting, and each call takes a turn of the event loop.
  const opening = disk.open(path, { create: false });
  const calls = [disk.syncDirectory(target.directory), file.close()];
  const [opened] = await Promise.allSettled([opening, ...calls]);
  try {
    await Promise.all(calls);
  } catch (error) {
    if (opened.status === 'fulfilled') await closeAll([opened.value]);
    throw error;
  }
  return await opening;
}

/** For use after a failure: the process may go on, and an open file keeps its space after it is removed. */
export async function closeAll(files: readonly (DiskFile | undefined)[]): Promise<void> {
  await Promise.allSettled(files.map(async (file) => await file?.close()));
}
