/** A store in a local directory. An object is written under a temporary name, synced, and renamed. */
import { randomBytes } from 'node:crypto';
import { constants, createReadStream } from 'node:fs';
import { lchown, mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { briefReasonOf } from '../../../base/errors.ts';
import { isError } from '../../../base/realms.ts';
import { BackupError } from '../errors.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { piecesFolder } from './store.ts';
import type {
  CallOptions,
  ListOptions,
  ReadRange,
  Store,
  StoredObject,
  UploadName,
} from './store.ts';

/** Such a file is an unfinished upload, or was left by a killed process. */
const partialSuffix = '.partial';
const readBytes = 256 * 1024;
/** An upload reports progress after this much. */
const writeBytes = 1024 * 1024;
/** A repository's objects lie two folders deep. Deeper ones are somebody else's. */
const depthMax = 2;

export class DirectoryStore implements Store {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  locate(name: string): string {
    return join(this.#root, name);
  }

  async put(name: string, content: Bytes, signal?: AbortSignal): Promise<void> {
    const path = this.locate(name);
    const partial = `${path}.${randomBytes(4).toString('hex')}${partialSuffix}`;
    try {
      await makeDirectory(resolve(dirname(path)));
      const file = await open(partial, 'wx', 0o600);
      try {
        // A single file outside a repository stays the caller's.
        if (name.includes('/')) await inheritOwner(file, dirname(path));
        await writeFile(file, content, { signal });
        await file.sync();
      } finally {
        await file.close();
      }
      signal?.throwIfAborted();
      await rename(partial, path);
      await syncDirectory(dirname(path));
    } catch (error) {
      await rm(partial, { force: true }).catch(() => undefined);
      signal?.throwIfAborted();
      throw explain(error, `cannot write ${path}`);
    }
  }

  readonly partials: NonNullable<Store['partials']> = {
    open: async (upload, options) => {
      const { pieceBytes } = options;
      // The last piece may not have been synced.
      const count = Math.max(0, Math.ceil((await this.partials.measure(upload)) / pieceBytes) - 1);
      const write =
        (isLast: boolean) =>
        async (piece: Buffer, offset: number): Promise<void> =>
          await this.#writePiece(upload, { piece, offset, isLast }, options).catch(
            (error: unknown) => {
              throw explain(error, `cannot write ${this.locate(upload.name)}`);
            },
          );
      return {
        pieceBytes,
        storedBytes: count * pieceBytes,
        write: write(false),
        finish: write(true),
      };
    },
    measure: async (upload) => {
      const path = this.locate(partialOf(upload));
      try {
        return (await stat(path).catch(ignoreMissing))?.size ?? 0;
      } catch (error) {
        throw explain(error, `cannot read ${path}`);
      }
    },
    remove: async (upload) => await this.delete(partialOf(upload)),
  };

  async #writePiece(
    upload: UploadName,
    {
      piece,
      offset,
      isLast,
    }: { readonly piece: Buffer; readonly offset: number; readonly isLast: boolean },
    { signal, onProgress }: CallOptions,
  ): Promise<void> {
    const partial = this.locate(partialOf(upload));
    const folder = resolve(dirname(partial));
    const isFirst = offset === 0;
    if (isFirst) await makeDirectory(folder);
    const { O_WRONLY, O_NOFOLLOW, O_CREAT } = constants;
    const file = await open(partial, O_WRONLY | O_NOFOLLOW | (isFirst ? O_CREAT : 0), 0o600);
    try {
      if (isFirst && upload.name.includes('/')) await inheritOwner(file, folder);
      if ((await file.stat()).size < offset)
        throw new BackupError('NOT_FOUND', `${partial} was truncated during its upload`);
      for (let at = 0; at < piece.length; onProgress?.()) {
        signal.throwIfAborted();
        const length = Math.min(writeBytes, piece.length - at);
        at += (await file.write(piece, at, length, offset + at)).bytesWritten;
      }
      await file.sync();
    } finally {
      await file.close();
    }
    if (isLast) await rename(partial, this.locate(upload.name));
    if (isFirst || isLast) await syncDirectory(folder);
  }

  async *get(name: string, signal?: AbortSignal, { offset = 0, onSize }: ReadRange = {}): Bytes {
    const path = this.locate(name);
    try {
      onSize?.((await stat(path)).size);
      // A pipe has no positions.
      yield* createReadStream(path, {
        highWaterMark: readBytes,
        signal,
        ...(offset > 0 && { start: offset }),
      });
    } catch (error) {
      signal?.throwIfAborted();
      throw explain(error, `cannot read ${path}`);
    }
  }

  async *list(folder: string, options: ListOptions = {}): AsyncGenerator<StoredObject> {
    const { startAfter = '', signal } = options;
    const path = this.locate(folder);
    try {
      const children = (await readdir(path).catch(ignoreMissing)) ?? [];
      for (const child of children.toSorted()) {
        signal?.throwIfAborted();
        if (child.endsWith(partialSuffix) || child === 'lost+found') continue;
        const name = folder + child;
        if (name <= startAfter && !startAfter.startsWith(`${name}/`)) continue;
        // Retention may delete an object during the listing.
        const found = await stat(this.locate(name)).catch(ignoreMissing);
        if (found?.isFile() === true) yield { name, bytes: found.size };
        else if (found?.isDirectory() === true && mayHoldObjects(name))
          yield* this.list(`${name}/`, options);
      }
    } catch (error) {
      throw explain(error, `cannot list ${path}`);
    }
  }

  async delete(name: string): Promise<void> {
    const path = this.locate(name);
    await rm(path, { force: true }).catch((error: unknown) => {
      throw explain(error, `cannot delete ${path}`);
    });
  }

  close(): void {
    // Nothing stays open between calls.
  }
}

