/**
 * The real file system. New files are private to the user regardless of the umask. No operation is retried (W-12).
 *
 * On Linux, durable writes use a second descriptor opened with O_DSYNC: one trip through libuv's thread pool, which
 * costs less time and CPU than write plus fdatasync, or than a worker thread. Other platforms make both calls: Windows
 * has no O_DSYNC, and on macOS it leaves the bytes in the drive's cache, whereas libuv's fdatasync uses F_FULLFSYNC.
 * A synchronous write would let a stalled disk stop heartbeats.
 */
import {
  close,
  closeSync,
  constants,
  fdatasync,
  fstat,
  fsync,
  fsyncSync,
  link,
  lstat,
  mkdir,
  open,
  openSync,
  read,
  readFile,
  readSync,
  readdir,
  rename,
  rm,
  stat,
  statSync,
  statfs,
  unlink,
  write,
} from 'node:fs';
import type { Dirent, Stats, StatsFs } from 'node:fs';
import { opendir, realpath } from 'node:fs/promises';
import { dirname } from 'node:path';
import { codeOf, reasonOf } from '../../base/errors.ts';
import { IoError, UnreadableError } from '../errors.ts';
import type { Disk, DiskFile, DiskSpace } from './disk.ts';
import { readThreads } from '../../base/read-threads.ts';

export class NodeDisk implements Disk {
  readonly #platform: string;

  constructor(platform: string = process.platform) {
    this.#platform = platform;
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const create = options.create ? constants.O_CREAT | constants.O_EXCL : 0;
    const descriptor = await openDescriptor(path, constants.O_RDWR | create);
    return new NodeFile(path, descriptor, this.#platform === 'linux');
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    return await new Promise((resolve, reject) => {
      readFile(path, (error, bytes) => {
        if (!isFailure(error)) {
          resolve(bytes);
        } else if (error.code === 'ENOENT') {
          resolve(undefined);
        } else {
          reject(readError(path, error));
        }
      });
    });
  }

  readSync(path: string, position: number, length: number): Uint8Array | undefined {
    let descriptor: number;
    try {
      descriptor = openSync(path, constants.O_RDONLY);
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return undefined;
      throw ioError('open', path, error);
    }
    try {
      return new NodeFile(path, descriptor, false).readSync(position, length);
    } finally {
      closeSync(descriptor);
    }
  }

  async fetch(path: string, position: number, length: number): Promise<Uint8Array | undefined> {
    return await readThreads.run(async () => {
      let descriptor: number;
      try {
        descriptor = await openDescriptor(path, constants.O_RDONLY);
      } catch (error) {
        if (error instanceof IoError && codeOf(error.cause) === 'ENOENT') return undefined;
        throw error;
      }
      try {
        const bytes = new Uint8Array(length);
        for (let count = 0; count < length;) {
          const more = await readSome(path, descriptor, bytes.subarray(count), position + count);
          if (more === 0) return bytes.subarray(0, count);
          count += more;
        }
        return bytes;
      } finally {
        // Closing after a read needs no disk.
        closeSync(descriptor);
      }
    });
  }

  async sizeOf(path: string): Promise<number> {
    return (await settle<Stats>('inspect', path, (done) => stat(path, done))).size;
  }

  async list(directory: string): Promise<readonly string[]> {
    const names = await settle<string[]>('list', directory, (done) =>
      readdir(directory, (error, all) =>
        error?.code === 'ENOENT' ? done(null, []) : done(error, all),
      ),
    );
    return names.toSorted();
  }

  async makeDirectory(path: string): Promise<void> {
    requireFsync(path);
    await this.#makeDirectory(path, 0o700);
  }

  // Recurses by hand: recursive mkdir loops forever under a parent that accepts no children, such as /proc.
  async #makeDirectory(path: string, mode: number): Promise<void> {
    if (await isDirectory(path)) return;
    const parent = dirname(path);
    // Parents stay accessible, because other users may have directories under them.
    if (parent !== path) await this.#makeDirectory(parent, 0o777);
    await settle('create directory', path, (done) =>
      mkdir(path, mode, (error) => done(error?.code === 'EEXIST' ? null : error)),
    );
    // A crash loses the new directory unless its parent is synced.
    await this.syncDirectory(parent);
  }

  async rename(source: string, target: string): Promise<void> {
    await settle('rename', source, (done) => rename(source, target, done));
  }

