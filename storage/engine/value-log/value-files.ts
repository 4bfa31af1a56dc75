/**
 * The files of the value log, `<number>.values` among LevelDB's own, which hold values back to back. LevelDB alone says
 * how much of each file counts. A crash can leave more bytes or files, which the next start overwrites or removes.
 */
import type { Disk, DiskFile } from '../../disk/disk.ts';
import { measureFiles } from '../../disk/file-sizes.ts';
import { damage } from '../../errors.ts';
import type { Engine } from '../engine.ts';
import { chunksOf } from './value-batch.ts';
import type { ValueBatch } from './value-batch.ts';
import { readFileLengths, readValues } from './value-index.ts';
import type { ValuePlace } from './value-index.ts';
import { readPastBadSectors } from '../../disk/unreadable.ts';

export type ValueFilesOptions = {
  /** LevelDB's directory. */
  readonly path: string;
  /** Ignores LevelDB's records of the files, and reads missing values as empty. */
  readonly toleratesDamage?: boolean;
  /** This many of the newest files stay open. Any other is opened for each read, which costs a few microseconds. */
  readonly openValueFilesMax?: number | undefined;
};

const openFilesDefault = 32;
/** Bytes per sync. The WAL's writes, and so all clients, wait for the disk meanwhile. */
const syncBytes = 1024 * 1024;
const suffix = '.values';
const salvageGap = 1000;

export function isValueFile(name: string): boolean {
  return /^\d+\.values$/.test(name);
}

export class ValueFiles {
  readonly #options: ValueFilesOptions;
  readonly #disk: Disk;
  /** Includes obsolete files that a snapshot may still read. */
  readonly #present = new Set<number>();
  readonly #open = new Map<number, DiskFile>();
  /** The files that LevelDB knows. */
  #lengths = new Map<number, number>();
  #sizeBytes = 0;
  /** The file that takes the next batch. It never decreases, so no snapshot sees a number reused. */
  #active = 1;
  /** A descriptor of its own, because Deno may seek to read or write at a position. */
  #writer: { readonly number: number; readonly file: DiskFile } | undefined;
  #scratch: Buffer | undefined;

  constructor(options: ValueFilesOptions, disk: Disk) {
    this.#options = options;
    this.#disk = disk;
  }

  get lengths(): ReadonlyMap<number, number> {
    return this.#lengths;
  }

