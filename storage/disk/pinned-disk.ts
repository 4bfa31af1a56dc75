/**
 * A disk that fails for good once a data directory is no longer the one that it first saw there: after a mount, an
 * unmount, a rename or a removal (W-20). The node's paths would then lead to another node's files, and its open files be
 * ones that no later start finds.
 *
 * Folders are compared by device and inode. The node has files open in each, so their inodes are not reused.
 */
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { codeOf } from '../../base/errors.ts';
import { IoError } from '../errors.ts';
import type { Disk, DiskFile, DiskSpace } from './disk.ts';

const missing = 'missing';

export class PinnedDisk implements Disk {
  readonly readSync?: NonNullable<Disk['readSync']>;
  readonly fetch?: NonNullable<Disk['fetch']>;
  readonly sizeOf?: NonNullable<Disk['sizeOf']>;
  readonly #disk: Disk;
  readonly #log: string;
  readonly #onReplaced: (error: IoError) => void;
  /** The inode of each folder, from when it first exists. */
  readonly #pins: Map<string, string>;
  #failure: IoError | undefined;

  /** `disk` must lead to the real file system. `onReplaced` is called at most once. */
  constructor(directory: string, disk: Disk, onReplaced: (error: IoError) => void) {
    this.#disk = disk;
    this.#log = `${directory}/wal`;
    this.#onReplaced = onReplaced;
    const folders = [directory, `${directory}/lock`, `${directory}/state`, this.#log];
    this.#pins = new Map(folders.map((path) => [path, missing]));
    // This hot path is not checked: wrong bytes fail their checksum, and the repair needs other operations.
    if (disk.readSync) this.readSync = disk.readSync.bind(disk);
    if (disk.sizeOf) this.sizeOf = disk.sizeOf.bind(disk);
    if (disk.fetch) this.fetch = disk.fetch.bind(disk);
  }

  isReplaced(): boolean {
    for (const [path, pinned] of this.#pins) {
      if (pinned === missing) this.#pins.set(path, inodeOf(path) ?? missing);
      else this.#compare(path, pinned);
    }
    return this.#failure !== undefined;
  }

  requireInPlace(): void {
    if (this.isReplaced()) this.#throwFailure();
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const file = await this.#checked().open(path, options);
    // The path of a segment leads through the folders, so a write to the log needs only one check.
    const inode = dirname(path) === this.#log ? inodeOf(path) : undefined;
    const requireSameFile = (): void => {
      if (inode === undefined) this.requireInPlace();
      else this.#compare(path, inode);
      this.#throwFailure();
    };
    let isFirst = true;
    return {
      path,
      writeDurable: async (bytes, position) => {
        // The first durable write opens the path again.
        if (isFirst) this.requireInPlace();
        isFirst = false;
        await file.writeDurable(bytes, position);
        requireSameFile();
      },
      sync: async () => {
        await file.sync();
        this.requireInPlace();
      },
      write: file.write.bind(file),
      readSync: file.readSync.bind(file),
      size: file.size.bind(file),
      close: file.close.bind(file),
    };
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    return await this.#checked().read(path);
  }

  async list(directory: string): Promise<readonly string[]> {
    return await this.#checked().list(directory);
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#checked().makeDirectory(path);
  }

  async rename(source: string, target: string): Promise<void> {
    await this.#unpinned(source, this.#checked().rename(source, target));
  }

  async remove(path: string): Promise<void> {
    await this.#checked().remove(path);
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#unpinned(path, this.#checked().removeDirectory(path));
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#checked().syncDirectory(path);
  }

  async space(path: string): Promise<DiskSpace> {
    return await this.#checked().space(path);
  }

  #checked(): Disk {
    this.requireInPlace();
    return this.#disk;
  }

  /** The node itself may take a folder away, to repair it. */
  async #unpinned(path: string, operation: Promise<void>): Promise<void> {
    const wasPinned = this.#pins.delete(path);
    try {
      await operation;
    } finally {
      if (wasPinned) this.#pins.set(path, missing);
    }
  }

  #compare(path: string, pinned: string): void {
    if (this.#failure !== undefined || (inodeOf(path) ?? pinned) === pinned) return;
    this.#failure = new IoError(
      `${path} was removed or replaced while the node had it open, for example by a mount or an unmount. The node ` +
        'writes nothing more. Put the right directory in place, then start the node again.',
      { path },
    );
    this.#onReplaced(this.#failure);
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }
}

/** Returns undefined if the disk fails, which the operations on it report. */
function inodeOf(path: string): string | undefined {
  try {
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats === undefined ? missing : `${stats.dev}-${stats.ino}`;
  } catch (error) {
    return codeOf(error) === 'ENOTDIR' ? missing : undefined;
  }
}
