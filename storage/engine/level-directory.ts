/**
 * Work on the directory of an open LevelDB. The standby is a throwaway copy, which serves reads while the original is
 * closed and opened again. Its tables are hard links, so it takes only the space of the logs.
 */
import type { Clock } from '../../base/clock.ts';
import { linkFile, listBySuffix, NodeDisk } from '../disk/node-disk.ts';
import { CorruptionError, IoError } from '../errors.ts';
import type { LinkedFile } from './engine.ts';
import { readManifest, readManifestInTurns } from './leveldb/level-manifest.ts';

const disk = new NodeDisk();
const linkAttemptsMax = 5;
/** They share the thread pool with the Raft log's writes. */
const linksAtOnce = 64;
/** More than the latest compactions have written. */
const newestTablesMax = 256;

export function standbyPath(path: string): string {
  return `${path}/standby`;
}

export async function removeStandby(path: string): Promise<void> {
  await disk.removeDirectory(standbyPath(path));
}

/** The LevelDB in `path` may be open and compacting, but must get no writes. */
export async function makeStandby(path: string): Promise<void> {
  // The loop ends, because without writes LevelDB runs out of compactions.
  for (;;) {
    await removeStandby(path);
    await disk.makeDirectory(standbyPath(path));
    if (await copyFiles(path)) return;
  }
}

/** Returns false if a compaction ended meanwhile. */
async function copyFiles(path: string): Promise<boolean> {
  const target = standbyPath(path);
  const copy = async (name: string): Promise<Uint8Array> => {
    const bytes = (await disk.read(`${path}/${name}`)) ?? new Uint8Array();
    const file = await disk.open(`${target}/${name}`, { create: true });
    try {
      await file.write(bytes, 0);
    } finally {
      await file.close();
    }
    return bytes;
  };
  const name = new TextDecoder().decode(await copy('CURRENT')).trim();
  const edits = await copy(name);
  const manifest = readManifest({ readSync: (at, length) => edits.subarray(at, at + length) });
  if (manifest === undefined) throw new CorruptionError(`${path}/${name} has an invalid record`);
  // Only finished tables: the copy may reuse the number of another, and would overwrite it through the link.
  for (const number of manifest.tables.keys()) {
    const table = fileName(number, 'ldb');
    await linkFile(`${path}/${table}`, `${target}/${table}`);
  }
  for (const each of await disk.list(path)) if (each.endsWith('.log')) await copy(each);
  return (await disk.read(`${path}/${name}`))?.length === edits.length;
}

export function fileName(number: number, suffix: string): string {
  return `${String(number).padStart(6, '0')}.${suffix}`;
}

type Linking = { readonly path: string; readonly target: string };

/** A version of a LevelDB: so much of its MANIFEST and of its logs. */
type MarkedVersion = Linking & {
  readonly manifest: LinkedFile;
  readonly logs: readonly LinkedFile[];
};

/** Links the closed LevelDB in `path` into the new directory `target`, and lists it with the MANIFEST last. */
export async function linkLevelFiles(
  linking: Linking,
  clock: Clock,
): Promise<readonly LinkedFile[]> {
  return await linkVersion(await markVersion(linking), clock);
}

/**
 * Begins to link the current version. LevelDB may be compacting, but must get no writes. The caller has pinned the
 * tables, but a compaction may have ended since, so the newest tables are linked at once.
 */
export async function markVersion({ path, target }: Linking): Promise<MarkedVersion> {
  const current = new TextDecoder().decode(await disk.read(`${path}/CURRENT`)).trim();
  await disk.removeDirectory(target);
  await disk.makeDirectory(target);
  for (let attempt = 1; ; attempt += 1) {
    const linked = new Set(await disk.list(target));
    const manifest = await measure(path, current);
    // The list is sorted as text, and numbers outgrow their six digits.
    const names = (await disk.list(path)).toSorted((a, b) => a.length - b.length);
    const newest = names.filter((name) => name.endsWith('.ldb')).slice(-newestTablesMax);
    const urgent = [current, ...names.filter(isLog), ...newest.toReversed()];
    await linkAll(
      { path, target },
      urgent.filter((name) => !linked.has(name)),
    );
    // A compaction that ended meanwhile has deleted its inputs, unless they are pinned.
    const isUnchanged = (await measure(path, current)).sizeBytes === manifest.sizeBytes;
    if (!isUnchanged && attempt < linkAttemptsMax) continue;
    const logs = (await disk.list(target)).filter(isLog).map((name) => measure(target, name));
    return { path, target, manifest, logs: await Promise.all(logs) };
  }
}

/** Links the remaining tables, while LevelDB may get writes. Lists the version with the MANIFEST last. */
export async function linkVersion(
  version: MarkedVersion,
  clock: Clock,
): Promise<readonly LinkedFile[]> {
  const { path, target, manifest } = version;
  const { tables, logNumber } = await readVersion(version, clock);
  const logs = version.logs
    .filter(({ name }) => Number.parseInt(name, 10) >= logNumber)
    .toSorted((a, b) => a.name.length - b.name.length);
  const files = [...tables, ...logs, manifest];
  const surplus = new Set(await disk.list(target));
  const missing = files.map(({ name }) => name).filter((name) => !surplus.delete(name));
  await linkAll(version, missing.toReversed());
  for (const name of surplus) await disk.remove(`${target}/${name}`);
  const hasLog = logs[0]?.name === fileName(logNumber, 'log');
  if (hasLog && (await disk.list(target)).length === files.length) return files;
  throw new IoError(`cannot link the files in ${path}: some are missing`, { path });
}

function isLog(name: string): boolean {
  return /^\d+\.log$/.test(name);
}

/** Skips the files that are gone. */
export async function linkAll({ path, target }: Linking, names: readonly string[]): Promise<void> {
  for (let at = 0; at < names.length; at += linksAtOnce) {
    const links = names
      .slice(at, at + linksAtOnce)
      .map((name) => linkFile(`${path}/${name}`, `${target}/${name}`));
    await Promise.allSettled(links);
    await Promise.all(links);
  }
}

async function readVersion(
  { path, target, manifest: { name, sizeBytes: end } }: MarkedVersion,
  clock: Clock,
): Promise<{ tables: readonly LinkedFile[]; logNumber: number }> {
  const readSync = (at: number, length: number): Uint8Array =>
    disk.readSync(`${target}/${name}`, at, Math.min(length, end - at)) ?? new Uint8Array();
  const version = await readManifestInTurns({ readSync }, clock);
  if (version === undefined) throw new CorruptionError(`${path}/${name} has an invalid record`);
  const tables = Array.from(version.tables, ([number, { sizeBytes }]) => ({
    name: fileName(number, 'ldb'),
    sizeBytes,
  }));
  return { tables, logNumber: version.logNumber };
}

async function measure(path: string, name: string): Promise<LinkedFile> {
  const file = await disk.open(`${path}/${name}`, { create: false });
  try {
    return { name, sizeBytes: await file.size() };
  } finally {
    await file.close();
  }
}

/** Returns the number of LevelDB's newest log, which rises when its memtable is flushed. */
export async function findNewestLog(path: string): Promise<number> {
  const logs = (await listBySuffix(path, '.log')).filter((name) => /^\d+\.log$/.test(name));
  return Math.max(0, ...logs.map((name) => Number.parseInt(name, 10)));
}
