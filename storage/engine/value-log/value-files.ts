/**
 * The files of the value log, `<number>.values` among LevelDB's own, which hold values back to back. LevelDB alone says
 * how much of each file counts. A crash can leave more bytes or files, which the next start overwrites or removes.
 */
import type { Disk, DiskFile } from '../../disk/disk.ts';
import { CorruptionError } from '../../errors.ts';
import type { Engine } from '../engine.ts';
import type { ValueBatch } from './value-batch.ts';
import { readFileLengths, readValues } from './value-index.ts';
import type { ValuePlace } from './value-index.ts';

export type ValueFilesOptions = {
  /** LevelDB's directory. */
  readonly path: string;
  /** A file takes no further batch once it has this size. */
  readonly fileBytesMax?: number;
  /** Ignores LevelDB's records of the files, and reads missing values as empty. */
  readonly isSalvaged?: boolean;
};

/** Every file stays open, because a lookup cannot wait for that. */
const fileBytesMaxDefault = 64 * 1024 * 1024;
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
  readonly #open = new Map<number, DiskFile>();
  /** The files that LevelDB knows. */
  #lengths = new Map<number, number>();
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

  get isEmpty(): boolean {
    return this.#open.size === 0;
  }

  /** Where the next batch goes. */
  get end(): Omit<ValuePlace, 'length'> {
    return { file: this.#active, position: this.#lengths.get(this.#active) ?? 0 };
  }

  /**
   * Opens the files that `engine` knows, and removes the others. No earlier snapshot may be open. Throws `CorruptionError` if
   * one is missing or short.
   */
  async load(engine: Engine): Promise<void> {
    const names = (await this.#disk.list(this.#options.path)).filter(isValueFile);
    const found = names.map((name) => Number.parseInt(name, 10));
    for (const number of found) {
      if (this.#open.has(number)) continue;
      this.#open.set(number, await this.#disk.open(this.#pathOf(number), { create: false }));
    }
    if (this.#options.isSalvaged === true) {
      // Pointers may lead to files that are gone, so leave a gap.
      this.#active = (found.at(-1) ?? 0) + salvageGap;
      return;
    }
    this.#lengths = new Map(await readFileLengths(engine));
    for (const [number, length] of this.#lengths) {
      const size = (await this.#open.get(number)?.size()) ?? 0;
      if (size < length)
        throw damage(`${this.#pathOf(number)} has ${size} bytes instead of ${length}`);
      this.#active = Math.max(this.#active, number);
      if (length >= this.#fileBytesMax) this.seal(number);
    }
    for (const number of found) {
      if (this.#lengths.has(number)) continue;
      // Damage may have hidden the record of a file that is still in use.
      await readValues(engine, number, 0);
      await this.remove(number);
    }
  }

  /** Blocks. Returns a latin1 string. `place` is undefined for a damaged pointer. */
  read(place: ValuePlace | undefined): string {
    const bytes = place && this.#open.get(place.file)?.readSync(place.position, place.length);
    if (bytes !== undefined && bytes.length === place?.length)
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    if (this.#options.isSalvaged === true) return '';
    if (place === undefined) throw damage('a pointer into the value log does not match its check');
    throw damage(`${this.#pathOf(place.file)} lacks a value at byte ${place.position}`);
  }

  /** Makes the values durable. They count once `onCommitted` is called. Calls must not overlap. */
  async append(batch: ValueBatch): Promise<void> {
    if (batch.isEmpty) return;
    const file = await this.#openWriter(batch.file);
    this.#scratch ??= Buffer.allocUnsafeSlow(syncBytes);
    let position = batch.start;
    for (const chunk of batch.chunks(this.#scratch)) {
      await file.write(chunk, position);
      await file.sync();
      position += chunk.length;
    }
  }

  onCommitted(batch: ValueBatch): void {
    if (batch.isEmpty) return;
    this.#lengths.set(batch.file, batch.end);
    if (batch.end >= this.#fileBytesMax) this.seal(batch.file);
  }

  /** Sends later batches to another file. */
  seal(number: number): void {
    this.#active = Math.max(this.#active, number + 1);
  }

  /** LevelDB no longer knows the file. It stays readable until `remove`. */
  forget(number: number): void {
    this.#lengths.delete(number);
  }

  /** Idempotent. */
  async remove(number: number): Promise<void> {
    // The deletion of its records may be in a new log of LevelDB, which a crash could still lose (D-5).
    await this.#disk.syncDirectory(this.#options.path);
    const file = this.#open.get(number);
    this.#open.delete(number);
    await file?.close();
    if (this.#writer?.number === number) await this.#closeWriter();
    await this.#disk.remove(this.#pathOf(number));
  }

  /** Idempotent. */
  async close(): Promise<void> {
    await this.#closeWriter();
    for (const file of this.#open.values()) await file.close();
  }

  async #openWriter(number: number): Promise<DiskFile> {
    if (this.#writer?.number === number) return this.#writer.file;
    await this.#closeWriter();
    const path = this.#pathOf(number);
    if (!this.#open.has(number))
      this.#open.set(number, await this.#disk.open(path, { create: true }));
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

  get #fileBytesMax(): number {
    return this.#options.fileBytesMax ?? fileBytesMaxDefault;
  }

  #pathOf(number: number): string {
    return `${this.#options.path}/${String(number).padStart(6, '0')}${suffix}`;
  }
}

function damage(what: string): CorruptionError {
  return new CorruptionError(`the state is damaged: ${what}`);
}
