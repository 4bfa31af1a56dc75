/**
 * A replica's scratch space. Every start is a new member, so it gets a new directory inside `--data`, and removes those
 * that dead replicas left there. It removes only what has its marker file and is not locked.
 */
import { existsSync, rmSync } from 'node:fs';
import { lstat, mkdtemp, writeFile } from 'node:fs/promises';
import type { Logger } from '../../base/logger.ts';
import { lockDirectory, LockedError, WrongOwnerError } from '../../storage/index.ts';
import type { Disk } from '../../storage/index.ts';

const prefix = 'kvorum-replica-';
const markerName = 'REPLICA';
const markerText =
  'Scratch space of a Kvorum read replica. Remove it once the replica has stopped.\n';

export type Scratch = {
  readonly dataDirectory: string;
  /** Synchronous, so that it can precede an exit. Never throws. */
  readonly remove: () => void;
  readonly unlock: () => Promise<void>;
};

type Deps = { readonly disk: Disk; readonly logger: Logger };

/** Creates `parent` if it is missing. Rejects with `WrongOwnerError` if it is the data directory of another node. */
export async function openScratch(parent: string, deps: Deps): Promise<Scratch> {
  const { disk, logger } = deps;
  await disk.makeDirectory(parent);
  const names = await disk.list(parent);
  if (names.includes('identity') && names.includes('state')) {
    throw new WrongOwnerError(
      `${parent} is the data directory of a node that is not a replica. Start the replica with another --data, or without.`,
    );
  }
  for (const name of names.filter((each) => each.startsWith(prefix))) {
    const path = `${parent}/${name}`;
    await removeIfAbandoned(path, deps).catch((error: unknown) => {
      if (!(error instanceof LockedError)) logger.debug({ err: error, path }, 'left a directory');
    });
  }
  const path = await mkdtemp(`${parent}/${prefix}`);
  // The lock comes first, or a replica that starts at the same time could take the directory for abandoned.
  const unlock = await lockDirectory(path, disk);
  await writeFile(`${path}/${markerName}`, markerText);
  return { dataDirectory: `${path}/data`, remove: () => remove(path, logger), unlock };
}

async function removeIfAbandoned(path: string, { disk, logger }: Deps): Promise<void> {
  const stats = await lstat(path);
  // In a shared directory, another user could swap in a link.
  const isOwn = stats.isDirectory() && stats.uid === (process.getuid?.() ?? stats.uid);
  if (!isOwn || !existsSync(`${path}/${markerName}`)) return;
  const unlock = await lockDirectory(path, disk);
  logger.info({ path }, 'removing the scratch space of a dead replica');
  remove(path, logger);
  await unlock();
}

function remove(path: string, logger: Logger): void {
  try {
    // The marker outlasts the data, so that the next start finishes an interrupted removal.
    for (const target of [`${path}/data`, path]) {
      rmSync(target, { recursive: true, force: true, maxRetries: 3 });
    }
  } catch (error) {
    logger.warn({ err: error, path }, 'could not remove the scratch space');
  }
}
