/** The directories in which a restore builds its state. */
import { existsSync } from 'node:fs';
import { lchown, lstat, mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  IoError,
  isNoSpace,
  lockDirectory,
  NodeDisk,
  stateDirectory,
} from '../../../storage/index.ts';
import { readJournal } from './journal.ts';
import { haveSameTarget } from './resume.ts';

const prefix = 'kvorum-restore-';
/** How long other restores spare the directory of an interrupted one. */
const unfinishedMsMax = 24 * 3_600_000;

type Owner = { readonly uid: number; readonly gid: number };

/** A state with a journal can be continued. */
export async function isUnfinished(state: string): Promise<boolean> {
  return (await readJournal(state).catch(() => undefined)) !== undefined;
}

/**
 * Passes `use` a directory that only this user can read, and removes it afterwards unless it is unfinished. The
 * directory is empty, or the one that an interrupted restore to the target of `command` has left.
 */
export async function inTemporaryDirectory<T>(
  use: (path: string) => Promise<T>,
  command?: string,
): Promise<T> {
  const left = await removeAbandoned(command);
  return await explainingNoSpace(
    tmpdir(),
    'set TMPDIR to a directory on a larger disk',
    async () => {
      const path = left ?? (await mkdtemp(join(tmpdir(), prefix)));
      try {
        return await whileLocked(path, async (state) => {
          await mkdir(state, { recursive: true });
          try {
            return await use(state);
          } finally {
            // After the unlock, another restore would take the state for a leftover, and write a lock beside it.
            if (!(await isUnfinished(state))) await rm(state, { recursive: true, force: true });
          }
        });
      } finally {
        // Only the lock is left. Another restore that waited for the lock may be writing it again.
        if (!existsSync(statePath(path)))
          await rm(path, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
      }
    },
  );
}

/** Removes the decrypted data that this user's killed restores have left. Returns a directory that `command` continues or supersedes. Never rejects. */
async function removeAbandoned(command?: string): Promise<string | undefined> {
  let own: string | undefined;
  const names = await readdir(tmpdir()).catch(() => []);
  for (const name of names.filter(
    (each) => each.startsWith(prefix) && each.length === prefix.length + 6,
  )) {
    const path = join(tmpdir(), name);
    const kept = await removeIfAbandoned(path).catch(() => undefined);
    if (kept !== undefined && command !== undefined && haveSameTarget(kept, command)) own = path;
  }
  return own;
}

/** Returns the command of a directory that stays. Rejects with `LockedError` if its restore is running. */
async function removeIfAbandoned(path: string): Promise<string | undefined> {
  const found = await lstat(path);
  const isOwn = found.isDirectory() && found.uid === (process.getuid?.() ?? found.uid);
  // Without a state, its restore may be about to take the lock.
  if (!isOwn || !existsSync(statePath(path))) return undefined;
  const kept = await whileLocked(path, async (state) => {
    const journal = await readJournal(state).catch(() => undefined);
    if (Math.abs(Date.now() - (journal?.storedAt ?? 0)) < unfinishedMsMax) return journal?.command;
    await rm(state, { recursive: true, force: true });
    return undefined;
  });
  if (kept === undefined) await rm(path, { recursive: true, force: true });
  return kept;
}

/** Differs from a node's, so that no data directory passes for a leftover. */
function statePath(path: string): string {
  return join(path, 'restoring');
}

async function whileLocked<T>(path: string, use: (state: string) => Promise<T>): Promise<T> {
  const unlock = await lockDirectory(path, new NodeDisk());
  try {
    return await use(statePath(path));
  } finally {
    await unlock();
  }
}

/** Runs `seed`. What root creates goes to the owner of the directory, or of its nearest parent: the node's user. */
export async function inDataDirectory<T>(
  directory: string,
  seed: (onCreated: () => Promise<void>) => Promise<T>,
): Promise<T> {
  await removeAbandoned();
  let created = stateDirectory(directory);
  while (!existsSync(dirname(created)) && created !== dirname(created)) created = dirname(created);
  const owner = await stat(dirname(created));
  const givesAway = process.getuid?.() === 0 && owner.uid !== 0;
  // A repeated restore takes the owner from the data directory.
  const onCreated = async (): Promise<void> => {
    if (!givesAway) return;
    for (let path = directory; path.length >= created.length; path = dirname(path))
      await lchown(path, owner.uid, owner.gid);
  };
  const result = await explainingNoSpace(
    directory,
    'choose a larger disk for --data',
    async () => await seed(onCreated),
  );
  if (givesAway) await changeOwner(created, owner);
  return result;
}

/** Changes a directory after its contents, so that the new owner cannot redirect the walk. */
async function changeOwner(path: string, owner: Owner): Promise<void> {
  if ((await lstat(path)).isDirectory())
    for (const name of await readdir(path)) await changeOwner(join(path, name), owner);
  await lchown(path, owner.uid, owner.gid);
}

async function explainingNoSpace<T>(
  path: string,
  advice: string,
  run: () => Promise<T>,
): Promise<T> {
  try {
    return await run();
  } catch (cause) {
    const message = `${path} has too little free space for the backup's state; free some, or ${advice}`;
    const explained = new IoError(message, { path, cause });
    throw isNoSpace(explained) ? explained : cause;
  }
}
