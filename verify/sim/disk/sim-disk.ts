/**
 * An in-memory disk that fails as real ones do. It separates what a process sees (every write) from what the device
 * holds (synced writes), and a power loss can lose the difference.
 *   process crash   all writes survive; the operation in progress is done fully, partly or not at all
 *   power loss      each unsynced 512-byte sector of a write is kept, dropped or garbled independently;
 *                   each unsynced create, rename and remove is kept or lost independently
 *   failed sync     the pages count as clean: reads still see them, no later sync writes them (fsync-ATC20)
 *
 * It never damages synced bytes, even in a sector that is written again: the WAL relies on that ("powersafe
 * overwrite"). A seed decides how long operations take and what a crash leaves.
 */
import { dirname } from 'node:path';
import { invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import type { Disk, DiskFile, DiskSpace } from '../../../storage/index.ts';
import { IoError, UnreadableError } from '../../../storage/index.ts';
import { seededRandom } from '../seeded-random.ts';
import { SECTOR_BYTES, SimInode } from './sim-inode.ts';
import { NameTable } from './sim-names.ts';

/**
 * How an operation fails. For an operation that does not write or sync, `short write` and `failed sync` are I/O errors.
 */
export type Fault = 'I/O error' | 'no space' | 'short write' | 'failed sync';

export type Crash = 'process crash' | 'power loss';

/** Every operation rejects with this from the moment of a crash. */
export class SimulatedCrash extends Error {
  override readonly name = 'SimulatedCrash';
}

/** The size that the disk reports. Only `isFull` fills it. */
const diskBytes = 2 ** 40;

/** An operation, split into steps so that a fault or crash can come between them. */
type Operation = {
  readonly verb: string;
  /** Changes what the process sees. `share` is the fraction of a write that is done. */
  readonly act: (share: number) => void;
  /** Changes what the device holds. */
  readonly persist?: (() => void) | undefined;
  /** Marks the pages clean without writing them to the device. */
  readonly forget?: (() => void) | undefined;
  readonly isWrite?: boolean;
  readonly needsSpace?: boolean;
};

/** Resolves when the current operation is done. */
type Wait = (isSync: boolean) => Promise<void>;

/** Files by path. */
export type DiskImage = ReadonlyMap<string, Uint8Array>;

export class SimDisk implements Disk {
  /** Called before each operation; not reentrant. */
  onOperation: () => void = () => undefined;
  /** While set, operations that need space fail. Writes within a file's size succeed. */
  isFull = false;
  /** Called when the crash scheduled by `crashAtNth` interrupts an operation. */
  onDown: () => void = () => undefined;
  readonly #random: Random;
  readonly #wait: Wait;
  #names = new NameTable();
  readonly #directories = new Set<string>();
  /** The directories whose removal a power loss may still undo. */
  readonly #removed = new Set<string>();
  /** The position of a byte that cannot be read. */
  readonly #badSectors = new WeakMap<SimInode, number>();
  #operationCount = 0;
  #readCount = 0;
  #crashAt = Infinity;
  #failAt: { readonly operation: number; readonly fault: Fault } | undefined;
  #failReadAt = Infinity;
  #isDown = false;
  #isCalling = false;
  /** Files that were opened before the last crash are unusable. */
  #crashCount = 0;

  /** Without `wait`, an operation takes one to four microtasks, as `seed` decides. */
  constructor(seed: number, deps: { readonly wait?: Wait } = {}) {
    this.#random = seededRandom(seed);
    this.#wait = deps.wait ?? (async () => await this.#waitTurns());
  }

  /** Number of mutating and syncing operations so far. */
  get operationCount(): number {
    return this.#operationCount;
  }

  /** Number of read operations so far. */
  get readCount(): number {
    return this.#readCount;
  }

  /** Crashes the host during the `n`th operation from now (1 is the next). */
  crashAtNth(n: number): void {
    this.#crashAt = this.#operationCount + n;
  }

  /** Fails only the `n`th operation from now (1 is the next). */
  failNth(n: number, fault: Fault): void {
    this.#failAt = { operation: this.#operationCount + n, fault };
  }

  /** Fails only the `n`th read from now (1 is the next). */
  failNthRead(n: number): void {
    this.#failReadAt = this.#readCount + n;
  }

  /** Cancels all scheduled crashes and failures. */
  clearFaults(): void {
    this.isFull = false;
    this.#crashAt = Infinity;
    this.#failAt = undefined;
    this.#failReadAt = Infinity;
  }

  /** Crashes and reboots the host. `seed` decides what survives. */
  crash(crash: Crash, seed: number): void {
    this.#crashCount += 1;
    this.#isDown = false;
    this.#crashAt = Infinity;
    this.#failAt = undefined;
    this.#failReadAt = Infinity;
    if (crash === 'process crash') {
      return;
    }
    const random = seededRandom(seed);
    this.#names.losePower(random);
    for (const inode of this.#names.inodes()) {
      inode.losePower(random);
    }
  }

  /** Returns the file as a process would read it, or undefined if it does not exist. */
  contents(path: string): Uint8Array | undefined {
    return this.#names.find(path)?.read(0, Infinity);
  }

  /** Paths of all files, sorted. */
  paths(): readonly string[] {
    return this.#names.paths();
  }

  /** True if the whole file is synced, which `flipBit` requires. */
  isAtRest(path: string): boolean {
    return this.#names.find(path)?.isAtRest ?? false;
  }

  /** Silently flips one bit; `bit` counts from the start of the file. */
  flipBit(path: string, bit: number): void {
    const inode = this.#names.find(path);
    invariant(inode !== undefined, () => `${path} does not exist`);
    inode.flipBit(bit);
  }

  /**
   * Simulates a misdirected write: copies one sector of `source` to the same offset of `path`. `draw`, in [0, 1),
   * selects the sector.
   */
  misdirect(source: string, path: string, draw: number): void {
    const [from, to] = [this.#names.find(source), this.#names.find(path)];
    invariant(from !== undefined && to !== undefined, () => `${source} or ${path} does not exist`);
    const sectors = Math.ceil(Math.min(from.size, to.size) / SECTOR_BYTES);
    const position = Math.floor(draw * sectors) * SECTOR_BYTES;
    to.overwrite(from.read(position, SECTOR_BYTES), position);
  }

  /** Fails every read of an open file that includes this byte, for as long as the file exists. */
  breakSector(path: string, position: number): void {
    const inode = this.#names.find(path);
    invariant(inode !== undefined, () => `${path} does not exist`);
    this.#badSectors.set(inode, position);
  }

  /** Creates a file durably, without counting an operation. */
  place(path: string, bytes: Uint8Array): void {
    this.#names.place(path, SimInode.durable(bytes));
  }

  image(): DiskImage {
    return new Map(this.paths().map((path) => [path, this.contents(path) ?? new Uint8Array()]));
  }

  /** Replaces all files durably, without counting an operation. */
  putImage(image: DiskImage): void {
    this.#names = new NameTable();
    for (const [path, bytes] of image) this.place(path, bytes);
  }

  /** Like `place`, for a file whose own creation may not be durable yet. */
  replace(path: string, bytes: Uint8Array): void {
    this.#names.replace(path, SimInode.durable(bytes));
  }

  /** Removes a file durably, without counting an operation. */
  take(path: string): void {
    this.#names.place(path, undefined);
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    if (options.create) {
      await this.#run(path, {
        verb: 'open',
        needsSpace: true,
        act: () => {
          if (!this.#directories.has(dirname(path)) || this.#names.find(path) !== undefined) {
            throw ioError('open', path, 'it exists, or its directory does not');
          }
          this.#names.create(path, new SimInode());
        },
      });
    } else {
      await this.#read(path);
    }
    const inode = this.#names.find(path);
    if (inode === undefined) {
      throw ioError('open', path, 'ENOENT');
    }
    return this.#file(path, inode);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    await this.#read(path);
    return this.contents(path);
  }

  async list(directory: string): Promise<readonly string[]> {
    await this.#read(directory);
    return this.#names.list(directory);
  }

  async makeDirectory(path: string): Promise<void> {
    if (!this.#directories.has(path)) {
      const act = (): void => {
        for (let each = path; each !== dirname(each); each = dirname(each)) {
          this.#directories.add(each);
        }
      };
      await this.#run(path, { verb: 'create directory', needsSpace: true, act });
      // A real disk syncs the parent, and with it the removal of other directories.
      for (const removed of this.#removed) {
        if (dirname(removed) !== dirname(path)) continue;
        if (this.#names.list(removed).length === 0) this.#names.sync(removed);
        this.#removed.delete(removed);
      }
    }
  }

  async rename(source: string, target: string): Promise<void> {
    const act = (): void => {
      if (this.#names.find(source) !== undefined) {
        this.#names.rename(source, target);
      } else if (this.#names.list(source).length === 0 || this.#names.list(target).length > 0) {
        throw ioError('rename', source, 'ENOENT or ENOTEMPTY');
      } else {
        this.#names.renameDirectory(source, target);
        this.#directories.add(target);
      }
    };
    await this.#run(source, { verb: 'rename', act });
  }

  async remove(path: string): Promise<void> {
    if (this.#names.find(path) !== undefined) {
      await this.#run(path, { verb: 'remove', act: () => this.#names.remove(path) });
    }
  }

  async removeDirectory(path: string): Promise<void> {
    for (const file of this.#names.paths().filter((each) => each.startsWith(`${path}/`))) {
      await this.remove(file);
    }
    this.#removed.add(path);
  }

  /** Never fails and takes no time. */
  async space(): Promise<DiskSpace> {
    return await Promise.resolve({ freeBytes: this.isFull ? 0 : diskBytes, totalBytes: diskBytes });
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#run(path, {
      verb: 'sync',
      act: () => undefined,
      persist: () => this.#names.sync(path),
      forget: () => this.#names.forget(path),
    });
  }

  #file(path: string, inode: SimInode): DiskFile {
    const crashCount = this.#crashCount;
    let isBusy = false;
    const change = async (operation: Operation): Promise<void> => {
      invariant(!isBusy, () => `${operation.verb} ${path} while another operation is in progress`);
      isBusy = true;
      try {
        await this.#run(path, operation, crashCount);
      } finally {
        isBusy = false;
      }
    };
    const write = (
      bytes: Uint8Array,
      position: number,
      { isDurable }: { readonly isDurable: boolean },
    ): Promise<void> => {
      const owned = Buffer.from(bytes);
      return change({
        verb: 'write',
        act: (share) =>
          inode.write(
            share === 1 ? owned : owned.subarray(0, Math.floor(owned.length * share)),
            position,
          ),
        persist: isDurable ? () => inode.syncLastWrite() : undefined,
        forget: isDurable ? () => inode.forget() : undefined,
        isWrite: true,
        needsSpace: position + bytes.length > inode.size,
      });
    };
    return {
      path,
      writeDurable: (bytes, position) => write(bytes, position, { isDurable: true }),
      write: (bytes, position) => write(bytes, position, { isDurable: false }),
      sync: async () => {
        const [persist, forget] = [() => inode.sync(), () => inode.forget()];
        await change({ verb: 'sync', act: () => undefined, persist, forget });
      },
      readSync: (position, length) => {
        this.#countRead(path, crashCount);
        const bad = this.#badSectors.get(inode) ?? -1;
        if (position <= bad && bad < position + length)
          throw new UnreadableError(`cannot read ${path}: EIO.`);
        return inode.read(position, length);
      },
      size: async () => {
        await this.#read(path);
        return inode.size;
      },
      close: async () => {
        await Promise.resolve();
      },
    };
  }

  async #read(path: string): Promise<void> {
    const crashCount = this.#crashCount;
    this.#countRead(path, crashCount);
    await this.#wait(false);
    this.#requireUp(crashCount);
  }

  #countRead(path: string, crashCount: number): void {
    this.#requireUp(crashCount);
    this.#readCount += 1;
    if (this.#readCount === this.#failReadAt) {
      throw ioError('read', path, 'EIO');
    }
  }

  async #run(path: string, operation: Operation, crashCount = this.#crashCount): Promise<void> {
    this.#requireUp(crashCount);
    this.#call();
    this.#operationCount += 1;
    const number = this.#operationCount;
    const { verb, act, persist, forget, isWrite = false, needsSpace = false } = operation;
    if (number >= this.#crashAt) {
      this.#isDown = true;
      const share = this.#random.next();
      if (isWrite) {
        act(share < 0.2 ? 0 : share > 0.6 ? 1 : share);
      } else if (share > 0.3) {
        act(1);
      }
      this.onDown();
      this.#requireUp(crashCount);
    }
    const fault = this.#failAt?.operation === number ? this.#failAt.fault : undefined;
    if (fault === 'no space' || (needsSpace && this.isFull)) {
      throw ioError(verb, path, 'ENOSPC');
    }
    if (fault === 'short write' && isWrite) {
      act(this.#random.next());
      throw ioError(verb, path, 'only a part was written');
    }
    if (fault === 'failed sync' && forget !== undefined) {
      act(1);
      forget();
      throw ioError(verb, path, 'EIO');
    }
    if (fault !== undefined) {
      throw ioError(verb, path, 'EIO');
    }
    act(1);
    await this.#wait(persist !== undefined);
    this.#requireUp(crashCount);
    persist?.();
  }

  #call(): void {
    if (!this.#isCalling) {
      this.#isCalling = true;
      try {
        this.onOperation();
      } finally {
        this.#isCalling = false;
      }
    }
  }

  /** Waits one to four microtasks, which varies the order of concurrent work. */
  async #waitTurns(): Promise<void> {
    for (let turns = Math.floor(this.#random.next() * 4); turns >= 0; turns -= 1) {
      await Promise.resolve();
    }
  }

  #requireUp(crashCount: number): void {
    if (this.#isDown || crashCount !== this.#crashCount) {
      throw new SimulatedCrash('the machine has stopped');
    }
  }
}

function ioError(verb: string, path: string, reason: string): IoError {
  const facts = { path, isSync: verb === 'sync', lacksSpace: reason === 'ENOSPC' };
  return new IoError(`cannot ${verb} ${path}: ${reason}`, facts);
}
