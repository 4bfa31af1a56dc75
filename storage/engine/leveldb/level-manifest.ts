/** Reads LevelDB's MANIFEST. Each record is a version edit: tagged fields, with all numbers as varints. */
import type { Clock } from '../../../base/clock.ts';
import { TimeSlice } from '../../../base/time-slice.ts';
import type { DiskFile } from '../../disk/disk.ts';
import { TAG_BYTES, Varints } from './encoding.ts';
import { readLevelLog } from './level-log.ts';

export type Manifest = {
  /** The oldest log with writes that are in no table; 0 until the first open completes. */
  readonly logNumber: number;
  /** The last sequence number as of the last edit. */
  readonly lastSequence: number;
  /** By file number. */
  readonly tables: ReadonlyMap<number, ManifestTable>;
};

export type ManifestTable = {
  readonly level: number;
  readonly sizeBytes: number;
  readonly bounds: readonly [firstKey: string, lastKey: string];
};

const sliceMs = 2;

const tags = {
  comparator: 1,
  logNumber: 2,
  nextFileNumber: 3,
  lastSequence: 4,
  compactPointer: 5,
  deletedFile: 6,
  newFile: 7,
  previousLogNumber: 9,
} as const;

/** Returns undefined if the file is damaged. Ignores a broken last edit, which a crash may have torn. */
export function readManifest(file: Pick<DiskFile, 'readSync'>): Manifest | undefined {
  const steps = readManifestInSteps(file);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Like `readManifest`, but lets other work run. */
export async function readManifestInTurns(
  file: Pick<DiskFile, 'readSync'>,
  clock: Clock,
): Promise<Manifest | undefined> {
  const steps = readManifestInSteps(file);
  for (const slice = new TimeSlice(clock, sliceMs); ; await slice.yieldIfOver()) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Yields after each edit. The file grows for as long as LevelDB is open. */
function* readManifestInSteps(
  file: Pick<DiskFile, 'readSync'>,
): Generator<void, Manifest | undefined> {
  const found = { logNumber: -1, lastSequence: -1, tables: new Map<number, ManifestTable>() };
  let isBroken = false;
  for (const item of readLevelLog(file)) {
    if (item.kind === 'broken') isBroken = true;
    else if (isBroken || !applyEdit(item.bytes, found)) return undefined;
    yield;
  }
  return found.logNumber < 0 || found.lastSequence < 0 ? undefined : found;
}

/** Returns false if the edit is malformed. */
export function applyEdit(
  edit: Buffer,
  to: {
    logNumber: number;
    lastSequence: number;
    readonly tables: {
      set(number: number, table: ManifestTable): void;
      delete(number: number): void;
    };
  },
): boolean {
  const varints = new Varints(edit);
  const number = (): number => varints.take();
  /** Returns where the text begins. */
  const skipText = (): number => {
    const length = number();
    return (varints.at += length) - length;
  };
  const key = (): string => edit.toString('utf8', skipText(), varints.at - TAG_BYTES);
  const skipLevel = number;
  while (varints.at < edit.length) {
    switch (number()) {
      case tags.comparator:
        skipText();
        break;
      case tags.logNumber:
        to.logNumber = number();
        break;
      case tags.nextFileNumber:
      case tags.previousLogNumber:
        number();
        break;
      case tags.lastSequence:
        to.lastSequence = number();
        break;
      case tags.compactPointer:
        skipLevel();
        skipText();
        break;
      // Deletions come first in an edit, so a table that moves to another level stays.
      case tags.deletedFile:
        skipLevel();
        to.tables.delete(number());
        break;
      case tags.newFile: {
        const level = number();
        to.tables.set(number(), { level, sizeBytes: number(), bounds: [key(), key()] });
        break;
      }
      default:
        return false;
    }
  }
  return varints.at === edit.length;
}
