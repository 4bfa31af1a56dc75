/**
 * LevelDB's lock as a mutex. It has two parts: a process-wide set of path strings, shared by all Workers, and an fcntl
 * lock on the file LOCK. The process loses the latter when it closes any descriptor of that file, which LevelDB does
 * when the set rejects a path.
 */
import type { ClassicLevel as Level } from 'classic-level';
import { codeOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import type { Disk } from '../disk/disk.ts';
import { IoError } from '../errors.ts';
import { lockFailure } from './level-errors.ts';
import { loadLevel } from './load-level.ts';

/**
 * Holds an empty LevelDB open in `path`, which must be canonical. A Worker rejected here never touches the state's
 * LOCK, which therefore stays locked. Returns the unlock function. Rejects with `LockedError`.
 */
export async function lockByLevel(path: string, disk: Disk): Promise<() => Promise<void>> {
  const ClassicLevel = await loadLevel();
  await disk.makeDirectory(path);
  const level = new ClassicLevel(path);
  let failure = await tryOpen(level);
  if (failure !== undefined && !isLocked(failure)) {
    // It holds no data, so recreate it if it is damaged.
    for (const name of await disk.list(path)) {
      if (name !== 'LOCK') await disk.remove(`${path}/${name}`);
    }
    failure = await tryOpen(level);
  }
  if (failure === undefined) return async () => await level.close();
  throw explain(path, failure);
}

/** Rejects with `LockedError` if the LevelDB in `path` is open elsewhere. Does not touch its data. */
export async function requireLevelClosed(path: string): Promise<void> {
  const ClassicLevel = await loadLevel();
  // LevelDB takes its lock first, then fails on one of these options.
  const failure = await tryOpen(
    new ClassicLevel(path, { createIfMissing: false, errorIfExists: true }),
  );
  if (failure !== undefined && isLocked(failure)) throw explain(path, failure);
}

async function tryOpen(level: Level): Promise<Error | undefined> {
  try {
    await level.open();
    return undefined;
  } catch (error) {
    if (!isError(error)) throw error;
    return isError(error.cause) ? error.cause : error;
  }
}

function isLocked(failure: Error): boolean {
  return codeOf(failure) === 'LEVEL_LOCKED';
}

function explain(path: string, cause: Error): Error {
  return isLocked(cause)
    ? lockFailure(path, cause, `${path} is open in another process, or elsewhere in this one`)
    : new IoError(`cannot lock ${path}: ${cause.message}`, { path, cause });
}
