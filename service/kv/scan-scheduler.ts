/**
 * Limits how many client scans read concurrently. One read returns up to 256 KiB and costs the event loop about a
 * millisecond. Hundreds of reads completing in one turn would block everything else, including the leader's heartbeats.
 *
 * Much of a small read's cost is waking a thread and writing to a socket. So while reads are small and quick, more of
 * them run at once, and those of one turn respond together.
 *
 * Databases are served round-robin by cost: one read, or several small ones. Users share a lane, as in base/fair-queue.ts.
 */
import type { Clock } from '../../base/clock.ts';
import { laneKeyOf, newLane, type Lane } from '../../base/fair-queue.ts';
import type { ListedEntry, RangeScan, ReadView } from '../../storage/index.ts';
import { limits, scansAtOnceMax } from '../../api/index.ts';

/** A small read has at most one in this many of a full read's entries and bytes. */
const smallReadsPerSlot = 4;
/** Slow scans must leave threads to the lookups of gets and of apply. */
const quickMsMax = 100;
/** Scans of stored records share one lane. */
const noDatabase = -1;

type Queue = { readonly reads: Lane<() => void>; wasLastReadSmall: boolean };

export class ScanScheduler {
  readonly #clock: Clock;
  #readingCount = 0;
  /** Each small and quick read adds a slot, and any other takes all added ones away. */
  #slots: number = scansAtOnceMax;
  #turnEnd: Promise<void> | undefined;
  /** By lane, the next to be served first. No queue is empty. Bounded by the number of open views. */
  readonly #waiting = new Map<number, Queue>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Wraps `view` so that its scans wait for a slot before each read. */
  wrap(view: ReadView, user: string | undefined): ReadView {
    return {
      appliedIndex: view.appliedIndex,
      scan: (range) => this.#wrapScan(view.scan(range), range.database, user),
      setIdleSince: (time) => view.setIdleSince?.(time),
      get: (database, key) => view.get(database, key),
      scanStored: (range) => this.#wrapScan(view.scanStored(range), noDatabase, undefined),
      indexesOf: (database) => view.indexesOf(database),
      verifyIndex: (request) => view.verifyIndex(request),
      close: () => view.close(),
    };
  }

  #wrapScan(scan: RangeScan, database: number, user: string | undefined): RangeScan {
    const requeue = async (): Promise<void> => {
      this.#slots = scansAtOnceMax;
      const slot = this.#awaitSlot(database, user);
      this.#releaseSlot();
      await slot;
    };
    return {
      next: async (limit) => {
        if (this.#waiting.size === 0 && this.#readingCount < this.#slots) this.#readingCount += 1;
        else await this.#awaitSlot(database, user);
        try {
          const startedAt = this.#clock.monotonic();
          const entries = await scan.next(limit, requeue);
          const isCheap = isSmall(entries) && this.#clock.monotonic() < startedAt + quickMsMax;
          const queue = this.#waiting.get(laneKeyOf(database, user));
          if (queue !== undefined) queue.wasLastReadSmall = isCheap;
          this.#slots = isCheap
            ? Math.min(this.#slots + 1, smallReadsPerSlot * scansAtOnceMax)
            : scansAtOnceMax;
          if (this.#readingCount > scansAtOnceMax) await this.#endOfTurn();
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

  #awaitSlot(database: number, user: string | undefined): Promise<void> {
    return new Promise((resolve) => {
      const key = laneKeyOf(database, user);
      const queue: Queue = this.#waiting.get(key) ?? {
        reads: newLane(user),
        wasLastReadSmall: false,
      };
      queue.reads.add(resolve, user);
      this.#waiting.set(key, queue);
    });
  }

  /** Passes free slots directly to the waiters, so that a later scan cannot take them. */
  #releaseSlot(): void {
    this.#readingCount -= 1;
    // The loop also visits the queues that it moves to the end.
    for (const [key, queue] of this.#waiting) {
      if (this.#readingCount >= this.#slots) return;
      let count = queue.wasLastReadSmall && this.#waiting.size > 1 ? smallReadsPerSlot : 1;
      for (const start of queue.reads) {
        queue.reads.delete(start);
        this.#readingCount += 1;
        start();
        count -= 1;
        if (count === 0) break;
      }
      this.#waiting.delete(key);
      if (queue.reads.size > 0) this.#waiting.set(key, queue);
    }
  }
}

function isSmall(entries: readonly ListedEntry[]): boolean {
  if (smallReadsPerSlot * entries.length > limits.listChunkEntriesMax) return false;
  let bytes = 0;
  for (const { key, record } of entries) bytes += key.length + record.length;
  return smallReadsPerSlot * bytes <= limits.listChunkBytesMax;
}