  async remove(path: string): Promise<void> {
    await settle('remove', path, (done) =>
      unlink(path, (error) => done(error?.code === 'ENOENT' ? null : error)),
    );
  }

  async removeDirectory(path: string): Promise<void> {
    await removeFiles(path);
    // `rm` reports what remains.
    await settle('remove', path, (done) => rm(path, { recursive: true, force: true }, done));
  }

  async syncDirectory(path: string): Promise<void> {
    // Windows cannot flush a directory opened for reading. NTFS journals name changes.
    if (this.#platform === 'win32') return;
    const descriptor = await openDescriptor(path, constants.O_RDONLY | constants.O_DIRECTORY);
    try {
      await settle('sync', path, (done) => fsync(descriptor, done));
    } finally {
      await settle('close', path, (done) => close(descriptor, done));
    }
  }

  async space(path: string): Promise<DiskSpace> {
    const found = await settle<StatsFs>('inspect', path, (done) => statfs(path, done));
    // The counts are in fragments, and on virtiofs `bsize` is 256 times larger. An early Node.js 26 may lack `frsize`.
    const unit = found.frsize || found.bsize;
    return { freeBytes: found.bavail * unit, totalBytes: found.blocks * unit };
  }
}

export function sizeOfSync(path: string): number {
  return statSync(path).size;
}

/** Lists a few files of a directory that may have very many, without a long turn of the event loop. */
export async function listBySuffix(directory: string, suffix: string): Promise<readonly string[]> {
  const names: string[] = [];
  try {
    for await (const { name } of await opendir(directory, { bufferSize: 4096 }))
      if (name.endsWith(suffix)) names.push(name);
  } catch (error) {
    throw ioError('list', directory, error);
  }
  return names;
}

/** Returns the canonical form of an existing path. */
export async function realPathOf(path: string): Promise<string> {
  return await realpath(path).catch((error: unknown) => {
    throw ioError('inspect', path, error);
  });
}

/** Creates a hard link, unless `source` is gone. */
export async function linkFile(source: string, target: string): Promise<void> {
  await settle('link', source, (done) =>
    link(source, target, (error) => done(error?.code === 'ENOENT' ? null : error)),
  );
}

class NodeFile implements DiskFile {
  readonly path: string;
  readonly #descriptor: number;
  readonly #usesDsync: boolean;
  /** Opened with O_DSYNC by the first durable write. */
  #durableDescriptor: number | undefined;
  #isClosed = false;

  constructor(path: string, descriptor: number, usesDsync: boolean) {
    this.#usesDsync = usesDsync;
    this.path = path;
    this.#descriptor = descriptor;
  }

  async writeDurable(bytes: Uint8Array, position: number): Promise<void> {
    if (!this.#usesDsync) {
      await this.write(bytes, position);
      await this.sync();
      return;
    }
    this.#durableDescriptor ??= await openDescriptor(
      this.path,
      constants.O_WRONLY | constants.O_DSYNC,
    );
    const written = await writeSome(this.path, this.#durableDescriptor, bytes, position);
    if (written < bytes.length) throw shortWrite(this.path, written, bytes.length);
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    // A disk that fills up cuts a write short, and only the write of the rest tells why.
    for (let at = 0; at < bytes.length;) {
      const written = await writeSome(
        this.path,
        this.#descriptor,
        bytes.subarray(at),
        position + at,
      );
      if (written === 0) throw shortWrite(this.path, at, bytes.length);
      at += written;
    }
  }

