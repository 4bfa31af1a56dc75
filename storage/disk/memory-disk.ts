/** A file system in memory, for a database that ends with its process. Nothing is durable, so a sync does nothing. */
import { dirname } from 'node:path/posix';
import { IoError } from '../errors.ts';
import type { Disk, DiskFile, DiskSpace } from './disk.ts';

/** Shared by the open handles of a file, which outlive its name. `bytes` is zero beyond `size`. */
type Contents = { bytes: Uint8Array; size: number };

export class MemoryDisk implements Disk {
  /** By path. */
  readonly #entries = new Map<string, Contents | 'directory'>();

  async open(path: string, { create }: { readonly create: boolean }): Promise<DiskFile> {
    const found = this.#entries.get(path);
    if (found === 'directory' || create === (found !== undefined)) {
      throw new IoError(`cannot open ${path}: ${found ? 'it exists' : 'no such file'}`, { path });
    }
    const contents = found ?? { bytes: new Uint8Array(), size: 0 };
    this.#entries.set(path, contents);
    return await Promise.resolve(new MemoryFile(path, contents));
  }

  read(path: string): Promise<Uint8Array | undefined> {
    const found = this.#entries.get(path);
    return Promise.resolve(
      typeof found === 'object' ? found.bytes.slice(0, found.size) : undefined,
    );
  }

  list(directory: string): Promise<readonly string[]> {
    const paths = [...this.#entries.keys()].filter((path) => dirname(path) === directory);
    return Promise.resolve(paths.map((path) => path.slice(path.lastIndexOf('/') + 1)).toSorted());
  }

  makeDirectory(path: string): Promise<void> {
    for (let at = path; dirname(at) !== at; at = dirname(at)) this.#entries.set(at, 'directory');
    return Promise.resolve();
  }

  rename(source: string, target: string): Promise<void> {
    const moved = this.#takeTree(source);
    for (const [path, entry] of moved) this.#entries.set(target + path.slice(source.length), entry);
    return moved.length > 0
      ? Promise.resolve()
      : Promise.reject(new IoError(`cannot rename ${source}: no such file`, { path: source }));
  }

  remove(path: string): Promise<void> {
    this.#entries.delete(path);
    return Promise.resolve();
  }

  removeDirectory(path: string): Promise<void> {
    this.#takeTree(path);
    return Promise.resolve();
  }

  syncDirectory(): Promise<void> {
    return Promise.resolve();
  }

  /** Reports no size, so no alarm is ever raised. */
  space(): Promise<DiskSpace> {
    return Promise.resolve({ freeBytes: 0, totalBytes: 0 });
  }

  /** Removes and returns `root` and everything beneath it. */
  #takeTree(root: string): readonly (readonly [string, Contents | 'directory'])[] {
    const tree = [...this.#entries].filter(([path]) => `${path}/`.startsWith(`${root}/`));
    for (const [path] of tree) this.#entries.delete(path);
    return tree;
  }
}

class MemoryFile implements DiskFile {
  readonly path: string;
  readonly #contents: Contents;

  constructor(path: string, contents: Contents) {
    this.path = path;
    this.#contents = contents;
  }

  writeDurable(bytes: Uint8Array, position: number): Promise<void> {
    return this.write(bytes, position);
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    const contents = this.#contents;
    contents.size = Math.max(contents.size, position + bytes.length);
    if (contents.size > contents.bytes.length) {
      const grown = new Uint8Array(Math.max(contents.size, 2 * contents.bytes.length));
      grown.set(contents.bytes);
      contents.bytes = grown;
    }
    contents.bytes.set(bytes, position);
    return Promise.resolve();
  }

  sync(): Promise<void> {
    return Promise.resolve();
  }

  readSync(position: number, length: number): Uint8Array {
    const { bytes, size } = this.#contents;
    return bytes.slice(position, Math.min(position + length, size));
  }

  size(): Promise<number> {
    return Promise.resolve(this.#contents.size);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
