/** The resource usage that `status` reports: size of the data directory, memory and CPU time. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { activeMs } from '../../base/system.ts';
import { codeOf } from '../../base/errors.ts';
import { measureLargeEngine } from '../../storage/index.ts';
import type { Generations } from '../../storage/index.ts';

const diskUsageIntervalMs = 5000;
/** A folder with more files is not walked at each measurement. */
export const walkedFilesMax = 128;
/** Such a folder is walked again only if it has changed, and after this long for each file. */
const restMsPerFile = 50;

/** Returns the size of a folder, for which it may call `walk`. `count` is the number of the folder's own entries. */
type MeasureFolder = (path: string, walk: Walk) => Promise<number>;
type Walk = (
  path: string,
  options?: { skipsLinked: boolean },
) => Promise<{ bytes: number; count: number }>;
type Measured = { readonly bytes: number; readonly mtimeMs: number; readonly restsUntil: number };
type Source = {
  readonly directory: string;
  readonly generations: Pick<Generations, 'engine' | 'files'>;
};

export type ProcessStats = {
  readonly directoryBytes: (directory: string, measure?: MeasureFolder) => Promise<number>;
  readonly memoryBytes: () => number;
  readonly cpuUs: () => number;
  /** The total time that the main thread has worked. */
  readonly activeMs?: () => number;
};

export const systemStats: ProcessStats = {
  directoryBytes,
  memoryBytes: () => process.memoryUsage.rss(),
  cpuUs: () => {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
  activeMs,
};

/** Measures the data directory periodically, so that reading its size costs nothing. */
export class DiskUsage {
  readonly #source: Source;
  readonly #clock: Clock;
  readonly #stats: ProcessStats;
  /** The large folders besides the state: snapshots in transfer, and copies that were set aside. */
  #large = new Map<string, Measured>();
  #bytes = 0;
  #timer: { cancel(): void } | undefined;
  #closed = false;

  constructor(source: Source, clock: Clock, stats: ProcessStats) {
    this.#source = source;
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
      this.#bytes = await this.#walk();
    } catch {
      // A folder was removed during the walk; keep the previous value.
    }
    if (this.#closed) return;
    this.#timer = this.#clock.after(diskUsageIntervalMs, () => {
      void this.#measure();
    });
  }

  async #walk(): Promise<number> {
    const { directory, generations } = this.#source;
    const state = measureLargeEngine(generations.engine, walkedFilesMax);
    const large = new Map<string, Measured>();
    const total = await this.#stats.directoryBytes(directory, async (path, walk) => {
      if (state !== undefined && path === join(state.directory))
        return state.bytes + (await walk(generations.files.directory)).bytes;
      const [{ mtimeMs }, now] = [await stat(path), this.#clock.monotonic()];
      let known = this.#large.get(path);
      if (known === undefined || (known.mtimeMs !== mtimeMs && now >= known.restsUntil)) {
        // A file with a second link is one of the state's.
        const { bytes, count } = await walk(path, { skipsLinked: state !== undefined });
        // The files of the current state grow without a change of its folder.
        if (count <= walkedFilesMax || path === join(generations.files.directory, '..'))
          return bytes;
        known = { bytes, mtimeMs, restsUntil: now + restMsPerFile * count };
      }
      large.set(path, known);
      return known.bytes;
    });
    this.#large = large;
    return total;
  }
}

/** Counts blocks, since a preallocated file already takes its space, and a file with hard links only once. */
async function directoryBytes(
  directory: string,
  measure: MeasureFolder = async (path, walk) => (await walk(path)).bytes,
): Promise<number> {
  const seen = new Set<number>();
  const walk: Walk = async (folder, options) => {
    const entries = (await readdir(folder, { withFileTypes: true }).catch(ignoreMissing)) ?? [];
    let bytes = 0;
    for (const entry of entries) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) {
        bytes += await measure(path, walk);
        continue;
      }
      const file = await stat(path).catch(ignoreMissing);
      if (file === undefined || seen.has(file.ino)) continue;
      if (file.nlink > 1) seen.add(file.ino);
      if (file.nlink <= 1 || options?.skipsLinked !== true) bytes += file.blocks * 512;
    }
    return { bytes, count: entries.length };
  };
  return (await walk(directory)).bytes;
}

/** Some file of a large state is removed during almost every walk. */
function ignoreMissing(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error;
}
