/**
 * Starts a new cluster from an existing state. A seeded data directory holds only that state, and belongs to no node.
 * The first node to start on it founds a cluster of one voter, with new ids and its own name and addresses, whatever
 * initial cluster it is configured with. Further nodes join.
 *
 *     seeding/      the state while it is built; renamed to state/ once it is whole and durable
 *     state/SEED    marks the state as seeded
 */
import { existsSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { asLogIndex } from '../base/brand.ts';
import type { LogIndex } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import { silentLogger } from '../base/logger.ts';
import { sizesWithoutBudget } from '../base/memory-budget.ts';
import { SystemRandom } from '../base/system.ts';
import type { Disk, Engine, KvStateMachine } from '../storage/index.ts';
import {
  detachState,
  floorAbove,
  Generations,
  lockDirectory,
  openDiskEngine,
  replaceFile,
  stateDirectory,
  WrongOwnerError,
} from '../storage/index.ts';

const markerName = 'SEED';
/** What an interrupted seeding, or a new file system, leaves in a directory. */
const leftovers: ReadonlySet<string> = new Set(['seeding', 'lock', 'lost+found']);

export type SeedDeps = {
  readonly disk: Disk;
  readonly clock: Clock;
  /** Default: LevelDB. */
  readonly openEngine?: (path: string) => Promise<Engine>;
};

export type Seed<Built> = {
  /** Absolute. It must be missing or empty. */
  readonly directory: string;
  /** The highest index known to exist in the old cluster, if that is beyond the state's. */
  readonly lastIndex?: number;
  /** Switches continuous backup off, because the old cluster may still write to its repository. The setting is kept. */
  readonly stopsBackup?: boolean;
  /** If present, `build` finds what an earlier call has left in `path`. Returns true to leave that for the next call too. */
  readonly keepsUnfinished?: (path: string) => Promise<boolean>;
  /** Creates a state in `path`, as `Generations` lays it out, and closes it. */
  readonly build: (path: string) => Promise<Built>;
};

/**
 * Returns the result of `build`, and the index after which the new log begins. If it rejects, the directory is as it was. Rejects with
 * `WrongOwnerError` if the directory is not empty, and with `LockedError` if it is in use.
 */
export async function seedDataDirectory<Built>(
  seed: Seed<Built>,
  deps: SeedDeps,
): Promise<{ readonly built: Built; readonly index: LogIndex }> {
  const { directory } = seed;
  const { disk } = deps;
  await requireEmptyDirectory(directory, disk);
  const created = missingPaths(directory);
  await disk.makeDirectory(directory);
  const unlock = await lockDirectory(directory, disk);
  const staging = `${directory}/seeding`;
  try {
    // A node may have run before the lock was taken.
    await requireEmptyDirectory(directory, disk);
    if (seed.keepsUnfinished === undefined) await disk.removeDirectory(staging);
    const built = await seed.build(staging);
    const index = await sealSeed(staging, seed, deps);
    await disk.rename(staging, stateDirectory(directory));
    await disk.syncDirectory(directory);
    return { built, index };
  } finally {
    if ((await seed.keepsUnfinished?.(staging)) !== true) await disk.removeDirectory(staging);
    await unlock();
    await disk.removeDirectory(`${directory}/lock`);
    for (const path of created) if ((await disk.list(path)).length === 0) await rmdir(path);
  }
}

/** Rejects with `WrongOwnerError` unless `seedDataDirectory` accepts the directory. */
export async function requireEmptyDirectory(directory: string, disk: Disk): Promise<void> {
  const found = (await disk.list(directory)).find((name) => !leftovers.has(name));
  if (found === undefined) return;
  throw new WrongOwnerError(
    `${directory} is not empty: it holds ${JSON.stringify(found)}. A new cluster needs a new or empty data directory.`,
  );
}

/** Returns true if the directory's state began as a seed, also after its cluster was founded. */
export async function isSeeded(directory: string, disk: Disk): Promise<boolean> {
  return (await disk.list(stateDirectory(directory))).includes(markerName);
}

/** Returns the name of the state's group, if a cluster that is seeded with it must be reconnected to others. */
export function detachedGroupOf({ catalog }: KvStateMachine): string | undefined {
  const { groups, ownNumber } = catalog.directory;
  const hasOthers = [...groups.values()].some(
    ({ number, isRemoved }) => number !== ownNumber && !isRemoved,
  );
  return hasOthers ? groups.get(ownNumber)?.name : undefined;
}

/** Opens the engine of a state directory that no node uses. */
export async function openEngines(
  directory: string,
  deps: SeedDeps,
  { blockCacheBytes: cacheBytes, writeBufferBytes } = sizesWithoutBudget,
): Promise<Generations> {
  const openEngine = async (path: string): Promise<Engine> =>
    await openDiskEngine({ path, cacheBytes, writeBufferBytes }, deps);
  return await Generations.open(
    { directory },
    { openEngine, ...deps, random: new SystemRandom(), logger: silentLogger },
  );
}

/** Returns `path` and its parents, as far as they do not exist. */
function missingPaths(path: string): readonly string[] {
  return existsSync(path) || path === dirname(path) ? [] : [path, ...missingPaths(dirname(path))];
}

/** Detaches the state in `staging` from its cluster, and marks it as seeded. */
export async function sealSeed(
  staging: string,
  seed: Pick<Seed<unknown>, 'lastIndex' | 'stopsBackup'>,
  deps: SeedDeps,
): Promise<LogIndex> {
  const { lastIndex = 0, stopsBackup = false } = seed;
  const { disk, clock } = deps;
  const engines = await openEngines(staging, deps);
  let index: LogIndex;
  try {
    const clockMs = clock.wall();
    const indexAfter = (last: LogIndex): LogIndex =>
      asLogIndex(floorAbove(Math.max(last, lastIndex), clockMs));
    index = await detachState(engines.engine, { indexAfter, stopsBackup, clockMs });
  } finally {
    await engines.close();
  }
  await engines.syncFiles();
  await replaceFile(disk, { directory: staging, name: markerName }, Buffer.from(`${index}\n`));
  return index;
}
