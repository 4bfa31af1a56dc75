/**
 * Lets one write at a time reach the engine (D-4). If two batches overlapped, a crash could keep the later batch without
 * the earlier, and the engine would hold no prefix of the log. A snapshot install, which replaces the engine, holds the
 * lock too.
 */
import { invariant } from '../../base/invariant.ts';

type Deps = {
  /** Called in the turn in which a successful write frees the lock. */
  readonly onFree: () => void;
  readonly onFailure: (error: unknown) => void;
};

export class WriteLock {
  readonly #deps: Deps;
  #writing: Promise<void> | undefined;
  #installing: Promise<void> | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** The write in progress. Neither this promise nor `installing` rejects. */
  get writing(): Promise<void> | undefined {
    return this.#writing;
  }

  get installing(): Promise<void> | undefined {
    return this.#installing;
  }

  get holder(): Promise<void> | undefined {
    return this.#writing ?? this.#installing;
  }

  /** Starts `write` at once. `onWritten` runs before the next write can start. Never rejects. */
  run(write: () => Promise<void>, onWritten?: () => void): Promise<void> {
    invariant(this.#writing === undefined, 'a write to the engine is already in progress');
    this.#writing = write().then(
      () => this.#release(onWritten),
      (error: unknown) => {
        this.#writing = undefined;
        this.#deps.onFailure(error);
      },
    );
    return this.#writing;
  }

  /** Like `run`, but skips the write if the lock is held. */
  async tryRun(write: () => Promise<void>): Promise<void> {
    if (this.holder === undefined) await this.run(write);
  }

  /** Calls `next` in a turn in which the lock is free. After a mere `await`, another waiter might have taken the lock. */
  async whenIdle(next: () => Promise<void>): Promise<void> {
    while (this.holder !== undefined) await this.holder;
    await next();
  }

  /** Holds the lock from now until `replace` ends, and calls `replace` after the write in progress. */
  async install(replace: () => Promise<void>): Promise<void> {
    invariant(this.#installing === undefined, 'a snapshot install is already in progress');
    const installing = Promise.resolve(this.#writing).then(replace);
    this.#installing = installing.catch(() => undefined);
    try {
      await installing;
    } catch (error) {
      this.#deps.onFailure(error);
      throw error;
    } finally {
      this.#installing = undefined;
    }
  }

  #release(onWritten?: () => void): void {
    this.#writing = undefined;
    onWritten?.();
    this.#deps.onFree();
  }
}