function partialOf({ name, id }: UploadName): string {
  return `${name}.${id}${partialSuffix}`;
}

/** A copy of a bucket has pieces. */
function mayHoldObjects(folder: string): boolean {
  const parts = folder.split('/');
  return parts.length <= depthMax || parts.slice(-2).includes(piecesFolder);
}

/** Creates the directory and its parents durably. `path` is absolute. */
async function makeDirectory(path: string): Promise<void> {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = path; made.length >= first.length; made = dirname(made)) {
    await inheritOwner({ chown: async (uid, gid) => await lchown(made, uid, gid) }, dirname(first));
    await syncDirectory(dirname(made));
  }
}

async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open a directory.
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

function systemCodeOf(error: unknown): unknown {
  return isError(error) && 'syscall' in error && 'code' in error ? error.code : undefined;
}

export function ignoreMissing(error: unknown): undefined {
  if (systemCodeOf(error) !== 'ENOENT') throw error;
  return undefined;
}

/** Converts an error of the file system. Returns any other as it is. */
export function explain(error: unknown, what: string): unknown {
  const code = systemCodeOf(error);
  if (code === undefined) return error;
  const isSync =
    isError(error) && 'syscall' in error && /^f(?:data)?sync$/.test(String(error.syscall));
  const cannotSync = isSync && (code === 'EINVAL' || code === 'ENOTSUP' || code === 'ENOSYS');
  const advice = cannotSync ? '; choose a file system that can sync files and directories' : '';
  const message = `${what}: ${briefReasonOf(error)}${advice}`;
  if (code === 'ENOENT') return new BackupError('NOT_FOUND', message, error);
  const isFull = code === 'ENOSPC' || code === 'EDQUOT';
  return new BackupError(isFull ? 'DISK_FULL' : 'IO', message, error);
}

/**
 * If the process runs as root, gives what it has just created to the owner of `directory`. Backups are private to their
 * owner, so the nodes would otherwise be locked out.
 */
async function inheritOwner(created: Pick<FileHandle, 'chown'>, directory: string): Promise<void> {
  if (process.geteuid?.() !== 0) return;
  const { uid, gid } = await stat(directory);
  // A network file system may refuse, and the backup is still good.
  if (uid !== 0) await created.chown(uid, gid).catch(() => undefined);
}
