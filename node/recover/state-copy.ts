/** Opens a copy of a survivor's state, because opening LevelDB changes its files and the original must stay as it is. */
import { copyFile, link } from 'node:fs/promises';
import { silentLogger } from '../../base/logger.ts';
import { SystemRandom } from '../../base/system.ts';
import {
  checkLevelFiles,
  Generations,
  isValueFile,
  KvStateMachine,
  openDiskEngine,
  stateDirectory,
  stateMachineDefaults,
} from '../../storage/index.ts';
import type { Disk, Engine } from '../../storage/index.ts';
import type { SeedDeps } from '../seed.ts';

/** Returns the names of the generations in the state of a data directory. */
export async function listGenerations(directory: string, disk: Disk): Promise<readonly string[]> {
  return (await disk.list(stateDirectory(directory))).filter((name) => /^[0-9a-f]{16}$/.test(name));
}

/**
 * Copies the state of the data directory `from` to `path`, without its change log. Tables and all value files but
 * the last never change, so they are linked where the file system allows it, and the copy takes little space.
 */
export async function copyState(from: string, path: string, disk: Disk): Promise<void> {
  const state = stateDirectory(from);
  await disk.makeDirectory(path);
  if ((await disk.list(state)).includes('CURRENT'))
    await copyFile(`${state}/CURRENT`, `${path}/CURRENT`);
  for (const generation of await listGenerations(from, disk)) {
    await disk.makeDirectory(`${path}/${generation}`);
    const names = await disk.list(`${state}/${generation}`);
    const sealed = new Set(names.filter(isValueFile).slice(0, -1));
    for (const name of names) {
      const paths = [`${state}/${generation}/${name}`, `${path}/${generation}/${name}`] as const;
      if (name.endsWith('.ldb') || sealed.has(name))
        await link(...paths).catch(async () => await copyFile(...paths));
      else if (isValueFile(name) || /^(?:CURRENT|MANIFEST-\d+|\d+\.log)$/.test(name))
        await copyFile(...paths);
    }
  }
}

/** Verifies every table of the state in `path`, and runs `use` on it. Rejects with `CorruptionError` if it is damaged. */
export async function withState<T>(
  path: string,
  deps: SeedDeps,
  use: (state: KvStateMachine) => T | Promise<T>,
): Promise<T> {
  const openEngine = async (engine: string): Promise<Engine> => {
    await checkLevelFiles({ path: engine, tableBytesMax: Infinity }, deps);
    return await openDiskEngine({ path: engine }, deps);
  };
  const logger = silentLogger;
  const directory = await Generations.open(
    { directory: path },
    { disk: deps.disk, openEngine, random: new SystemRandom(), logger },
  );
  try {
    const state = await KvStateMachine.open(
      { ...stateMachineDefaults, changeLogBytesMax: 0 },
      // `apply` and `checkpoint` throw the same error.
      { directory, clock: deps.clock, logger, onFatal: () => undefined },
    );
    try {
      return await use(state);
    } finally {
      await state.close();
    }
  } finally {
    await directory.close();
  }
}
