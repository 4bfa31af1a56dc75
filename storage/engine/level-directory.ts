/**
 * Work on the directory of an open LevelDB. The standby is a throwaway copy, which serves reads while the original is
 * closed and opened again. Its tables are hard links, so it takes only the space of the logs.
 */
import { linkFile, NodeDisk } from '../disk/node-disk.ts';
import { CorruptionError } from '../errors.ts';
import { readManifest } from './level-manifest.ts';

const disk = new NodeDisk();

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
    const table = `${String(number).padStart(6, '0')}.ldb`;
    await linkFile(`${path}/${table}`, `${target}/${table}`);
  }
  for (const each of await disk.list(path)) if (each.endsWith('.log')) await copy(each);
  return (await disk.read(`${path}/${name}`))?.length === edits.length;
}

/** Includes obsolete and unfinished tables. */
export async function countTableFiles(path: string): Promise<number> {
  return (await disk.list(path)).filter((name) => name.endsWith('.ldb')).length;
}

/** Returns the number of LevelDB's newest log, which rises when its memtable is flushed. */
export async function findNewestLog(path: string): Promise<number> {
  const logs = (await disk.list(path)).filter((name) => /^\d+\.log$/.test(name));
  return Math.max(0, ...logs.map((name) => Number.parseInt(name, 10)));
}
