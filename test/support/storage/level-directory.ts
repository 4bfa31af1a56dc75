/** A LevelDB engine directory on the real disk, as node/data-directory.ts opens it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '../../../base/logger.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { Generations } from '../../../storage/engine/generations.ts';
import { LevelEngine } from '../../../storage/engine/level-engine.ts';
import { openDiskEngine } from '../../../storage/engine/value-log/value-log-engine.ts';
import { immediateClock } from '../immediate-clock.ts';

/** Returns the folder of the current state in a data directory. */
export function generationIn(directory: string): string {
  const current = readFileSync(join(directory, 'state/CURRENT'), 'utf8');
  return join(directory, 'state', /\b[0-9a-f]{16}\b/.exec(current)?.[0] ?? 'none');
}

export async function openLevelEngine(path: string): Promise<LevelEngine> {
  return await LevelEngine.open({ path }, { clock: immediateClock });
}

export async function openLevelDirectory(
  directory: string,
  toleratesDamage = false,
  disk = new NodeDisk(),
): Promise<Generations> {
  const openEngine = async (path: string) =>
    await openDiskEngine({ path, toleratesDamage }, { disk, clock: immediateClock });
  return await Generations.open({ directory }, { disk, openEngine, logger: silentLogger });
}
