import { IoError } from '../errors.ts';
import type { Disk, DiskSpace } from './disk.ts';

/** Returns undefined if the file system reports no size, which is no reason to reject writes. */
export async function measureSpace(
  disk: Pick<Disk, 'space'>,
  directory: string,
): Promise<DiskSpace | undefined> {
  try {
    const space = await disk.space(directory);
    return space.totalBytes > 0 ? space : undefined;
  } catch (error) {
    if (error instanceof IoError) return undefined;
    throw error;
  }
}
