/** Mutant disks, which show that durability tests can fail. */
import { setImmediate } from 'node:timers/promises';
import type { Disk, DiskFile, DiskSpace } from '../../../storage/disk/disk.ts';
import { IoError } from '../../../storage/errors.ts';

/** Delegates every call. Each mutant overrides one method. */
class PassThroughDisk implements Disk {
  readonly #disk: Disk;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    return await this.#disk.open(path, options);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    return await this.#disk.read(path);
  }

  async list(directory: string): Promise<readonly string[]> {
    return await this.#disk.list(directory);
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#disk.makeDirectory(path);
  }

  async rename(source: string, target: string): Promise<void> {
    await this.#disk.rename(source, target);
  }

  async remove(path: string): Promise<void> {
    await this.#disk.remove(path);
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#disk.removeDirectory(path);
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#disk.syncDirectory(path);
  }

  async space(path: string): Promise<DiskSpace> {
    return await this.#disk.space(path);
  }
}

/** Mutant: a durable write to a published file resolves without a sync. */
class NoFileSyncDisk extends PassThroughDisk {
  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const file = await super.open(path, options);
    if (path.endsWith('.tmp')) {
      return file;
    }
    return {
      path,
      writeDurable: async (bytes, position) => {
        await file.write(bytes, position);
      },
      write: async (bytes, position) => {
        await file.write(bytes, position);
      },
      sync: async () => {
        await file.sync();
      },
      readSync: (position, length) => file.readSync(position, length),
      size: async () => await file.size(),
      close: async () => {
        await file.close();
      },
    };
  }
}

/** Mutant: never syncs directories. */
class NoDirectorySyncDisk extends PassThroughDisk {
  override async syncDirectory(): Promise<void> {
    await Promise.resolve();
  }
}

/** Fails every durable write once `isBroken` is set. */
export class BreakingDisk extends PassThroughDisk {
  isBroken = false;

  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const file = await super.open(path, options);
    return {
      path,
      writeDurable: async (bytes, position) => {
        if (this.isBroken) throw new IoError(`cannot write ${path}: broken on purpose`, { path });
        await file.writeDurable(bytes, position);
      },
      write: async (bytes, position) => await file.write(bytes, position),
      sync: async () => await file.sync(),
      readSync: (position, length) => file.readSync(position, length),
      size: async () => await file.size(),
      close: async () => await file.close(),
    };
  }
}

/** Counts the rounds that a caller waits for. Calls that overlap take one round together. */
export class RoundsDisk extends PassThroughDisk {
  rounds = 0;
  #round: Promise<void> | undefined;

  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const file = await this.#inRound(() => super.open(path, options));
    return Object.assign({}, file, {
      writeDurable: (bytes: Uint8Array, position: number) =>
        this.#inRound(() => file.writeDurable(bytes, position)),
      close: () => this.#inRound(() => file.close()),
    });
  }

  override async rename(source: string, target: string): Promise<void> {
    await this.#inRound(() => super.rename(source, target));
  }

  override async syncDirectory(path: string): Promise<void> {
    await this.#inRound(() => super.syncDirectory(path));
  }

  async #inRound<T>(call: () => Promise<T>): Promise<T> {
    await (this.#round ??= this.#nextRound());
    return await call();
  }

  async #nextRound(): Promise<void> {
    await setImmediate();
    this.rounds += 1;
    this.#round = undefined;
  }
}

/** Wraps the disk of the code under test. */
export type OnDisk = (disk: Disk) => Disk;

export const passThrough: OnDisk = (disk) => new PassThroughDisk(disk);
export const withoutFileSync: OnDisk = (disk) => new NoFileSyncDisk(disk);
export const withoutDirectorySync: OnDisk = (disk) => new NoDirectorySyncDisk(disk);

/** Runs out of space just before the end of every fourth write that extends a segment, which leaves whole frames. */
export class FillingDisk extends PassThroughDisk {
  #count = 0;

  override async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const file = await super.open(path, options);
    if (!path.endsWith('.wal')) return file;
    const write: DiskFile['write'] = async (bytes, position, how) => {
      const isCut = how?.mayWait === false && ++this.#count % 4 === 0;
      await file.write(isCut ? bytes.subarray(0, -8) : bytes, position);
      if (isCut) throw new IoError(`cannot write ${path}: ENOSPC`, { path, lacksSpace: true });
    };
    return Object.assign({}, file, { write });
  }
}
