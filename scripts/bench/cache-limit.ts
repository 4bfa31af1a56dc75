/** Limits the page cache of a set of processes, in a new memory cgroup (v1 or v2) of Linux. */
import { existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const adjustMs = 50;

/** Dispose of it after the processes have exited. */
export class CacheLimit {
  readonly #folder: string;

  constructor(parent: string) {
    this.#folder = mkdtempSync(join(parent, 'kvorum-bench-'));
  }

  /** Only the pages that the processes touch from now on are counted. */
  add(pids: readonly number[]): void {
    // Creates no file, so it fails in a directory that is no cgroup.
    for (const pid of pids)
      writeFileSync(join(this.#folder, 'cgroup.procs'), String(pid), { flag: 'r+' });
  }

  /** A cgroup limits only the sum of all memory, so the limit follows the processes' own memory while `work` runs. */
  async during<T>(cacheBytes: number, work: () => Promise<T>): Promise<T> {
    const isV2 = existsSync(join(this.#folder, 'memory.high'));
    const limit = join(this.#folder, isV2 ? 'memory.high' : 'memory.limit_in_bytes');
    const adjust = async (): Promise<void> => {
      const stat = readFileSync(join(this.#folder, 'memory.stat'), 'latin1');
      const ownBytes = Number(/^(?:anon|rss) (\d+)$/m.exec(stat)?.[1]);
      await writeFile(limit, String(ownBytes + cacheBytes), { flag: 'r+' });
    };
    await adjust();
    const state = { isDone: false };
    const follow = async (): Promise<void> => {
      for (; !state.isDone; await sleep(adjustMs)) await adjust();
      await writeFile(limit, isV2 ? 'max' : '-1');
    };
    const [result] = await Promise.all([work().finally(() => (state.isDone = true)), follow()]);
    return result;
  }

  [Symbol.dispose](): void {
    rmdirSync(this.#folder);
  }
}
