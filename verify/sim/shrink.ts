/**
 * Shrinks a failing run while it violates the same rule: ends it at the failure, disables fault kinds, and skips
 * injections, halves first.
 */
import type { RunChoice } from './options.ts';
import type { RunResult } from './result.ts';

/** The most runs that shrinking may take. */
const attemptsMax = 300;

export type Simulate = (choice: RunChoice) => Promise<RunResult>;

/** Returns the smallest run found that violates the same rule. `failed` must have a finding. */
export async function shrink(failed: RunResult, simulate: Simulate): Promise<RunResult> {
  const shrinker = new Shrinker(failed, simulate);
  await shrinker.shorten();
  await shrinker.dropKinds();
  await shrinker.skipInjections();
  await shrinker.shorten();
  return shrinker.smallest;
}

class Shrinker {
  smallest: RunResult;
  readonly #simulate: Simulate;
  readonly #rule: string | undefined;
  #attempts = 0;

  constructor(failed: RunResult, simulate: Simulate) {
    this.smallest = failed;
    this.#simulate = simulate;
    this.#rule = failed.finding?.rule;
  }

  /** Ends the fault phase just after the finding. */
  async shorten(): Promise<void> {
    const { options, finding } = this.smallest;
    const seconds = Math.ceil(((finding?.at ?? 0) + 1) / 100) / 10;
    if (seconds < options.seconds) await this.#try({ ...options, seconds });
  }

  async dropKinds(): Promise<void> {
    for (const kind of new Set(this.smallest.injections.map((injection) => injection.kind))) {
      const { options } = this.smallest;
      const without = new Set([...options.faults.without, kind]);
      await this.#try({ ...options, faults: { ...options.faults, without } });
    }
  }

  async skipInjections(): Promise<void> {
    for (let size = this.smallest.injections.length; size >= 1; size = Math.floor(size / 2)) {
      for (let start = 0; start < this.smallest.injections.length;) {
        const { options, injections } = this.smallest;
        const left = injections.slice(start, start + size).map(({ number }) => number);
        const skip = new Set([...options.faults.skip, ...left]);
        const isSmaller = await this.#try({ ...options, faults: { ...options.faults, skip } });
        if (!isSmaller) start += size;
      }
    }
  }

  async #try(choice: RunChoice): Promise<boolean> {
    if (this.#attempts >= attemptsMax) return false;
    this.#attempts += 1;
    const result = await this.#simulate(choice);
    if (result.finding?.rule !== this.#rule) return false;
    this.smallest = result;
    return true;
  }
}
