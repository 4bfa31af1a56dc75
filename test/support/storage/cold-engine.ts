import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';

/** While cold, its fetches wait for the test. Each returns the value from when it began, the oldest that it may. */
export class ColdEngine extends MemoryEngine {
  isCold = false;
  /** The keys that were looked up directly while the engine was cold. */
  readonly blocked: string[] = [];
  readonly pending: { readonly key: string; readonly end: (error?: Error) => void }[] = [];

  override get(key: string): string | undefined {
    if (this.isCold) this.blocked.push(key);
    return super.get(key);
  }

  override mayBlock(): boolean {
    return !this.isCold;
  }

  override async fetch(key: string): Promise<string | undefined> {
    const value = super.fetch(key);
    if (!this.isCold) return await value;
    await new Promise<void>((resolve, reject) => {
      this.pending.push({ key, end: (error) => (error === undefined ? resolve() : reject(error)) });
    });
    return await value;
  }

  /** Ends the pending fetches, lets their callers go on, and returns the keys. */
  async step(error?: Error): Promise<readonly string[]> {
    const ended = this.pending.splice(0);
    for (const { end } of ended) end(error);
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    return ended.map(({ key }) => key);
  }

  /** Takes steps until `work` settles. */
  async finish<T>(work: Promise<T>): Promise<T> {
    const progress = { isDone: false };
    void Promise.allSettled([work]).then(() => (progress.isDone = true));
    while (!progress.isDone) await this.step();
    return await work;
  }
}