  async sync(): Promise<void> {
    await settle('sync', this.path, (done) => fdatasync(this.#descriptor, done));
  }

  readSync(position: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    let count = 0;
    try {
      while (count < length) {
        const more = readSync(this.#descriptor, bytes, count, length - count, position + count);
        if (more === 0) {
          break;
        }
        count += more;
      }
    } catch (error) {
      throw readError(this.path, error);
    }
    return count === length ? bytes : bytes.subarray(0, count);
  }

  async size(): Promise<number> {
    return (await settle<Stats>('inspect', this.path, (done) => fstat(this.#descriptor, done)))
      .size;
  }

  async close(): Promise<void> {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    const durableDescriptor = this.#durableDescriptor;
    if (durableDescriptor !== undefined) {
      await settle('close', this.path, (done) => close(durableDescriptor, done));
    }
    await settle('close', this.path, (done) => close(this.#descriptor, done));
  }
}

/** The permission model of Node.js disables every way to sync a directory. It does so before it looks at the descriptor. */
function requireFsync(path: string): void {
  if (!('permission' in process)) return;
  try {
    fsyncSync(2 ** 31 - 1);
  } catch (cause) {
    if (codeOf(cause) !== 'ERR_ACCESS_DENIED') return;
    throw new IoError(
      `cannot use ${path}: the permission model of Node.js disables fsync, without which a crash loses acknowledged writes. Run without --permission, or connect to a node in another process.`,
      { path, cause },
    );
  }
}

async function openDescriptor(path: string, flags: number): Promise<number> {
  return await settle('open', path, (done) => open(path, flags, 0o600, done));
}

/** Removes two files at a time. `rm` queues a call for every file at once, and the log's writes would wait behind them. */
async function removeFiles(path: string): Promise<void> {
  const entries = await listEntries(path);
  const removeNext = async (): Promise<void> => {
    for (let entry = entries.pop(); entry !== undefined; entry = entries.pop()) {
      const inner = `${path}/${entry.name}`;
      if (entry.isDirectory()) await removeFiles(inner);
      else await new Promise((resolve) => unlink(inner, resolve));
    }
  };
  await Promise.all([removeNext(), removeNext()]);
}

/** Returns none unless `path` is a readable directory, and not a symbolic link to a directory. */
async function listEntries(path: string): Promise<Dirent[]> {
  return await new Promise((resolve) => {
    lstat(path, (failure, stats) => {
      if (isFailure(failure) || !stats.isDirectory()) resolve([]);
      else
        readdir(path, { withFileTypes: true }, (error, all) =>
          resolve(isFailure(error) ? [] : all),
        );
    });
  });
}

/** Returns false if `path` does not exist. Rejects if it is not a directory. */
async function isDirectory(path: string): Promise<boolean> {
  return await new Promise((resolve, reject) => {
    stat(path, (error, stats) => {
      if (!isFailure(error) && stats.isDirectory()) {
        resolve(true);
      } else if (error?.code === 'ENOENT') {
        resolve(false);
      } else {
        reject(ioError('create directory', path, error ?? new Error('it is not a directory')));
      }
    });
  });
}

/** Returns the number of bytes read. */
async function readSome(
  path: string,
  descriptor: number,
  bytes: Uint8Array,
  position: number,
): Promise<number> {
  return await new Promise((resolve, reject) => {
    read(descriptor, bytes, 0, bytes.length, position, (error, count) => {
      if (isFailure(error)) reject(readError(path, error));
      else resolve(count);
    });
  });
}

/** Returns the number of bytes written. */
async function writeSome(
  path: string,
  descriptor: number,
  bytes: Uint8Array,
  position: number,
): Promise<number> {
  return await new Promise((resolve, reject) => {
    write(descriptor, bytes, 0, bytes.length, position, (error, written) => {
      if (isFailure(error)) reject(ioError('write', path, error));
      else resolve(written);
    });
  });
}

function shortWrite(path: string, written: number, length: number): IoError {
  return new IoError(`write ${path}: only ${written} of ${length} bytes were written`, { path });
}

/** Runs a call of `node:fs`, and turns its failure into an `IoError`. */
async function settle<Result = void>(
  verb: string,
  path: string,
  start: (done: (error: Error | null, result: Result) => void) => void,
): Promise<Result> {
  return await new Promise((resolve, reject) => {
    start((error, result) => {
      if (isFailure(error)) reject(ioError(verb, path, error));
      else resolve(result);
    });
  });
}

/** On success Node.js passes `null` and Deno `undefined`. */
function isFailure(error: Error | null | undefined): error is Error {
  return error !== null && error !== undefined;
}

function readError(path: string, cause: unknown): Error {
  if (codeOf(cause) !== 'EIO') return ioError('read', path, cause);
  return new UnreadableError(`cannot read ${path}: ${reasonOf(cause)}.`, { cause });
}

function ioError(verb: string, path: string, cause: unknown): IoError {
  const reason = reasonOf(cause);
  const isFull = codeOf(cause) === 'ENOSPC';
  const cannotSync =
    verb === 'sync' && ['EINVAL', 'ENOTSUP', 'ENOSYS'].includes(String(codeOf(cause)));
  const advice = isFull
    ? ' The disk is full: free some space, then start the node again.'
    : cannotSync
      ? ' The data directory needs a local file system that can sync files and directories.'
      : '';
  return new IoError(`cannot ${verb} ${path}: ${reason}.${advice}`, {
    path,
    cause,
    isSync: verb === 'sync',
  });
}
