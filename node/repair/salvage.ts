/**
 * Replaces a damaged data directory's files with a seed (seed.ts) of what is readable. The node then founds a cluster of
 * its own, so the former members can take nothing from the node.
 *
 *     salvaging/work/         the new state while it is built; the next start begins again
 *     salvaging/<n>/          the new state is complete, and the original files are moving out
 *     before-salvage/<n>/     the original files, unchanged
 */
import type { ScrubStatus } from '../../api/index.ts';
import { reasonOf } from '../../base/errors.ts';
import {
  CorruptionError,
  defaultDatabaseName,
  IoError,
  isNoSpace,
  moveClusterFiles,
  salvageState,
  stateDirectory,
  UnrepairableError,
} from '../../storage/index.ts';
import type { CatalogReads, Disk, Losses } from '../../storage/index.ts';
import { sealSeed } from '../seed.ts';

/** Does nothing if the state is already salvaged, and has no new damage. The caller must hold the directory lock. */
export async function salvageDirectory(
  directory: string,
  deps: Parameters<typeof salvageState>[1],
): Promise<void> {
  const { disk, logger } = deps;
  const stages = `${directory}/salvaging`;
  const target = `${stages}/work`;
  logger.warn(
    { waitsFor: 'the salvage of its data' },
    'salvaging: this node may serve damaged data',
  );
  try {
    const lastIndex = await salvageState({ directory, target }, deps);
    if (lastIndex > 0) {
      await sealSeed(target, { lastIndex, stopsBackup: true }, deps);
      const kept = (await disk.list(`${directory}/before-salvage`)).map(
        (name) => Number(name) || 0,
      );
      await disk.rename(target, `${stages}/${Math.max(0, ...kept) + 1}`);
      logger.info({}, 'salvaging: built a new state');
    }
  } catch (cause) {
    await disk.removeDirectory(target);
    const failure = `cannot salvage ${directory}: ${reasonOf(cause).replace(/\.$/, '')}. The original files are unchanged.`;
    if (isNoSpace(cause)) {
      const advice = 'The disk lacks space: free some, or move the directory to a larger disk.';
      throw new IoError(`${failure} ${advice}`, { path: directory, cause });
    }
    if (!(cause instanceof CorruptionError)) throw cause;
    throw new UnrepairableError(`${failure} Salvage another member, or restore a backup.`, {
      cause,
    });
  }
  await finishSalvage(directory, disk);
}

/** Puts a complete new state in place, and removes an incomplete state. Idempotent. */
export async function finishSalvage(directory: string, disk: Disk): Promise<void> {
  const stages = `${directory}/salvaging`;
  const number = (await disk.list(stages)).find((name) => /^\d+$/.test(name));
  if (number !== undefined) {
    await disk.syncDirectory(stages);
    const kept = `${directory}/before-salvage/${number}`;
    await disk.makeDirectory(kept);
    await moveClusterFiles(directory, kept, disk, 'salvage');
    await disk.rename(`${stages}/${number}`, stateDirectory(directory));
    await disk.syncDirectory(directory);
  }
  await disk.removeDirectory(stages);
}

export function reportLosses(
  { ranges, notes }: Losses,
  catalog: CatalogReads,
): ScrubStatus['losses'] {
  const databases = [
    { name: defaultDatabaseName, number: 0 },
    ...catalog.databasesAfter('', Infinity),
  ];
  return {
    ranges: ranges.map(([first, last]) => ({
      first: Buffer.from(first, 'latin1'),
      last: Buffer.from(last, 'latin1'),
    })),
    notes: [...notes],
    slots: databases.map(({ name, number }) => ({
      database: name,
      slot: catalog.slots.of(number),
    })),
  };
}
