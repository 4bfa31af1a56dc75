import type { Engine, EngineWrite } from '../../../storage/engine/engine.ts';
import type { MemoryEngineContents } from '../../../storage/engine/memory-engine.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';

/** An engine whose writes block, while `isHolding`, until the test releases or fails them. */
export class HeldEngine implements Engine {
  readonly #engine: MemoryEngine;
  isHolding = true;
  #release: ((failure: Error | undefined) => void) | undefined;
  /** A release that came before its write. */
  #early: { readonly failure: Error | undefined } | undefined;

  constructor(contents: MemoryEngineContents) {
    this.#engine = new MemoryEngine(contents);
  }

  get(key: string): string | undefined {
    return this.#engine.get(key);
  }

  async fetch(key: string): Promise<string | undefined> {
    return await this.#engine.fetch(key);
  }

  mayBlock(): boolean {
    return this.#engine.mayBlock();
  }

  snapshot(): ReturnType<Engine['snapshot']> {
    return this.#engine.snapshot();
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    if (this.isHolding) {
      const early = this.#early;
      this.#early = undefined;
      const failure =
        early === undefined
          ? await new Promise<Error | undefined>((resolve) => {
              this.#release = resolve;
            })
          : early.failure;
      if (failure !== undefined) throw failure;
    }
    await this.#engine.write(writes);
  }

  /** Releases the blocked write, or else the next one. */
  release(failure?: Error): void {
    if (this.#release === undefined) this.#early = { failure };
    else this.#release(failure);
    this.#release = undefined;
  }

  async close(): Promise<void> {
    await this.#engine.close();
  }
}
