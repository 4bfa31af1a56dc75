/** Reads that turn a bad sector into wrong bytes, for callers that verify what they read and can repair it (W-16). */
import { UnreadableError } from '../errors.ts';
import type { Disk, DiskFile } from './disk.ts';

/** The kernel reads whole pages, so it fails whole pages. */
const PAGE_BYTES = 4096;

/** Like `Disk.read`, but an unreadable file is empty, which its decoder rejects as any other damage. */
export function readUnlessUnreadable(
  disk: Pick<Disk, 'read'>,
  path: string,
): Promise<Uint8Array | undefined> {
  return disk.read(path).catch((error: unknown) => {
    if (!(error instanceof UnreadableError)) throw error;
    return new Uint8Array();
  });
}

/** Like `DiskFile.readSync`, but unreadable pages are 0xff. Zeros could pass for space that was never written. */
export function readPastBadSectors(
  file: Pick<DiskFile, 'readSync'>,
  position: number,
  length: number,
): Uint8Array {
  try {
    return file.readSync(position, length);
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
  }
  const bytes = new Uint8Array(length).fill(0xff);
  for (let at = 0; at < length;) {
    const count = Math.min(length - at, PAGE_BYTES - ((position + at) % PAGE_BYTES));
    try {
      bytes.set(file.readSync(position + at, count), at);
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
    }
    at += count;
  }
  return bytes;
}
