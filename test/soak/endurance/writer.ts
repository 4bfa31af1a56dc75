/** Makes values, and records the outcome and the latency of each write. */
import { setTimeout as sleep } from 'node:timers/promises';
import { KvorumError } from '../../../base/errors.ts';
import type { WriteOutcome } from '../../../base/errors.ts';
import type { Random } from '../../../base/random.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { checkWriteError } from './checks.ts';
import { Model } from './model.ts';
import type { Effect } from './model.ts';
import type { Run } from './run.ts';

const poolWords = 4 * 2 ** 20;
const pauseAfterErrorMs = 100;
const silenceMsMax = 120_000;

export type Range = readonly [min: number, max: number];

export class Writer {
  readonly model = new Model();
  readonly random: Random;
  readonly #run: Run;
  /** Values are slices of this: cheap to make, and incompressible. */
  readonly #pool: Uint8Array;
  readonly #failingSince = new Map<string, number>();

  constructor(run: Run, seed: number) {
    this.#run = run;
    this.random = seededRandom(seed);
    const words = new Uint32Array(poolWords).map(() => this.random.next() * 2 ** 32);
    this.#pool = new Uint8Array(words.buffer);
  }

  between([min, max]: Range): number {
    return min + Math.floor(this.random.next() * (max - min));
  }

  value(sizes: Range): Uint8Array {
    const size = this.between(sizes);
    const start = this.between([0, this.#pool.length - size]);
    this.#run.count('MB', size / 1e6);
    return this.#pool.slice(start, start + size);
  }

  /** Returns true if the write is known to be applied. */
  async record(
    kind: string,
    effects: readonly Effect[],
    write: Promise<{ readonly ok: boolean }>,
  ): Promise<boolean> {
    const startedAt = performance.now();
    let outcome: WriteOutcome | 'applied';
    try {
      outcome = (await write).ok ? 'applied' : 'not-applied';
      this.#failingSince.delete(kind);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      outcome = error.outcome;
      this.#onError(kind, error);
      await sleep(pauseAfterErrorMs);
    }
    const ms = performance.now() - startedAt;
    this.#run.quarter?.addLatency(kind, ms);
    this.#run.recent.addLatency(kind, ms);
    if (outcome === 'applied') this.#run.count(kind, effects.length);
    this.model.record(effects, outcome);
    return outcome === 'applied';
  }

  #onError(kind: string, error: KvorumError): void {
    this.#run.abortOn(checkWriteError(error));
    this.#run.count(error.code, 1);
    const since = this.#failingSince.get(kind) ?? performance.now();
    this.#failingSince.set(kind, since);
    if (performance.now() - since > silenceMsMax)
      this.#run.abortOn([`every ${kind} has failed for ${silenceMsMax} ms: ${error.message}`]);
  }
}
