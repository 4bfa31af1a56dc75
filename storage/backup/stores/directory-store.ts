/** A store in a local directory. An object is written under a temporary name, synced, and renamed. */
import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { Bytes } from '../format/byte-reader.ts';
import { explain, ignoreMissing, inheritOwner, makeDirectory, syncDirectory } from './files.ts';
import type { OpenFile } from './files.ts';
import { PartialFile } from './partial-file.ts';
import { piecesFolder } from './store.ts';
import type { ListOptions, ReadRange, Store, StoredObject, UploadName } from './store.ts';

/** Such a file is an unfinished upload, or was left by a killed process. */
const partialSuffix = '.partial';
const readBytes = 256 * 1024;
/** A repository's objects lie two folders deep. Deeper ones are somebody else's. */
const depthMax = 2;

export class DirectoryStore implements Store {
  readonly #root: string;
  readonly #openFile: OpenFile;

  constructor(root: string, openFile: OpenFile = open) {
    this.#root = root;
    this.#openFile = openFile;
  }

  locate(name: string): string {
    return join(this.#root, name);
  }

  async put(name: string, content: Bytes, signal?: AbortSignal): Promise<void> {
    const path = this.locate(name);
    const partial = `${path}.${randomBytes(4).toString('hex')}${partialSuffix}`;
    try {
      await makeDirectory(resolve(dirname(path)));
      const file = await this.#openFile(partial, 'wx', 0o600);
      try {
        // A single file outside a repository stays the caller's.
        if (name.includes('/')) await inheritOwner(file, dirname(path));
        for await (const chunk of content) await file.writeFile(chunk, { signal });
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
      const place = {
        path: this.locate(partialOf(upload)),
        destination: this.locate(upload.name),
        isShared: upload.name.includes('/'),
        openFile: this.#openFile,
      };
      return await PartialFile.open(place, await this.partials.measure(upload), options);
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
