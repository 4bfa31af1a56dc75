/**
 * The file system interface of the storage layer. `node-disk.ts` implements it; tests inject verify/sim/disk/sim-disk.ts,
 * which crashes, tears writes and fails. Paths are absolute. Every rejection is an `IoError` that names the path,
 * or an `UnreadableError` for a bad sector.
 */

/** An open file with positional writes. It has one writer, whose calls must not overlap. */
export interface DiskFile {
  readonly path: string;
  /**
   * Writes all of `bytes` and resolves once they and the file size are durable. Rejects on a short write or failed
   * sync; the caller must then abandon the file, because the kernel may have dropped the dirty pages (W-12).
   */
  writeDurable(bytes: Uint8Array, position: number): Promise<void>;
  /** Writes all of `bytes`. They are durable after the next `sync`. Unless `mayWait` is false, it may wait for space (W-15). */
  write(
    bytes: Uint8Array,
    position: number,
    options?: { readonly mayWait: boolean },
  ): Promise<void>;
  sync(): Promise<void>;
  /** Reads `length` bytes, or fewer at the end of the file. */
  readSync(position: number, length: number): Uint8Array;
  size(): Promise<number>;
  /** Idempotent. */
  close(): Promise<void>;
}

/** Sizes of a whole file system. `freeBytes` is what this process may use. */
export type DiskSpace = { readonly freeBytes: number; readonly totalBytes: number };

export interface Disk {
  /** Opens a file for reading and writing. With `create` it must not exist yet; otherwise it must exist. */
  open(path: string, options: { readonly create: boolean }): Promise<DiskFile>;
  /** Returns the whole file, or undefined if it does not exist. */
  read(path: string): Promise<Uint8Array | undefined>;
  /**
   * Reads from a file without keeping it open; undefined if it does not exist. A disk that has no limit on open files
   * may omit it.
   */
  readSync?(path: string, position: number, length: number): Uint8Array | undefined;
  /** Like `readSync`, off the main thread. A disk whose reads never wait may omit it. */
  fetch?(path: string, position: number, length: number): Promise<Uint8Array | undefined>;
  /** Returns the size of an existing file, at a third of the cost of opening the file. */
  sizeOf?(path: string): Promise<number>;
  /** Returns the sorted entry names; none if the directory does not exist. */
  list(directory: string): Promise<readonly string[]>;
  /** Durably creates a directory and its parents, unless it exists. */
  makeDirectory(path: string): Promise<void>;
  /**
   * Atomically replaces the file `target`, or moves a directory to an unused path. Durable after `syncDirectory` of
   * both parents.
   */
  rename(source: string, target: string): Promise<void>;
  /** Removes a file if it exists. Durable after `syncDirectory` of its parent. */
  remove(path: string): Promise<void>;
  /** Removes a directory recursively. Neither atomic nor durable. */
  removeDirectory(path: string): Promise<void>;
  syncDirectory(path: string): Promise<void>;
  /** Measures the file system that holds `path`, which must exist. */
  space(path: string): Promise<DiskSpace>;
  /** Throws if paths no longer lead to the files that were opened. For code that writes past this interface. */
  requireInPlace?(): void;
}
