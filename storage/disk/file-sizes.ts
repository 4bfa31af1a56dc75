import { mapConcurrently } from '../../base/map-concurrently.ts';
import type { Disk } from './disk.ts';

const filesAtOnce = 16;

/** Measures several files at a time, because a start waits for all files of the state, whose inodes may be uncached. */
export async function measureFiles(
  disk: Pick<Disk, 'open' | 'sizeOf'>,
  paths: readonly string[],
): Promise<readonly number[]> {
  return await mapConcurrently(
    paths,
    filesAtOnce,
    async (path) => await (disk.sizeOf?.(path) ?? openAndMeasure(disk, path)),
  );
}

async function openAndMeasure(disk: Pick<Disk, 'open'>, path: string): Promise<number> {
  const file = await disk.open(path, { create: false });
  try {
    return await file.size();
  } finally {
    await file.close();
  }
}
