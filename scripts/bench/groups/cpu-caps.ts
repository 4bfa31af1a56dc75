/** Caps the CPU of sets of processes, each in a new cgroup (v1 or v2) of Linux. */
import { existsSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Shorter than a heartbeat, so that a throttled group does not look dead. */
const periodUs = 20_000;

/** Dispose of it after the processes have exited. */
export class CpuCaps {
  readonly #folders: string[] = [];

  /** Lets `pids` use `cores` together. Returns a function that lifts the cap. */
  cap(pids: readonly number[], cores: number, parent: string): () => void {
    const folder = mkdtempSync(join(parent, 'kvorum-bench-'));
    this.#folders.push(folder);
    // Creates no file, so it fails in a directory that is no cgroup.
    const write = (file: string, value: number | string): void =>
      writeFileSync(join(folder, file), String(value), { flag: 'r+' });
    const quotaUs = Math.round(cores * periodUs);
    const isV2 = existsSync(join(folder, 'cpu.max'));
    if (isV2) write('cpu.max', `${quotaUs} ${periodUs}`);
    else {
      write('cpu.cfs_period_us', periodUs);
      write('cpu.cfs_quota_us', quotaUs);
    }
    for (const pid of pids) write('cgroup.procs', pid);
    return () => (isV2 ? write('cpu.max', 'max') : write('cpu.cfs_quota_us', -1));
  }

  [Symbol.dispose](): void {
    for (const folder of this.#folders) rmdirSync(folder);
  }
}
