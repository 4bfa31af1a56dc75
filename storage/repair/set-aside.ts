/**
 * Moves all files of an unusable member aside, so that the next start has a new identity. The data directory may be a
 * mount point, so its entries move one by one, within it.
 *
 *     set-aside/<ms>-<cluster>/reason    why; counts against the limit for a day
 *     set-aside/<ms>-<cluster>/moving    the same file, until all others have moved
 *     set-aside/<ms>-<cluster>/data/     the files, unchanged
 */
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { moveClusterFiles } from './recovery-files.ts';

/** Per day, and copies kept. More suggests a faulty disk or memory, which needs an operator. */
export const setAsideMax = 3;
const dayMs = 24 * 60 * 60 * 1000;
const keepMs = 7 * dayMs;
/** The free space that a copy must leave, as a multiple of its size: enough for a new state and its compactions. */
const spaceFactor = 1.5;

type Deps = { readonly disk: Disk; readonly clock: Clock };

type SetAside = {
  readonly path: string;
  readonly atMs: number;
  /** `unknown` if neither the identity nor the log was readable. */
  readonly cluster: string;
  readonly names: readonly string[];
};

/** Oldest first. */
export async function listSetAside(directory: string, disk: Disk): Promise<readonly SetAside[]> {
  const all: SetAside[] = [];
  for (const name of await disk.list(`${directory}/set-aside`)) {
    const [, at, cluster] = /^(\d{1,15})-(\w+)$/.exec(name) ?? [];
    if (cluster === undefined) continue;
    const path = `${directory}/set-aside/${name}`;
    all.push({ path, atMs: Number(at), cluster, names: await disk.list(path) });
  }
  return all.toSorted((a, b) => a.atMs - b.atMs);
}

export async function maySetAside(directory: string, { disk, clock }: Deps): Promise<boolean> {
  const counted = (await listSetAside(directory, disk)).filter(
    ({ atMs, names }) =>
      names.includes('data') || (names.includes('reason') && clock.wall() - atMs < dayMs),
  );
  return counted.length < setAsideMax;
}

/** Returns where the files are. The caller must hold the directory's lock. */
export async function setAside(
  directory: string,
  why: { readonly clusterId: ClusterId | undefined; readonly reason: string },
  { disk, clock }: Deps,
): Promise<string> {
  const newest = (await listSetAside(directory, disk)).at(-1);
  const atMs = Math.max(Math.floor(clock.wall()), (newest?.atMs ?? 0) + 1);
  const path = `${directory}/set-aside/${atMs}-${why.clusterId ?? 'unknown'}`;
  await disk.makeDirectory(path);
  await replaceFile(disk, { directory: path, name: 'moving' }, Buffer.from(`${why.reason}\n`));
  await finishSetAside(directory, disk);
  return `${path}/data`;
}

/** Finishes a move that a crash interrupted. Must precede every other use of the directory. */
export async function finishSetAside(directory: string, disk: Disk): Promise<void> {
  const newest = (await listSetAside(directory, disk)).at(-1);
  if (newest === undefined) return;
  const { path, names } = newest;
  // The last process may have died before a sync. A marker that came back later would move the new member's files.
  await disk.syncDirectory(path);
  if (!names.includes('moving')) return;
  await disk.makeDirectory(`${path}/data`);
  await moveClusterFiles(directory, `${path}/data`, disk);
  await disk.rename(`${path}/moving`, `${path}/reason`);
  await disk.syncDirectory(path);
}

/**
 * Removes the copies of this cluster's data, except the newest while it is recent and leaves enough space. Returns
 * their paths. Call it only while a quorum is known to have the data.
 */
export async function pruneSetAside(
  { directory, clusterId }: { readonly directory: string; readonly clusterId: ClusterId },
  deps: Deps & { readonly directoryBytes: (path: string) => Promise<number> },
): Promise<readonly string[]> {
  const { disk, clock, directoryBytes } = deps;
  const own = (await listSetAside(directory, disk)).filter(({ cluster }) => cluster === clusterId);
  const removed: string[] = [];
  for (const copy of own) {
    const ageMs = clock.wall() - copy.atMs;
    if (copy.names.includes('data')) {
      const data = `${copy.path}/data`;
      const { freeBytes } = await disk.space(directory);
      const isWanted = copy === own.at(-1) && ageMs < keepMs;
      if (isWanted && freeBytes >= spaceFactor * (await directoryBytes(data))) continue;
      await disk.removeDirectory(data);
      removed.push(data);
    }
    if (ageMs >= dayMs) await disk.removeDirectory(copy.path);
  }
  return removed;
}
