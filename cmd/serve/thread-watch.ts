/** Notices that the main thread limits the node while cores are idle, for `kvorum doctor`. */
import { availableParallelism, cpus } from 'node:os';
import type { NodeDetails } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';

const sampleMs = 10_000;
const busySamplesMin = 3;
const busyShareMin = 0.9;
/** A core counts as idle although this much of it is used. */
const usedShareMax = 0.25;

type CpuTimes = {
  /** The cores that this process may use, which in a container can be fewer than the machine's. */
  readonly cores: number;
  readonly processMs: number;
  readonly machineIdleMs: number;
};

type Deps = {
  readonly clock: Clock;
  /** The total time that the main thread has worked. */
  readonly activeMs: () => number;
  readonly readCpuTimes: () => CpuTimes;
};

export function readCpuTimes(): CpuTimes {
  const { user, system } = process.cpuUsage();
  return {
    cores: availableParallelism(),
    processMs: (user + system) / 1000,
    machineIdleMs: cpus().reduce((sum, { times }) => sum + times.idle, 0),
  };
}

export class ThreadWatch {
  full: NodeDetails['fullThread'];
  readonly #clientThreads: number;
  readonly #deps: Deps;
  #busySamples = 0;
  #timer: Timer;

  constructor(clientThreads: number, deps: Deps) {
    this.#clientThreads = clientThreads;
    this.#deps = deps;
    this.#timer = this.#sampleLater(undefined);
  }

  readonly stop = (): void => this.#timer.cancel();

  #sampleLater(before: CpuTimes | undefined): Timer {
    const { clock, activeMs } = this.#deps;
    const [since, workedMs] = [clock.monotonic(), activeMs()];
    return clock.after(sampleMs, () => {
      const ms = clock.monotonic() - since;
      const isBusy = activeMs() - workedMs >= busyShareMin * ms;
      this.#busySamples = isBusy ? this.#busySamples + 1 : 0;
      // Only then, because it reads a file for each core.
      const after = isBusy ? this.#deps.readCpuTimes() : undefined;
      const idleCores = before && after ? countIdleCores(before, after, ms) : 0;
      const isFull = this.#busySamples >= busySamplesMin && idleCores > 0;
      this.full = isFull ? { idleCores, clientThreads: this.#clientThreads } : undefined;
      this.#timer = this.#sampleLater(after);
    });
  }
}

function countIdleCores(before: CpuTimes, after: CpuTimes, ms: number): number {
  const unused = after.cores - (after.processMs - before.processMs) / ms;
  const idle = (after.machineIdleMs - before.machineIdleMs) / ms;
  return Math.floor(Math.min(unused, idle) + usedShareMax);
}
