/**
 * Limits how many client scans read concurrently. One read returns up to 256 KiB and costs the event loop about a
 * millisecond. Hundreds of reads completing in one turn would block everything else, including the leader's heartbeats.
 *
 * Much of a small read's cost is waking a thread and writing to a socket. So while reads are small and quick, more of
 * them run at once, and those of one turn respond together.
 */
import type { Clock } from '../../base/clock.ts';
import type { ListedEntry, RangeScan, ReadView } from '../../storage/index.ts';
import { limits, scansAtOnceMax } from '../../api/index.ts';

/** A small read has at most one in this many of a full read's entries and bytes. */
const smallReadsPerSlot = 4;
/** Slow reads must not queue in the thread pool, where the log's writes would wait behind them. */
const quickMsMax = 100;

export class ScanScheduler {
  readonly #clock: Clock;
  #reading = 0;
  /** Each small and quick read adds a slot, and any other takes all added ones away. */
  #slots: number = scansAtOnceMax;
  #turnEnd: Promise<void> | undefined;
  /** Bounded by the number of open views. */
  readonly #waiting: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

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
        if (this.#reading < this.#slots) this.#reading += 1;
        else await new Promise<void>((resolve) => this.#waiting.push(resolve));
        try {
          const slowAt = this.#clock.monotonic() + quickMsMax;
          const entries = await scan.next(limit, this.#requeue);
          this.#slots =
            isSmall(entries) && this.#clock.monotonic() < slowAt
              ? Math.min(this.#slots + 1, smallReadsPerSlot * scansAtOnceMax)
              : scansAtOnceMax;
          if (this.#reading > scansAtOnceMax) await this.#endOfTurn();
          return entries;
        } finally {
          this.#releaseSlot();
        }
      },
      close: async () => {
        await scan.close();
      },
    };
  }

  #endOfTurn(): Promise<void> {
    return (this.#turnEnd ??= new Promise((resolve) => {
      this.#clock.soon(() => {
        this.#turnEnd = undefined;
        resolve();
      });
    }));
  }

  readonly #requeue = async (): Promise<void> => {
    this.#slots = scansAtOnceMax;
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      this.#releaseSlot();
    });
  };

  /** Passes free slots directly to the waiters, so that a later scan cannot take them. */
  #releaseSlot(): void {
    this.#reading -= 1;
    while (this.#reading < this.#slots && this.#waiting.length > 0) {
      this.#reading += 1;
      this.#waiting.shift()?.();
    }
  }
}

function isSmall(entries: readonly ListedEntry[]): boolean {
  if (smallReadsPerSlot * entries.length > limits.listChunkEntriesMax) return false;
  let bytes = 0;
  for (const { key, record } of entries) bytes += key.length + record.length;
  return smallReadsPerSlot * bytes <= limits.listChunkBytesMax;
}
