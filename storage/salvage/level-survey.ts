/** Decides which files of a damaged LevelDB hold its data, and in which order they were written. */
import type { Disk } from '../disk/disk.ts';
import { readPastBadSectors, readUnlessUnreadable } from '../disk/unreadable.ts';
import { fileName } from '../engine/level-directory.ts';
import { readLevelLog } from '../engine/leveldb/level-log.ts';
import { readManifest } from '../engine/leveldb/level-manifest.ts';
import type { Manifest } from '../engine/leveldb/level-manifest.ts';
import type { LostRange } from './losses.ts';

type SurveyedTable = {
  readonly path: string;
  /** 0 if unknown. */
  readonly level: number;
  readonly bounds: LostRange;
};

export type LevelSurvey = {
  /** Includes missing files. With a `manifest`, the oldest data comes first. */
  readonly tables: readonly SurveyedTable[];
  /** Paths, oldest first. */
  readonly logs: readonly string[];
  /** Undefined if the MANIFEST is missing, damaged or cut short. Only sequence numbers then order the records. */
  readonly manifest: Manifest | undefined;
  /** The oldest log that `manifest` names is missing. */
  readonly lacksLog: boolean;
  readonly sizeBytes: number;
};

const allKeys: LostRange = ['', '\x80'];

export async function surveyLevel(path: string, disk: Disk): Promise<LevelSurvey> {
  const names = await disk.list(path);
  const numbersOf = (pattern: RegExp): readonly number[] =>
    names
      .flatMap((name) => pattern.exec(name)?.[1] ?? [])
      .map(Number)
      .toSorted((a, b) => a - b);
  const [present, logNumbers] = [new Set(numbersOf(/^(\d+)\.ldb$/)), numbersOf(/^(\d+)\.log$/)];
  const current = new TextDecoder().decode(await readUnlessUnreadable(disk, `${path}/CURRENT`));
  const manifests = names.filter((name) => /^MANIFEST-\d+$/.test(name));
  // If a crash has left two, the older file is complete.
  const name = manifests.find((each) => `${each}\n` === current) ?? manifests[0] ?? 'MANIFEST';
  const edits = await readDamagedFile(`${path}/${name}`, disk);
  const file = { readSync: (at: number, length: number) => edits.subarray(at, at + length) };
  const found = readManifest(file);

  const missing = [...(found?.tables.keys() ?? [])].filter((number) => !present.has(number));
  const hasUnlisted = [...present].some((number) => found?.tables.has(number) !== true);
  const lacksLog = found === undefined || !logNumbers.includes(found.logNumber);
  // A lost edit has replaced files that are gone now with tables that the MANIFEST does not list.
  const manifest = hasUnlisted && (lacksLog || missing.length > 0) ? undefined : found;
  let isCutShort = lacksLog;
  for (const { kind } of readLevelLog(file)) isCutShort ||= kind === 'broken';

  const numbers = manifest?.tables.keys() ?? [...present, ...(isCutShort ? [] : missing)];
  const tables = [...numbers]
    .toSorted((a, b) => a - b)
    .map((number) => ({
      path: `${path}/${fileName(number, 'ldb')}`,
      level: manifest?.tables.get(number)?.level ?? 0,
      bounds: found?.tables.get(number)?.bounds ?? allKeys,
    }))
    .toSorted((a, b) => b.level - a.level || (a.level === 0 ? 0 : compareFirstKeys(a, b)));
  const logs = logNumbers
    .filter((number) => number >= (manifest?.logNumber ?? 0))
    .map((number) => `${path}/${fileName(number, 'log')}`);
  let sizeBytes = 0;
  for (const each of names.filter((one) => /^\d+\.(?:ldb|log)$/.test(one))) {
    const opened = await disk.open(`${path}/${each}`, { create: false });
    sizeBytes += await opened.size();
    await opened.close();
  }
  return { tables, logs, manifest, lacksLog: lacksLog && manifest !== undefined, sizeBytes };
}

function compareFirstKeys({ bounds: [a] }: SurveyedTable, { bounds: [b] }: SurveyedTable): number {
  return Number(a > b) - Number(a < b);
}

/** Returns a whole file, with wrong bytes for its bad sectors. A missing file is empty. */
export async function readDamagedFile(path: string, disk: Disk): Promise<Buffer> {
  let bytes = await readUnlessUnreadable(disk, path);
  if (bytes === undefined) return Buffer.alloc(0);
  if (bytes.length === 0) {
    const file = await disk.open(path, { create: false });
    try {
      bytes = readPastBadSectors(file, 0, await file.size());
    } finally {
      await file.close();
    }
  }
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