  /** The sum of `lengths`. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Lists the known files with a higher number, in time that does not depend on the others. */
  listAfter(file: number): readonly number[] {
    const numbers: number[] = [];
    for (let number = file + 1; number <= this.#active; number += 1)
      if (this.#lengths.has(number)) numbers.push(number);
    return numbers;
  }

  get #openMax(): number {
    if (this.#disk.readSync === undefined) return Infinity;
    return this.#options.openValueFilesMax ?? openFilesDefault;
  }

  get isEmpty(): boolean {
    return this.#present.size === 0;
  }

  /** Where the next batch goes. */
  get end(): Omit<ValuePlace, 'length'> {
    return { file: this.#active, position: this.#lengths.get(this.#active) ?? 0 };
  }

  /**
   * Checks the files that `engine` knows, and removes the others. No earlier snapshot may be open. Throws `CorruptionError` if
   * one is missing or short.
   */
  async load(engine: Engine): Promise<void> {
    const names = (await this.#disk.list(this.#options.path)).filter(isValueFile);
    const found = names.map((name) => Number.parseInt(name, 10)).toSorted((a, b) => a - b);
    const measured = await measureFiles(
      this.#disk,
      found.map((number) => this.#pathOf(number)),
    );
    const sizes = new Map(found.map((number, at) => [number, measured[at]]));
    for (const number of found) this.#present.add(number);
    for (const number of found.slice(-this.#openMax))
      if (!this.#open.has(number)) await this.#openReader(number, { create: false });
    if (this.#options.toleratesDamage === true) {
      // Pointers may lead to files that are gone, so leave a gap.
      this.#active = (found.at(-1) ?? 0) + salvageGap;
      return;
    }
    this.#lengths = new Map(await readFileLengths(engine));
    this.#sizeBytes = 0;
    for (const [number, length] of this.#lengths) {
      this.#sizeBytes += length;
      const size = sizes.get(number) ?? 0;
      if (size < length)
        throw damage(`${this.#pathOf(number)} has ${size} bytes instead of ${length}`);
      this.#active = Math.max(this.#active, number);
    }
    for (const number of found) {
      if (this.#lengths.has(number)) continue;
      // Damage may have hidden the record of a file that is still in use.
      await readValues(engine, number, 0);
      await this.remove(number);
    }
  }

  /**
   * Blocks. Returns a latin1 string. `place` is undefined for a damaged pointer. A value on a bad sector fails its
   * checksum, so it is repaired like any damaged record.
   */
  read(place: ValuePlace | undefined): string {
    if (place === undefined) return this.#textOf(undefined, place);
    const readSync = (position: number, length: number): Uint8Array =>
      this.#readBytes({ file: place.file, position, length }) ?? new Uint8Array();
    return this.#textOf(readPastBadSectors({ readSync }, place.position, place.length), place);
  }

  /** Like `read`, off the main thread. Returns undefined on any failure: the caller then reads directly, to learn why. */
  async tryFetch(place: ValuePlace | undefined): Promise<string | undefined> {
    if (place === undefined) return undefined;
    const { file, position, length } = place;
    const bytes = await this.#disk
      .fetch?.(this.#pathOf(file), position, length)
      .catch(() => undefined);
    return bytes?.length === length ? this.#textOf(bytes, place) : undefined;
  }

  /** Like `read`, but throws at a bad sector: the sector may recover, and a copy of wrong bytes would not. */
  readToMove(place: ValuePlace): string {
    return this.#textOf(this.#readBytes(place), place);
  }

  #textOf(bytes: Uint8Array | undefined, place: ValuePlace | undefined): string {
    if (bytes !== undefined && bytes.length === place?.length)
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    if (this.#options.toleratesDamage === true) return '';
    if (place === undefined) throw damage('a pointer into the value log does not match its check');
    throw damage(`${this.#pathOf(place.file)} lacks a value at byte ${place.position}`);
  }

  /** Makes the values durable. They count once `onCommitted` is called. Calls must not overlap. */
  async append(batch: ValueBatch): Promise<void> {
    for (const run of batch.runs) {
      const file = await this.#openWriter(run.file);
      this.#scratch ??= Buffer.allocUnsafeSlow(syncBytes);
      let position = run.start;
      for (const chunk of chunksOf(run, this.#scratch)) {
        await file.write(chunk, position);
        await file.sync();
        position += chunk.length;
      }
    }
  }

  onCommitted(batch: ValueBatch): void {
    for (const { file, end } of batch.runs) {
      this.#sizeBytes += end - (this.#lengths.get(file) ?? 0);
      this.#lengths.set(file, end);
      this.#active = file;
    }
  }

  /** The highest file to which a pointer may lead, even one of the batch that is being written. */
  get newest(): number {
    return Math.max(this.#active, this.#writer?.number ?? 0);
  }

  /** Sends later batches to another file. */
  seal(number: number): void {
    this.#active = Math.max(this.#active, number + 1);
  }

  /** LevelDB no longer knows the file. It stays readable until `remove`. */
  forget(number: number): void {
    this.#sizeBytes -= this.#lengths.get(number) ?? 0;
    this.#lengths.delete(number);
  }

  /** Idempotent. */
  async remove(number: number): Promise<void> {
    // The deletion of its records may be in a new log of LevelDB, which a crash could still lose (D-5).
    await this.#disk.syncDirectory(this.#options.path);
    const file = this.#open.get(number);
    this.#open.delete(number);
    this.#present.delete(number);
    await file?.close();
    if (this.#writer?.number === number) await this.#closeWriter();
    await this.#disk.remove(this.#pathOf(number));
  }

  /** Idempotent. */
  async close(): Promise<void> {
    await this.#closeWriter();
    for (const file of this.#open.values()) await file.close();
  }

  #readBytes({ file, position, length }: ValuePlace): Uint8Array | undefined {
    return (
      this.#open.get(file)?.readSync(position, length) ??
      this.#disk.readSync?.(this.#pathOf(file), position, length)
    );
  }

  async #openReader(number: number, options: { readonly create: boolean }): Promise<DiskFile> {
    for (const [oldest, file] of this.#open) {
      if (this.#open.size < this.#openMax) break;
      this.#open.delete(oldest);
      await file.close();
    }
    const file = await this.#disk.open(this.#pathOf(number), options);
    this.#open.set(number, file);
    this.#present.add(number);
    return file;
  }

  async #openWriter(number: number): Promise<DiskFile> {
    if (this.#writer?.number === number) return this.#writer.file;
    await this.#closeWriter();
    const path = this.#pathOf(number);
    if (!this.#present.has(number)) await this.#openReader(number, { create: true });
    // A crash loses a synced file whose directory entry is not durable (D-5).
    await this.#disk.syncDirectory(this.#options.path);
    this.#writer = { number, file: await this.#disk.open(path, { create: false }) };
    return this.#writer.file;
  }

  async #closeWriter(): Promise<void> {
    const file = this.#writer?.file;
    this.#writer = undefined;
    await file?.close();
  }

  #pathOf(number: number): string {
    return `${this.#options.path}/${String(number).padStart(6, '0')}${suffix}`;
  }
}
