/** The processes of a benchmark: their cleanup on every exit path, and their CPU time and memory as Linux reports them. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { LocalProcess, poll } from '../../tools/launcher/index.ts';
import { progress, sum } from '../lib/report.ts';

/** USER_HZ, the unit of /proc/stat, is 100 on every Linux that Node.js supports. */
const usPerTick = 10_000;
const stopMsMax = 10_000;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Owns the processes and the temporary directory of a benchmark. */
export class Processes {
  readonly #children: LocalProcess[] = [];
  readonly #clients: { close(): unknown }[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), 'kvorum-bench-'));

  constructor() {
    process.once('exit', this.#killAll);
    for (const signal of stopSignals) process.once(signal, exitInterrupted);
  }

  folder(name: string): string {
    return join(this.#folder, name);
  }

  start(command: readonly string[], environment?: Readonly<Record<string, string>>): LocalProcess {
    const child = new LocalProcess(command, {
      kind: 'attached',
      environment,
      // No log level turns the audit log off.
      onErrorLine: (line) => {
        if (!line.startsWith('{"level":"audit"')) progress(line);
      },
      onExit: ({ reason }) => {
        if (reason !== undefined) progress(reason);
      },
    });
    this.#children.push(child);
    return child;
  }

  /** Closes `client` before the processes stop. */
  own<T extends { close(): unknown }>(client: T): T {
    this.#clients.push(client);
    return client;
  }

  /** Stops all processes gracefully, kills those that take too long, and removes the directory. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients.toReversed()) await client.close();
    for (const child of this.#children) child.signal('SIGTERM');
    const haveExited = (): true | undefined =>
      this.#children.every(({ exit }) => exit !== undefined) || undefined;
    await poll(haveExited, { timeoutMs: stopMsMax, intervalMs: 50 });
    this.#killAll();
    process.off('exit', this.#killAll);
    for (const signal of stopSignals) process.off(signal, exitInterrupted);
  }

  readonly #killAll = (): void => {
    for (const child of this.#children) child.signal('SIGKILL');
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  };
}

function exitInterrupted(): void {
  process.exit(130);
}

/** Returns the user and system time of the processes, in microseconds. */
export function cpuUs(pids: readonly number[]): number {
  return sum(
    pids.flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((id) => threadCpuUs(pid, id))),
  );
}

/** Waits until the processes use less than `coreShareMax` of a core for `ms`. */
export async function settle(
  pids: readonly number[],
  { ms, coreShareMax, waitMsMax }: Readonly<Record<'ms' | 'coreShareMax' | 'waitMsMax', number>>,
): Promise<void> {
  for (let waitedMs = 0; waitedMs < waitMsMax; waitedMs += ms) {
    const before = cpuUs(pids);
    await sleep(ms);
    if (cpuUs(pids) - before < coreShareMax * ms * 1000) return;
  }
}

/** The main thread has the id of its process. */
export function threadCpuUs(pid: number, thread: number | string = pid): number {
  // schedstat counts nanoseconds. The 10 ms ticks of /proc/<pid>/stat are too coarse for short runs.
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1')) / 1000;
}

/** Returns the busy time (steal included) and the total time of all CPUs, in microseconds. */
export function machineCpuUs(): { readonly busyUs: number; readonly allUs: number } {
  // user nice system idle iowait irq softirq steal; the remaining columns are included in user.
  const line = /^cpu +(.*)$/m.exec(readFileSync('/proc/stat', 'latin1'))?.[1] ?? '';
  const ticks = line.split(' ').slice(0, 8).map(Number);
  const idle = (ticks[3] ?? 0) + (ticks[4] ?? 0);
  return { busyUs: (sum(ticks) - idle) * usPerTick, allUs: sum(ticks) * usPerTick };
}

/** Returns resident memory in MiB: all of it, the anonymous part, or the mapped files, which the kernel can reclaim. */
export function residentMiB(pid: number, field: 'VmRSS' | 'RssAnon' | 'RssFile'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  return Number(new RegExp(String.raw`${field}:\s+(\d+) kB`).exec(status)?.[1] ?? 0) / 1024;
}
