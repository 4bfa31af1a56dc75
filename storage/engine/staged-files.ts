/** A directory that receives another node's engine files. HEADER and PROGRESS are there until it is complete. */
import { isCount } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { checkLevelFiles } from './level-files.ts';
import type { ReadableFile } from './table-reader.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const HEADER = 'HEADER';
const PROGRESS = 'PROGRESS';
const TITLE = 'kvorum snapshot-progress 1';

export class StagedFiles {
  readonly #path: string;
  readonly #disk: Disk;
  readonly #clock: Clock;

  constructor(path: string, deps: { readonly disk: Disk; readonly clock: Clock }) {
    this.#path = path;
    this.#disk = deps.disk;
    this.#clock = deps.clock;
  }

  async findProgress(): Promise<{ header: Uint8Array; next: number } | undefined> {
    const header = await readUnlessUnreadable(this.#disk, `${this.#path}/${HEADER}`);
    const bytes = await readUnlessUnreadable(this.#disk, `${this.#path}/${PROGRESS}`);
    const text = bytes && decodeSealedText(bytes, TITLE, ['next']);
    const next = text?.kind === 'valid' ? Number(text.values[0]) : -1;
    return header !== undefined && isCount(next) ? { header, next } : undefined;
  }

  async begin(header: Uint8Array): Promise<void> {
    await this.#disk.makeDirectory(this.#path);
    await this.write({ name: HEADER, position: 0 }, header);
    await this.sync(HEADER);
  }

  /** The files that it covers must be synced. */
  async storeProgress(next: number): Promise<void> {
    await this.#disk.syncDirectory(this.#path);
    const bytes = encodeSealedText(TITLE, [['next', String(next)]]);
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

  /**
   * Makes it an engine's directory, which cannot be resumed because the engine changes it. Throws `CorruptionError` if the
   * files do not match the MANIFEST.
   */
  async complete(manifest: string): Promise<void> {
    const [path, disk] = [this.#path, this.#disk];
    for (const name of [PROGRESS, HEADER]) await disk.remove(`${path}/${name}`);
    await replaceFile(disk, { directory: path, name: 'CURRENT' }, Buffer.from(`${manifest}\n`));
    await checkLevelFiles({ path, tableBytesMax: 0 }, { disk, clock: this.#clock });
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
