/**
 * Counts the runs in a row that did not close the data directory. A damaged table can end the process inside LevelDB,
 * by a failed assertion or SIGBUS, and leaves no other trace (H-6). The files are empty, so they fit on a full disk.
 *
 *     lock/running    a node has the directory open
 *     lock/crashed    so had the node before it
 *     lock/looping    and the node before that
 *     lock/suspect    a run found damage in the state, and no start has verified all tables since
 */
import type { Disk } from '../disk/disk.ts';
import { IoError } from '../errors.ts';

const names = ['running', 'crashed', 'looping'] as const;

/** Records the start of a run, and returns how many runs crashed before it, up to 3. The caller holds the lock. */
export async function countCrashes(directory: string, disk: Disk): Promise<number> {
  const present = await disk.list(`${directory}/lock`);
  const next = names.find((name) => !present.includes(name));
  if (next === undefined) return names.length;
  await createMarker(`${directory}/lock/${next}`, disk);
  return names.indexOf(next);
}

/** Forgets the earlier crashes, and with `isClosed` this run too. */
export async function forgetCrashes(
  directory: string,
  disk: Disk,
  { isClosed }: { readonly isClosed: boolean },
): Promise<void> {
  for (const name of names.slice(isClosed ? 0 : 1).toReversed())
    await disk.remove(`${directory}/lock/${name}`).catch(ignoreIo);
}

export async function isStateSuspect(directory: string, disk: Disk): Promise<boolean> {
  return (await disk.list(`${directory}/lock`)).includes('suspect');
}

/** The caller holds the lock. */
export async function setStateSuspect(
  directory: string,
  disk: Disk,
  isSuspect: boolean,
): Promise<void> {
  const path = `${directory}/lock/suspect`;
  await (isSuspect ? createMarker(path, disk) : disk.remove(path).catch(ignoreIo));
}

async function createMarker(path: string, disk: Disk): Promise<void> {
  const file = await disk.open(path, { create: true }).catch(ignoreIo);
  await file?.close();
}

/** A marker only decides how much a start verifies. */
function ignoreIo(error: unknown): undefined {
  if (!(error instanceof IoError)) throw error;
}
