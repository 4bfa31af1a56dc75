/**
 * The tables of an open LevelDB, by level and key. The set follows the end of the MANIFEST, so that its upkeep costs as
 * much as LevelDB has changed. LevelDB's own listing is one string of all tables.
 *
 * An edit shows here a moment before LevelDB's readers see it. Its new tables are complete by then.
 */
import { lowerBound } from '../../base/lower-bound.ts';
import type { DiskFile } from '../disk/disk.ts';
import { NodeDisk, sizeOfSync } from '../disk/node-disk.ts';
import { CorruptionError, IoError } from '../errors.ts';
import { fileName } from './level-directory.ts';
import { readLevelLog } from './leveldb/level-log.ts';
import { applyEdit } from './leveldb/level-manifest.ts';
import type { ManifestTable } from './leveldb/level-manifest.ts';
import { openIfThere } from './leveldb/table-reader.ts';

export const levelCount = 7;
const flushedMax = 16;
const disk = new NodeDisk();

/** Both ends are inclusive. */
export type KeyRange = { readonly first: string; readonly last: string };

export type Table = KeyRange & {
  readonly number: number;
  readonly level: number;
  readonly sizeBytes: number;
};

/** Both arrays are in the order of the last keys. */
type Level = { readonly tables: Table[]; readonly lasts: string[] };

export class TableSet {
  readonly directory: string;
  readonly #manifest: Pick<DiskFile, 'readSync'>;
  readonly #byNumber = new Map<number, Table>();
  readonly #levels: Level[] = [];
  /** The sizes of the replaced tables whose files may still exist. */
  readonly #replaced = new Map<number, number>();
  #flushed: number[] = [];
  #sizeBytes = 0;
  #pinnedBytes = 0;
  #newestNumber = 0;
  #logNumber = 0;
  #position = 0;

  constructor(directory: string, manifest: Pick<DiskFile, 'readSync'>) {
    this.directory = directory;
    this.#manifest = manifest;
  }

  /** LevelDB must be open: each open begins a new MANIFEST. */
  static async open(directory: string): Promise<TableSet> {
    const name = new TextDecoder().decode(await disk.read(`${directory}/CURRENT`)).trim();
    const readSync = (position: number, length: number): Uint8Array =>
      disk.readSync(`${directory}/${name}`, position, length) ?? new Uint8Array();
    return new TableSet(directory, { readSync }).update();
  }

  get byNumber(): ReadonlyMap<number, Table> {
    return this.#byNumber;
  }

  get newestNumber(): number {
    return this.#newestNumber;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The size of levels 0 and 1, where several write buffers pile up until a compaction merges them with older data. */
  get youngBytes(): number {
    const tables = this.#levels.slice(0, 2).flatMap((level) => level.tables);
    return tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  /** The size of the log whose writes are the next to become a table. */
  get logBytes(): number {
    try {
      return sizeOfSync(`${this.directory}/${fileName(this.#logNumber, 'log')}`);
    } catch {
      // A flush has just removed the log. LevelDB reports any other error itself.
      return 0;
    }
  }

  /** Includes the MANIFEST, and the replaced tables as of the last `hasObsoleteFiles`. */
  get diskBytes(): number {
    return this.#sizeBytes + this.#pinnedBytes + this.#position;
  }

  pathOf({ number }: Pick<Table, 'number'>): string {
    return `${this.directory}/${fileName(number, 'ldb')}`;
  }

  /** Reads the edits that LevelDB has just written. The next call retries an unfinished or unreadable edit. */
  update(): this {
    try {
      for (const item of readLevelLog(this.#manifest, this.#position)) {
        if (item.kind === 'broken') continue;
        this.#apply(item.bytes);
        this.#position = item.end;
      }
    } catch (error) {
      if (!(error instanceof IoError || error instanceof CorruptionError)) throw error;
    }
    return this;
  }

  /** Returns the tables of one level that overlap `range`, and `margin` more on each side. */
  inLevel(level: number, { first, last }: KeyRange, margin = 0): readonly Table[] {
    const { tables, lasts } = this.#level(level);
    // Only the few tables of level 0 overlap each other.
    if (level === 0) return tables.filter((each) => each.first <= last && first <= each.last);
    let end = lowerBound(lasts, last);
    while (end < tables.length && (tables[end]?.first ?? '') <= last) end += 1;
    return tables.slice(Math.max(0, lowerBound(lasts, first) - margin), end + margin);
  }

  overlapping(range: KeyRange, levelMin = 0): readonly Table[] {
    return this.#levels.flatMap((_, level) => (level < levelMin ? [] : this.inLevel(level, range)));
  }

  /** Returns the numbers of the last tables that were written from LevelDB's memtable, each once. */
  takeFlushed(): readonly number[] {
    return this.#flushed.splice(0);
  }

  /** Returns true if the file of a replaced table still exists. Looks at each file until it is gone, and no longer. */
  async hasObsoleteFiles(): Promise<boolean> {
    // Files that a view pins go to the back, so that each call gets further.
    const foundMax = 16;
    const found = new Set<number>();
    for (const [number, sizeBytes] of this.#replaced) {
      if (found.has(number) || found.size === foundMax) break;
      const file = await openIfThere(disk, this.pathOf({ number }));
      await file?.close();
      this.#replaced.delete(number);
      if (file === undefined) continue;
      this.#replaced.set(number, sizeBytes);
      found.add(number);
    }
    this.#pinnedBytes = 0;
    for (const sizeBytes of this.#replaced.values()) this.#pinnedBytes += sizeBytes;
    return found.size > 0;
  }

  #apply(edit: Buffer): void {
    let isFlush = this.#position > 0;
    const tables = {
      delete: (number: number): void => {
        isFlush = false;
        this.#remove(number);
      },
      set: (number: number, { level, sizeBytes, bounds: [first, last] }: ManifestTable): void => {
        this.#add({ number, level, sizeBytes, first, last });
        if (isFlush) this.#flushed = [...this.#flushed, number].slice(-flushedMax);
      },
    };
    const found = { logNumber: this.#logNumber, lastSequence: 0, tables };
    applyEdit(edit, found);
    this.#logNumber = found.logNumber;
  }

  #add(table: Table): void {
    const { tables, lasts } = this.#level(table.level);
    const at = lowerBound(lasts, `${table.last}\0`);
    tables.splice(at, 0, table);
    lasts.splice(at, 0, table.last);
    this.#byNumber.set(table.number, table);
    this.#newestNumber = Math.max(this.#newestNumber, table.number);
    // A table that moves to another level keeps its file.
    this.#replaced.delete(table.number);
    this.#sizeBytes += table.sizeBytes;
  }

  #remove(number: number): void {
    const table = this.#byNumber.get(number);
    if (table === undefined) return;
    const { tables, lasts } = this.#level(table.level);
    const at = tables.indexOf(table, lowerBound(lasts, table.last));
    tables.splice(at, 1);
    lasts.splice(at, 1);
    this.#byNumber.delete(number);
    this.#replaced.set(number, table.sizeBytes);
    this.#sizeBytes -= table.sizeBytes;
  }

  #level(level: number): Level {
    return (this.#levels[level] ??= { tables: [], lasts: [] });
  }
}
