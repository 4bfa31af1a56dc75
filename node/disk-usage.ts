/** The resource usage that `status` reports: size of the data directory, memory and CPU time. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../base/clock.ts';

const diskUsageIntervalMs = 5000;

export type ProcessStats = {
  readonly directoryBytes: (directory: string) => Promise<number>;
  readonly memoryBytes: () => number;
  readonly cpuUs: () => number;
};

export const systemStats: ProcessStats = {
  directoryBytes,
  memoryBytes: () => process.memoryUsage.rss(),
  cpuUs: () => {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
};

/** Measures the data directory periodically, so that reading its size costs nothing. */
export class DiskUsage {
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #stats: ProcessStats;
  #bytes = 0;
  #timer: { cancel(): void } | undefined;
  #closed = false;

  constructor(directory: string, clock: Clock, stats: ProcessStats) {
    this.#directory = directory;
    this.#clock = clock;
    this.#stats = stats;
    void this.#measure();
  }

  get bytes(): number {
    return this.#bytes;
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  async #measure(): Promise<void> {
    try {
      this.#bytes = await this.#stats.directoryBytes(this.#directory);
    } catch {
      // A file was removed during the walk; keep the previous value.
    }
    if (this.#closed) return;
    this.#timer = this.#clock.after(diskUsageIntervalMs, () => {
      void this.#measure();
    });
  }
}

async function directoryBytes(directory: string, seen = new Set<number>()): Promise<number> {
  const entries = await readdir(directory, { withFileTypes: true });
  let bytes = 0;
  for (const entry of entries) {
    const path = join(directory, entry.name);
    bytes += entry.isDirectory() ? await directoryBytes(path, seen) : await fileBytes(path, seen);
  }
  return bytes;
}

/** Counts blocks, since a preallocated file already takes its space, and a file with hard links only once. */
async function fileBytes(path: string, seen: Set<number>): Promise<number> {
  const { blocks, nlink, ino } = await stat(path);
  if (seen.has(ino)) return 0;
  if (nlink > 1) seen.add(ino);
  return blocks * 512;
}
