/** A store in a local directory. An object is written under a temporary name, synced, and renamed. */
import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { lchown, mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { briefReasonOf } from '../../../base/errors.ts';
import { isError } from '../../../base/realms.ts';
import { BackupError } from '../errors.ts';
import type { Bytes } from '../format/byte-reader.ts';
import type { ListOptions, Store, StoredObject } from './store.ts';

/** Only a killed process leaves such a file behind. */
const partialSuffix = '.partial';
const readBytes = 256 * 1024;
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

  async *get(name: string, signal?: AbortSignal): Bytes {
    const path = this.locate(name);
    try {
      yield* createReadStream(path, { highWaterMark: readBytes, signal });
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
        else if (found?.isDirectory() === true && name.split('/').length <= depthMax)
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
  const message = `${what}: ${briefReasonOf(error)}`;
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
