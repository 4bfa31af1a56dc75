/**
 * Limits how many client scans read concurrently. One read returns up to 256 KiB and costs the event loop about a
 * millisecond. Hundreds of reads completing in one turn would block everything else, including the leader's heartbeats.
 */
import type { RangeScan, ReadView } from '../../storage/index.ts';
import { scansAtOnceMax } from '../../api/index.ts';

export class ScanScheduler {
  #reading = 0;
  /** Bounded by the number of open views. */
  readonly #waiting: (() => void)[] = [];

  /** Wraps `view` so that its scans wait for a slot before each read, in FIFO order. */
  wrap(view: ReadView): ReadView {
    return {
      appliedIndex: view.appliedIndex,
      scan: (range) => this.#wrapScan(view.scan(range)),
      scanStored: (range) => this.#wrapScan(view.scanStored(range)),
      indexesOf: (database) => view.indexesOf(database),
      verifyIndex: (request) => view.verifyIndex(request),
      close: () => view.close(),
    };
  }

  #wrapScan(scan: RangeScan): RangeScan {
    return {
      next: async (limit) => {
        if (this.#reading < scansAtOnceMax) this.#reading += 1;
        else await new Promise<void>((resolve) => this.#waiting.push(resolve));
        try {
          return await scan.next(limit, this.#requeue);
        } finally {
          this.#releaseSlot();
        }
      },
      close: async () => {
        await scan.close();
      },
    };
  }

  readonly #requeue = async (): Promise<void> => {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      this.#releaseSlot();
    });
  };

  /** Passes the slot directly to the next waiter, so that a later scan cannot take it. */
  #releaseSlot(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#reading -= 1;
    else next();
  }
}
