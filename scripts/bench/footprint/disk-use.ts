/** What a server keeps on disk, and what reaches the device. Linux only. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Stats } from 'node:fs';
import { join } from 'node:path';

const sectorBytes = 512;

/**
 * Syncs the file system of `folder`, and returns the bytes that any process has written to its device. A process's own
 * counter is no measure: Linux adds a whole folio of up to 2 MiB for each changed byte.
 */
export function deviceWrittenBytes(folder: string): number {
  execFileSync('sync', ['--file-system', folder]);
  const device = execFileSync('stat', ['--format=%Hd:%Ld', folder], { encoding: 'utf8' }).trim();
  try {
    const fields = readFileSync(`/sys/dev/block/${device}/stat`, 'latin1').trim().split(/\s+/);
    return Number(fields[6]) * sectorBytes;
  } catch (error) {
    throw new Error(`${folder} is not on a block device; set TMPDIR to a folder on ext4 or XFS`, {
      cause: error,
    });
  }
}

/** Returns the files under `folder` by their relative paths, without those that are deleted meanwhile. */
export function filesIn(folder: string): ReadonlyMap<string, Stats> {
  const files = new Map<string, Stats>();
  for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const stats = statSync(join(folder, path), { throwIfNoEntry: false });
    if (stats?.isFile() === true) files.set(path, stats);
  }
  return files;
}

export function bytesIn(folder: string, paths = /(?:)/): number {
  let bytes = 0;
  for (const [path, { size }] of filesIn(folder)) if (paths.test(path)) bytes += size;
  return bytes;
}
