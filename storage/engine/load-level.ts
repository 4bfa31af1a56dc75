/** Loads LevelDB on first use, so that a database in memory works without its binary, as in a user's bundle. */
import type { ClassicLevel } from 'classic-level';
import { reasonOf } from '../../base/errors.ts';

let loaded: Promise<typeof ClassicLevel> | undefined;

/** Keeps a failure too, because a bundle does not run a failed module again. */
export function loadLevel(): Promise<typeof ClassicLevel> {
  return (loaded ??= importLevel());
}

async function importLevel(): Promise<typeof ClassicLevel> {
  try {
    const { ClassicLevel: Level } = await import('./level-library.ts');
    // With `kvorum-client`, the program chooses the version.
    if (!Reflect.has(Level.prototype, 'getSync'))
      throw new Error('the installed classic-level is too old; upgrade it to version 3');
    return Level;
  } catch (cause) {
    throw new Error(
      `cannot load LevelDB, which a data directory needs; install the package classic-level, or if this program is a bundle, mark the package kvorum as external (or kvorum-client, if you use that): ${reasonOf(cause)}`,
      { cause },
    );
  }
}
