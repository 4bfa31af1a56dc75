import type { Disk } from './disk.ts';

/** Each takes a descriptor. */
const filesAtOnce = 16;

/** Measures several files at a time, because a start waits for all files of the state, whose inodes may be uncached. */
export async function measureFiles(
  disk: Pick<Disk, 'open'>,
  paths: readonly string[],
): Promise<readonly number[]> {
  const sizes = paths.map(() => 0);
  const left = paths.entries();
  const workers = Array.from({ length: filesAtOnce }, async () => {
    for (const [at, path] of left) {
      const file = await disk.open(path, { create: false });
      try {
        sizes[at] = await file.size();
      } finally {
        await file.close();
      }
    }
  });
  await Promise.allSettled(workers);
  await Promise.all(workers);
  return sizes;
}
