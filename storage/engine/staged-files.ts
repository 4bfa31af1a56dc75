/** A directory with the engine files of a snapshot, and with the notes from which their transfer resumes (S-5). */
import { isCount } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { checkLevelFiles } from './level-files.ts';
import type { ReadableFile } from './leveldb/table-reader.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

export const HEADER = 'HEADER';
const PROGRESS = 'PROGRESS';
export const SUSPECTS = 'SUSPECTS';
const TITLE = 'kvorum snapshot-progress 2';
const progressFields = ['next', 'checked', 'suspectsStart', 'suspectsEnd'] as const;

/** The next chunk, the number of verified files, and the part of SUSPECTS that is still to be looked up. */
export type StagedProgress = Readonly<Record<(typeof progressFields)[number], number>>;

export class StagedFiles {
  readonly #path: string;
  readonly #disk: Disk;
  readonly #clock: Clock;

  constructor(path: string, deps: { readonly disk: Disk; readonly clock: Clock }) {
    this.#path = path;
    this.#disk = deps.disk;
    this.#clock = deps.clock;
  }

  async findProgress(): Promise<StagedProgress | undefined> {
    const bytes = await readUnlessUnreadable(this.#disk, `${this.#path}/${PROGRESS}`);
    const text = bytes && decodeSealedText(bytes, TITLE, progressFields);
    const numbers = text?.kind === 'valid' ? text.values.map(Number) : [-1];
    const [next = 0, checked = 0, suspectsStart = 0, suspectsEnd = 0] = numbers;
    return numbers.every(isCount) ? { next, checked, suspectsStart, suspectsEnd } : undefined;
  }

  async findHeader(number: number): Promise<Uint8Array | undefined> {
    return await readUnlessUnreadable(this.#disk, `${this.#path}/${headerName(number)}`);
  }

  async create(): Promise<void> {
    await this.#disk.makeDirectory(this.#path);
  }

  async storeHeaders(count: number, encode: (number: number) => Uint8Array): Promise<void> {
    for (let number = 0; number < count; number += 1) {
      await this.write({ name: headerName(number), position: 0 }, encode(number));
      await this.sync(headerName(number));
    }
    await this.#disk.syncDirectory(this.#path);
  }

  /** The files that it covers must be synced. */
  async storeProgress(progress: StagedProgress): Promise<void> {
    await this.#disk.syncDirectory(this.#path);
    const bytes = encodeSealedText(
      TITLE,
      progressFields.map((name) => [name, String(progress[name])]),
    );
    await replaceFile(this.#disk, { directory: this.#path, name: PROGRESS }, bytes);
  }

  /** A write at position 0 begins the file anew. */
  async write(
    { name, position }: { readonly name: string; readonly position: number },
    bytes: Uint8Array,
  ): Promise<void> {
    if (position === 0) await this.#disk.remove(`${this.#path}/${name}`);
    await this.#use(name, position === 0, async (file) => await file.write(bytes, position));
  }

  async sync(name: string): Promise<void> {
    await this.#use(name, false, async (file) => await file.sync());
  }

  /** Holds no descriptor. A missing file reads as empty. */
  reader(name: string): ReadableFile {
    const path = `${this.#path}/${name}`;
    return {
      path,
      readSync: (...range) => this.#disk.readSync?.(path, ...range) ?? new Uint8Array(),
    };
  }

  /** Like `reader`, off the main thread. */
  async fetch(name: string, position: number, length: number): Promise<Uint8Array> {
    const bytes = await this.#disk.fetch?.(`${this.#path}/${name}`, position, length);
    return bytes ?? this.reader(name).readSync(position, length);
  }

  /**
   * Makes it an engine's directory. The engine changes the files, so PROGRESS must cover all of them. Throws
   * `CorruptionError` if the files do not match the MANIFEST.
   */
  async complete(manifest: string): Promise<void> {
    const [path, disk] = [this.#path, this.#disk];
    // Before a crash, the engine may have begun another MANIFEST.
    if ((await disk.read(`${path}/CURRENT`)) === undefined)
      await replaceFile(disk, { directory: path, name: 'CURRENT' }, Buffer.from(`${manifest}\n`));
    await checkLevelFiles({ path, tableBytesMax: 0 }, { disk, clock: this.#clock });
  }

  async removeNotes(headerCount: number): Promise<void> {
    const headers = Array.from({ length: headerCount }, (_, number) => headerName(number));
    for (const name of [...headers, PROGRESS, SUSPECTS])
      await this.#disk.remove(`${this.#path}/${name}`);
  }

  async remove(): Promise<void> {
    await this.#disk.remove(`${this.#path}/${PROGRESS}`);
    await this.#disk.removeDirectory(this.#path);
  }

  async #use(name: string, create: boolean, use: (file: DiskFile) => Promise<void>): Promise<void> {
    const file = await this.#disk.open(`${this.#path}/${name}`, { create });
    try {
      await use(file);
    } finally {
      await file.close();
    }
  }
}

function headerName(number: number): string {
  return number === 0 ? HEADER : `${HEADER}-${number}`;
}
