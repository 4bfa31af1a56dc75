/**
 * Limits the reads in libuv's thread pool. The pool has one queue for the whole process, so the log's sync would wait
 * behind every read that finds no thread (D-8).
 */

/** libuv's default, which an embedded database must assume. */
const poolThreadsDefault = 4;
/** For the log, checkpoints, manual compactions, compression and name lookups. */
const reservedThreadsMax = 8;

export class ReadThreads {
  #countMax = 0;
  #count = 0;
  /** In order of arrival. Each caller bounds its own reads. */
  readonly #waiting: (() => void)[] = [];

  constructor() {
    this.setPoolSize(poolThreadsDefault);
  }

  get countMax(): number {
    return this.#countMax;
  }

  /** Call before the first read. */
  setPoolSize(threads: number): void {
    this.#countMax = Math.max(1, Math.floor(threads / 2), threads - reservedThreadsMax);
  }

  /** `read` must use one thread at a time. It begins in this turn if a thread is free. */
  async run<Result>(read: () => Promise<Result>): Promise<Result> {
    if (this.#count < this.#countMax) this.#count += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await read();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#count -= 1;
      else next();
    }
  }
}

/** Shared by all databases of the process, as the pool is. */
export const readThreads: ReadThreads = new ReadThreads();
