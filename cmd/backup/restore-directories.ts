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
} from '../../storage/index.ts';

const prefix = 'kvorum-restore-';

type Owner = { readonly uid: number; readonly gid: number };

/** Passes `use` an empty directory that only this user can read, and removes it afterwards. */
export async function inTemporaryDirectory<T>(use: (path: string) => Promise<T>): Promise<T> {
  await removeAbandoned();
  return await explainingNoSpace(
    tmpdir(),
    'set TMPDIR to a directory on a larger disk',
    async () => {
      const path = await mkdtemp(join(tmpdir(), prefix));
      try {
        return await whileLocked(path, async (state) => {
          await mkdir(state);
          try {
            return await use(state);
          } finally {
            // After the unlock, another restore would take the state for a leftover, and write a lock beside it.
            await rm(state, { recursive: true, force: true });
          }
        });
      } finally {
        // Only the lock is left. Another restore that waited for the lock may be writing it again.
        await rm(path, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
      }
    },
  );
}

/** Removes the decrypted data that this user's killed restores have left. It never fails the current one. */
async function removeAbandoned(): Promise<void> {
  const names = await readdir(tmpdir()).catch(() => []);
  for (const name of names.filter(
    (each) => each.startsWith(prefix) && each.length === prefix.length + 6,
  ))
    await removeIfAbandoned(join(tmpdir(), name)).catch(() => undefined);
}

/** Rejects with `LockedError` if its restore is running. */
async function removeIfAbandoned(path: string): Promise<void> {
  const found = await lstat(path);
  const isOwn = found.isDirectory() && found.uid === (process.getuid?.() ?? found.uid);
  // Without a state, its restore may be about to take the lock.
  if (!isOwn || !existsSync(statePath(path))) return;
  await whileLocked(path, async (state) => await rm(state, { recursive: true, force: true }));
  await rm(path, { recursive: true, force: true });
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
export async function inDataDirectory<T>(directory: string, seed: () => Promise<T>): Promise<T> {
  await removeAbandoned();
  let created = stateDirectory(directory);
  while (!existsSync(dirname(created)) && created !== dirname(created)) created = dirname(created);
  const result = await explainingNoSpace(directory, 'choose a larger disk for --data', seed);
  const owner = await stat(dirname(created));
  if (process.getuid?.() === 0 && owner.uid !== 0) await changeOwner(created, owner);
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
