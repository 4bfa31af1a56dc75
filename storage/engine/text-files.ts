/**
 * Append-only files beside an engine, for strings ("texts") that are written and deleted in FIFO order. Each byte is
 * written once, whereas the engine would log it and then compact it repeatedly. Files are removed whole.
 *
 * The engine alone records which texts exist and where. A crash can leave unreferenced bytes or files, which the next
 * start overwrites or removes.
 */
import { crc32 } from 'node:zlib';
import { invariant } from '../../base/invariant.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { CorruptionError } from '../errors.ts';

/** The location and checksum of a text. */
export type TextPlace = {
  /** File numbers increase. */
  readonly file: number;
  readonly position: number;
  /** The length in latin1, so also in bytes. */
  readonly characters: number;
  readonly crc: number;
};

type TextFilesOptions = {
  readonly directory: string;
  /** A new file begins once the current one reaches this size. */
  readonly fileBytesMax: number;
  /** While there are few files, a new file begins earlier. */
  readonly scalesFiles?: boolean | undefined;
};

/** With `scalesFiles`, each existing file lets the current file grow by this much. */
const fileBytesStep = 256 * 1024;
/** Bytes per sync. Kept small because WAL writes, and so all client writes, wait for the disk meanwhile. */
const syncBytes = 192 * 1024;
/** Each sync takes turns of a busy event loop, so small ones cannot keep up with large values. */
const hurriedSyncBytes = 1024 * 1024;

export class TextFiles {
  readonly #options: TextFilesOptions;
  readonly #disk: Disk;
  readonly #files: Map<number, DiskFile>;
  #scratch = Buffer.alloc(0);
  /** Where the next text goes. */
  #end: { readonly file: number; readonly position: number };

  private constructor(
    options: TextFilesOptions,
    disk: Disk,
    found: {
      readonly files: Map<number, DiskFile>;
      readonly end: { readonly file: number; readonly position: number };
    },
  ) {
    this.#options = options;
    this.#disk = disk;
    this.#files = found.files;
    this.#end = found.end;
  }

  /**
   * `places` lists, in order, every text that the engine references. Removes unreferenced files. Throws
   * `CorruptionError` if a referenced file is missing.
   */
  static async open(
    options: TextFilesOptions,
    disk: Disk,
    places: readonly TextPlace[],
  ): Promise<TextFiles> {
    const { directory } = options;
    const files = new Map<number, DiskFile>();
    const referenced = new Set(places.map(({ file }) => file));
    const found = new Set((await disk.list(directory)).map(Number));
    for (const number of found) {
      if (!referenced.has(number)) await disk.remove(`${directory}/${number}`);
    }
    const missing = [...referenced].find((number) => !found.has(number));
    if (missing !== undefined) throw new CorruptionError(`${directory}/${missing} is missing`);
    for (const number of referenced) {
      files.set(number, await disk.open(`${directory}/${number}`, { create: false }));
    }
    const last = places.at(-1);
    const end =
      last === undefined
        ? { file: 0, position: Infinity }
        : { file: last.file, position: last.position + last.characters };
    return new TextFiles(options, disk, { files, end });
  }

  /**
   * Appends texts durably. With `before`, which must be the last text written, `bytes` extends that text. Calls must
   * not overlap, and none may follow a rejection. `isHurried` returns true while throughput matters more than
   * the latency of other writes.
   */
  async append(
    texts: readonly { readonly bytes: Uint8Array; readonly before: TextPlace | undefined }[],
    isHurried = (): boolean => false,
  ): Promise<readonly TextPlace[]> {
    const places: TextPlace[] = [];
    let unwrittenBytes = 0;
    const flush = async (): Promise<void> => {
      if (unwrittenBytes === 0) return;
      const open = this.#fileAt(this.#end.file);
      await open.write(
        this.#scratch.subarray(0, unwrittenBytes),
        this.#end.position - unwrittenBytes,
      );
      await open.sync();
      unwrittenBytes = 0;
    };
    for (const { bytes, before } of texts) {
      if (before === undefined && this.#end.position >= this.#fileBytesMax) {
        await flush();
        await this.#beginFile(this.#end.file + 1);
      }
      const { file, position } = this.#end;
      invariant(
        before === undefined ||
          (before.file === file && before.position + before.characters === position),
        'a text can be extended only if it is the last one',
      );
      if (unwrittenBytes + bytes.length > this.#scratch.length) {
        const needed = 2 * (unwrittenBytes + bytes.length);
        this.#scratch = Buffer.concat([this.#scratch], needed);
      }
      this.#scratch.set(bytes, unwrittenBytes);
      this.#end = { file, position: position + bytes.length };
      places.push({
        file,
        position: before?.position ?? position,
        characters: (before?.characters ?? 0) + bytes.length,
        crc: crc32(bytes, before?.crc),
      });
      unwrittenBytes += bytes.length;
      if (unwrittenBytes >= (isHurried() ? hurriedSyncBytes : syncBytes)) await flush();
    }
    await flush();
    return places;
  }

  /** Blocks. Throws `CorruptionError` if the text is damaged. */
  read({ file, position, characters, crc }: TextPlace): string {
    const open = this.#fileAt(file);
    const bytes = open.readSync(position, characters);
    if (bytes.length !== characters || crc32(bytes) !== crc) {
      throw new CorruptionError(
        `${open.path} is damaged: a text is incomplete or fails its checksum`,
      );
    }
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
  }

  /** Like `read`, off the main thread. Returns undefined on any failure, and if the file has been removed. */
  async tryFetch({ file, position, characters, crc }: TextPlace): Promise<string | undefined> {
    const path = `${this.#options.directory}/${file}`;
    const bytes = await this.#disk.fetch?.(path, position, characters).catch(() => undefined);
    if (bytes?.length !== characters || crc32(bytes) !== crc) return undefined;
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
  }

  /** Removes the files numbered below `number`. The engine must no longer reference them. */
  async removeBefore(number: number): Promise<void> {
    if (number > this.#end.file) this.#end = { file: this.#end.file, position: Infinity };
    for (const [each, file] of this.#files) {
      if (each >= number) continue;
      this.#files.delete(each);
      await file.close();
      await this.#disk.remove(file.path);
    }
  }

  /** Idempotent. */
  async close(): Promise<void> {
    for (const file of this.#files.values()) await file.close();
  }

  get #fileBytesMax(): number {
    const { fileBytesMax, scalesFiles = false } = this.#options;
    return scalesFiles ? Math.min(fileBytesMax, this.#files.size * fileBytesStep) : fileBytesMax;
  }

  async #beginFile(number: number): Promise<void> {
    const { directory } = this.#options;
    await this.#disk.makeDirectory(directory);
    const file = await this.#disk.open(`${directory}/${number}`, { create: true });
    this.#files.set(number, file);
    // A crash loses a synced file whose directory entry is not durable (D-5).
    await this.#disk.syncDirectory(directory);
    this.#end = { file: number, position: 0 };
  }

  #fileAt(number: number): DiskFile {
    const file = this.#files.get(number);
    invariant(file !== undefined, () => `text file ${number} is not open`);
    return file;
  }
}
