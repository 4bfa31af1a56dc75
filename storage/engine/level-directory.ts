/**
 * Work on the directory of an open LevelDB. The standby is a throwaway copy, which serves reads while the original is
 * closed and opened again. Its tables are hard links, so it takes only the space of the logs.
 */
import type { Clock } from '../../base/clock.ts';
import { linkFile, NodeDisk } from '../disk/node-disk.ts';
import { CorruptionError, IoError } from '../errors.ts';
import type { LinkedFile } from './engine.ts';
import { readManifest, readManifestInSteps } from './level-manifest.ts';

const disk = new NodeDisk();
const linkAttemptsMax = 5;
/** They share the thread pool with the Raft log's writes. */
const linksAtOnce = 64;
const editsPerTurn = 1000;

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

/**
 * Links one version of the LevelDB in `path` into the new directory `target`, and lists it with the MANIFEST last.
 * LevelDB may be compacting, but must get no writes.
 */
export async function linkLevelFiles(
  { path, target }: Linking,
  clock: Clock,
): Promise<readonly LinkedFile[]> {
  for (let attempt = 0; attempt < linkAttemptsMax; attempt += 1) {
    await disk.removeDirectory(target);
    await disk.makeDirectory(target);
    const { manifest, tables, logNumber } = await readVersion(path, clock);
    const later = (await disk.list(path)).filter(
      (name) => /^\d+\.log$/.test(name) && Number.parseInt(name, 10) > logNumber,
    );
    const logs = [fileName(logNumber, 'log'), ...later];
    const names = [...logs, ...tables.map(({ name }) => name), manifest.name];
    await linkAll({ path, target }, names);
    // A compaction that ended meanwhile has deleted its inputs.
    if ((await disk.list(target)).length < names.length) continue;
    return [...tables, ...(await Promise.all(logs.map((name) => measure(target, name)))), manifest];
  }
  throw new IoError(`cannot link the files in ${path}: some are missing`, { path });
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
  path: string,
  clock: Clock,
): Promise<{ manifest: LinkedFile; tables: readonly LinkedFile[]; logNumber: number }> {
  const name = new TextDecoder().decode(await disk.read(`${path}/CURRENT`)).trim();
  const manifest = await measure(path, name);
  const steps = readManifestInSteps({
    readSync: (at, length) =>
      disk.readSync(`${path}/${name}`, at, Math.min(length, manifest.sizeBytes - at)) ??
      new Uint8Array(),
  });
  let step = steps.next();
  for (let count = 1; step.done !== true; count += 1, step = steps.next())
    if (count % editsPerTurn === 0) await new Promise<void>((resolve) => clock.soon(resolve));
  if (step.value === undefined) throw new CorruptionError(`${path}/${name} has an invalid record`);
  const tables = Array.from(step.value.tables, ([number, { sizeBytes }]) => ({
    name: fileName(number, 'ldb'),
    sizeBytes,
  }));
  return { manifest, tables, logNumber: step.value.logNumber };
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
  const logs = (await disk.list(path)).filter((name) => /^\d+\.log$/.test(name));
  return Math.max(0, ...logs.map((name) => Number.parseInt(name, 10)));
}
