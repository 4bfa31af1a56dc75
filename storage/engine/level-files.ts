/**
 * Read-only checks of LevelDB's files before it opens them. LevelDB silently destroys both data and evidence: it
 * deletes tables if CURRENT is missing or the MANIFEST is short, it skips a hole in its log and then deletes that log,
 * and a compaction gives a damaged block a valid checksum.
 */
import type { Clock } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { measureFiles } from '../disk/file-sizes.ts';
import { damage } from '../errors.ts';
import { fileName } from './level-directory.ts';
import { BATCH_HEADER_BYTES, sequencesOf } from './leveldb/batch-cursor.ts';
import { readLevelLog } from './leveldb/level-log.ts';
import type { Manifest } from './leveldb/level-manifest.ts';
import { readManifestInTurns } from './leveldb/level-manifest.ts';
import { checkTable } from './table-check.ts';

/** Table bytes read per event loop turn. */
const chunkBytes = 1024 * 1024;

type Deps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly onRead?: (bytes: number) => void;
  /** Is told the size of all tables, before they are checked. */
  readonly onTables?: (bytes: number) => void;
};
type Listing = { readonly path: string; readonly names: ReadonlySet<string> };

/**
 * Checks the logs, the size of every table, and the block checksums of the newest `tableBytesMax` of tables. Accepts a
 * directory without a database, and anything that a crash can leave. Rejects with `CorruptionError`, which is
 * meaningless if another process has the database open. Returns the path of a log with a torn last write, if any:
 * LevelDB will drop that write and delete the file.
 */
export async function checkLevelFiles(
  { path, tableBytesMax }: { readonly path: string; readonly tableBytesMax: number },
  deps: Deps,
): Promise<string | undefined> {
  const { disk } = deps;
  const listing = { path, names: new Set(await disk.list(path)) };
  const current = await disk.read(`${path}/CURRENT`);
  if (current === undefined) {
    if (await hasData(listing, disk)) throw damage(`${path}/CURRENT is missing`);
    return undefined;
  }
  const name = /^(MANIFEST-\d+)\n$/.exec(new TextDecoder().decode(current))?.[1];
  if (name === undefined) throw damage(`${path}/CURRENT names no MANIFEST`);
  const manifest = await withFile(listing, name, disk, (file) =>
    readManifestInTurns(file, deps.clock),
  );
  if (manifest === undefined) throw damage(`${path}/${name} has an invalid record`);
  const brokenLog = await checkLogs(listing, manifest, disk);
  deps.onTables?.([...manifest.tables.values()].reduce((sum, each) => sum + each.sizeBytes, 0));
  await checkTables(listing, { tables: manifest.tables, tableBytesMax }, deps);
  return brokenLog;
}

/** A crash during the creation of a database leaves at most an empty log. */
async function hasData(listing: Listing, disk: Disk): Promise<boolean> {
  for (const name of listing.names) {
    if (!/\.(ldb|log)$/.test(name)) continue;
    if ((await withFile(listing, name, disk, async (file) => await file.size())) > 0) return true;
  }
  return false;
}

/**
 * Each batch is synced before the next (D-4), so a crash can tear only the last. Losing batches at the end leaves an
 * earlier state, which replaying the Raft log brings up to date.
 */
async function checkLogs(
  listing: Listing,
  manifest: Manifest,
  disk: Disk,
): Promise<string | undefined> {
  const { logNumber, lastSequence } = manifest;
  const later = [...listing.names]
    .map((name) => Number(/^(\d+)\.log$/.exec(name)?.[1]))
    .filter((number) => number > logNumber)
    .toSorted((a, b) => a - b);
  let broken: { readonly path: string; readonly place: string } | undefined;
  let next: number | undefined;
  // LevelDB deletes a log only after an edit names a later one, so a missing log also reveals a truncated MANIFEST.
  for (const number of logNumber === 0 ? later : [logNumber, ...later]) {
    await withFile(listing, fileName(number, 'log'), disk, (file) => {
      for (const item of readLevelLog(file)) {
        const place = `${file.path} at byte ${item.position}`;
        if (item.kind === 'broken' || item.bytes.length < BATCH_HEADER_BYTES) {
          broken ??= { path: file.path, place };
          continue;
        }
        if (broken !== undefined)
          throw damage(`${broken.place}: a write is damaged, and later writes follow it`);
        const sequences = sequencesOf(item.bytes);
        if (next === undefined ? sequences.first > lastSequence + 1 : sequences.first !== next) {
          throw damage(`${place}: the writes before this one are missing`);
        }
        next = sequences.next;
      }
    });
  }
  return broken?.path;
}

async function checkTables(
  listing: Listing,
  {
    tables,
    tableBytesMax,
  }: { readonly tables: Manifest['tables']; readonly tableBytesMax: number },
  { disk, clock, onRead }: Deps,
): Promise<void> {
  let leftBytes = tableBytesMax;
  const newestFirst = [...tables]
    .toSorted(([a], [b]) => b - a)
    .map(([number, { sizeBytes }]) => ({
      path: pathIn(listing, fileName(number, 'ldb')),
      sizeBytes,
    }));
  const sizes = await measureFiles(
    disk,
    newestFirst.map(({ path }) => path),
  );
  for (const [at, { path, sizeBytes }] of newestFirst.entries()) {
    // LevelDB would mmap a short table, and the process would die of SIGBUS.
    const found = sizes[at] ?? 0;
    if (found !== sizeBytes) throw damage(`${path} has ${found} bytes instead of ${sizeBytes}`);
    if (leftBytes <= 0) continue;
    for await (const bytes of checkTable(path, { disk, chunkBytes })) {
      leftBytes -= bytes;
      onRead?.(bytes);
      await nextTurn(clock);
    }
  }
}

function pathIn({ path, names }: Listing, name: string): string {
  if (!names.has(name)) throw damage(`${path}/${name} is missing`);
  return `${path}/${name}`;
}

async function withFile<Result>(
  listing: Listing,
  name: string,
  disk: Disk,
  use: (file: DiskFile) => Result | Promise<Result>,
): Promise<Result> {
  const file = await disk.open(pathIn(listing, name), { create: false });
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}
