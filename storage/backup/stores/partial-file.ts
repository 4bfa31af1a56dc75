/**
 * An upload into a directory: one file that grows under a temporary name. A mounted bucket writes a file only once, from
 * start to end, and stores the file when it is closed. So an attempt has one descriptor, and begins a new file if the
 * old file cannot be continued.
 */
import { constants } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { BackupError } from '../errors.ts';
import { explain, inheritOwner, makeDirectory, syncDirectory, systemCodeOf } from './files.ts';
import type { OpenFile } from './files.ts';
import type { CallOptions, Upload } from './store.ts';

/** An upload reports progress after this much. */
const writeBytes = 1024 * 1024;
/** How file systems refuse to change a file. Any other error may pass, and must not cost the stored pieces. */
const refusals = new Set<unknown>(['EPERM', 'EACCES', 'ESPIPE', 'EINVAL', 'ENOTSUP', 'ENOSYS']);

type Place = {
  readonly path: string;
  readonly destination: string;
  /** The file belongs to the owner of its folder. */
  readonly isShared: boolean;
  readonly openFile: OpenFile;
};
type Options = CallOptions & { readonly pieceBytes: number };

export class PartialFile implements Upload {
  readonly pieceBytes: number;
  readonly storedBytes: number;
  readonly #place: Place;
  readonly #options: Options;
  #file: FileHandle | undefined;

  /** `size` is the file's. Changes nothing, because another command may still be writing the file. */
  static async open(place: Place, size: number, options: Options): Promise<PartialFile> {
    // The last piece may not have been synced.
    const synced = Math.max(0, Math.ceil(size / options.pieceBytes) - 1) * options.pieceBytes;
    const continues = synced > 0 && (await canRewrite(place, synced - 1));
    return new PartialFile(place, continues ? synced : 0, options);
  }

  private constructor(place: Place, storedBytes: number, options: Options) {
    this.pieceBytes = options.pieceBytes;
    this.storedBytes = storedBytes;
    this.#place = place;
    this.#options = options;
  }

  readonly write = async (piece: Buffer, offset: number): Promise<void> => {
    await this.#append(piece, offset).catch(this.#fail);
  };

  readonly finish = async (rest: Buffer, offset: number): Promise<void> => {
    await this.write(rest, offset);
    await this.#publish(offset + rest.length).catch(this.#fail);
  };

  readonly close = async (): Promise<void> => {
    await this.#closeFile().catch(() => undefined);
  };

  async #append(piece: Buffer, offset: number): Promise<void> {
    const { signal, onProgress } = this.#options;
    signal.throwIfAborted();
    if (offset === 0) await this.#create();
    else await this.#requireStored(offset);
    const file = (this.#file ??= await openExisting(this.#place));
    for (let at = 0; at < piece.length; onProgress?.()) {
      signal.throwIfAborted();
      const length = Math.min(writeBytes, piece.length - at);
      at += (await file.write(piece, at, length, offset + at)).bytesWritten;
    }
    await file.sync();
  }

  async #create(): Promise<void> {
    const { path, isShared, openFile } = this.#place;
    const folder = resolve(dirname(path));
    await this.close();
    await makeDirectory(folder);
    await rm(path, { force: true });
    this.#file = await openFile(path, 'wx', 0o600);
    if (isShared) await inheritOwner(this.#file, folder);
    await syncDirectory(folder);
  }

  async #publish(bytes: number): Promise<void> {
    const { path, destination } = this.#place;
    await this.#closeFile();
    await this.#requireStored(bytes);
    await rename(path, destination);
    await syncDirectory(dirname(path));
  }

  /** Goes by the name: the descriptor would not show that the file was deleted or replaced. */
  async #requireStored(bytes: number): Promise<void> {
    const { path } = this.#place;
    if ((await stat(path)).size < bytes)
      throw new BackupError('NOT_FOUND', `${path} was truncated during its upload`);
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  readonly #fail = (error: unknown): never => {
    throw explain(error, `cannot write ${this.#place.destination}`);
  };
}

async function openExisting(
  { path, openFile }: Place,
  access: number = constants.O_WRONLY,
): Promise<FileHandle> {
  return await openFile(path, access | constants.O_NOFOLLOW);
}

/** Writes the byte at `offset` over itself. */
async function canRewrite(place: Place, offset: number): Promise<boolean> {
  const byte = Buffer.alloc(1);
  try {
    await using reader = await openExisting(place, constants.O_RDONLY);
    if ((await reader.read(byte, 0, 1, offset)).bytesRead === 0) return false;
    const writer = await openExisting(place);
    try {
      await writer.write(byte, 0, 1, offset);
    } finally {
      await writer.close();
    }
    return true;
  } catch (error) {
    if (refusals.has(systemCodeOf(error))) return false;
    throw explain(error, `cannot write ${place.destination}`);
  }
}
