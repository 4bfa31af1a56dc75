/**
 * Measures time for tests of a guarantee such as "within a second". A guarantee assumes a working machine, so the time
 * for which this process could not run, or could not sync a file, does not count. A slow node delays neither.
 */
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const tickMs = 20;
/** Whatever a tick and its sync take beyond this is a stall. */
const tickMsMax = 40;

export class Stopwatch implements AsyncDisposable {
  readonly #stalls: { readonly from: number; readonly to: number }[] = [];
  #dueAt = Date.now() + tickMsMax;
  #isStopped = false;
  readonly #running = this.#run();

  /** Returns the milliseconds between two values of `Date.now()`, without the stalls. */
  elapsed(from: number, to = Date.now()): number {
    let ms = to - from;
    for (const stall of [...this.#stalls, { from: this.#dueAt, to }])
      ms -= Math.max(0, Math.min(to, stall.to) - Math.max(from, stall.from));
    return ms;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    const folder = await mkdtemp(join(tmpdir(), 'kvorum-stopwatch-'));
    await using file = await open(join(folder, 'probe'), 'w');
    await rm(folder, { recursive: true });
    while (!this.#isStopped) {
      await sleep(tickMs);
      await file.write('x', 0);
      await file.datasync();
      const now = Date.now();
      if (now > this.#dueAt) this.#stalls.push({ from: this.#dueAt, to: now });
      this.#dueAt = now + tickMsMax;
    }
  }
}
