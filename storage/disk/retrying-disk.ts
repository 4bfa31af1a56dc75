import type { Disk, DiskFile } from './disk.ts';

/** Runs an operation on `path`, and may repeat it. */
type Retry = <Result>(path: string, attempt: () => Promise<Result>) => Promise<Result>;

/**
 * Returns a disk that passes the operations that allocate space through `retry`. Syncs and durable writes bypass it:
 * after a failed sync the kernel may have dropped the data, and a second sync would succeed without it (W-12).
 */
export function retryingDisk(disk: Disk, retry: Retry): Disk {
  return {
    open: async (path, options) =>
      retryingFile(await retry(path, async () => await disk.open(path, options)), retry),
    makeDirectory: (path) => retry(path, () => disk.makeDirectory(path)),
    rename: (source, target) => retry(target, () => disk.rename(source, target)),
    read: (path) => disk.read(path),
    ...(disk.readSync && { readSync: disk.readSync.bind(disk) }),
    ...(disk.fetch && { fetch: disk.fetch.bind(disk) }),
    ...(disk.sizeOf && { sizeOf: disk.sizeOf.bind(disk) }),
    list: (directory) => disk.list(directory),
    remove: (path) => disk.remove(path),
    removeDirectory: (path) => disk.removeDirectory(path),
    syncDirectory: (path) => disk.syncDirectory(path),
    space: (path) => disk.space(path),
  };
}

function retryingFile(file: DiskFile, retry: Retry): DiskFile {
  return {
    path: file.path,
    write: (bytes, position, options) =>
      options?.mayWait === false
        ? file.write(bytes, position)
        : retry(file.path, () => file.write(bytes, position)),
    writeDurable: (bytes, position) => file.writeDurable(bytes, position),
    sync: () => file.sync(),
    readSync: (position, length) => file.readSync(position, length),
    size: () => file.size(),
    close: () => file.close(),
  };
}
