/** Small file systems for the nodes, and what is on them. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fail } from '../../../scripts/lib/report.ts';

const volumeBytes = 2 ** 30;

/** Mounts a volume at `path` until this process exits, and returns its kind. */
export function mountVolume(path: string): string {
  const image = `${path}.img`;
  mkdirSync(path, { recursive: true });
  writeFileSync(image, '');
  truncateSync(image, volumeBytes);
  const noExt4 =
    failureOf('mkfs.ext4', ['-q', '-m', '0', image]) ??
    failureOf('mount', ['-o', 'loop', image, path]);
  // The loop device keeps the file open, so its space comes back with the unmount.
  rmSync(image);
  if (noExt4 !== undefined) {
    const failure = failureOf('mount', ['-t', 'tmpfs', '-o', `size=${volumeBytes}`, 'tmpfs', path]);
    if (failure !== undefined)
      throw new Error(
        `cannot mount a volume; run as root on Linux, with the right to mount: ${failure}`,
      );
  }
  process.once('exit', () => {
    // Lazily, because a node that was just killed may still have files open.
    const failure = failureOf('umount', ['--lazy', path]);
    if (failure !== undefined) fail(`cannot unmount ${path}: ${failure}`);
  });
  return noExt4 === undefined ? 'ext4 on a loop file' : `tmpfs, without real fsync (${noExt4})`;
}

function failureOf(program: string, args: readonly string[]): string | undefined {
  const { status, error, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

/** Returns the megabytes that the files below `path` take. Files may vanish meanwhile. */
export async function megabytesIn(path: string): Promise<number> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return 0;
  if (!found.isDirectory()) return (found.blocks * 512) / 1e6;
  const names = await readdir(path).catch(() => []);
  const sizes = await Promise.all(names.map((name) => megabytesIn(join(path, name))));
  return sizes.reduce((total, size) => total + size, 0);
}
