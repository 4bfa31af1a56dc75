/**
 * Limits how many client scans read concurrently. One read returns up to 256 KiB and costs the event loop about a
 * millisecond. Hundreds of reads completing in one turn would block everything else, including the leader's heartbeats.
 *
 * Much of a small read's cost is waking a thread and writing to a socket. So while reads are small and quick, more of
 * them run at once, and those of one turn respond together.
 *
 * Databases take turns, and a heavy one (usage/activity.ts) has one read at a time, and rests after a slow one.
 */
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { ListedEntry, RangeScan, ReadView } from '../../storage/index.ts';
import { limits, scansAtOnceMax } from '../../api/index.ts';
import { restMsOf } from '../usage/activity.ts';

/** A small read has at most one in this many of a full read's entries and bytes. */
const smallReadsPerSlot = 4;
/** Slow reads must not queue in the thread pool, where the log's writes would wait behind them. */
const quickMsMax = 100;
/** A heavy database's read is slow above this. */
const heavyReadMsMax = 2;
/** Scans of stored records take their turns together. */
const noDatabase = -1;

export class ScanScheduler {
  readonly #clock: Clock;
  readonly #isHeavy: (database: number) => boolean;
  /** Only counts. */
  readonly #reading = new FairShare(Infinity);
  /** Each small and quick read adds a slot, and any other takes all added ones away. */
  #slots: number = scansAtOnceMax;
  readonly #resting = new Set<number>();
  #turnEnd: Promise<void> | undefined;
  /** By database, in the order of their turns. No queue is empty. Bounded by the number of open views. */
  readonly #waiting = new Map<number, (() => void)[]>();

  constructor(clock: Clock, isHeavy: (database: number) => boolean = () => false) {
    this.#isHeavy = isHeavy;
    this.#clock = clock;
  }

  /** Wraps `view` so that its scans wait for a slot before each read. */
  wrap(view: ReadView): ReadView {
    return {
      appliedIndex: view.appliedIndex,
      scan: (range) => this.#wrapScan(view.scan(range), range.database),
      scanStored: (range) => this.#wrapScan(view.scanStored(range), noDatabase),
      indexesOf: (database) => view.indexesOf(database),
      verifyIndex: (request) => view.verifyIndex(request),
      close: () => view.close(),
    };
  }

  #wrapScan(scan: RangeScan, database: number): RangeScan {
    const requeue = async (): Promise<void> => {
      this.#slots = scansAtOnceMax;
      const turn = this.#awaitTurn(database);
      this.#releaseSlot(database);
      await turn;
    };
    return {
      next: async (limit) => {
        if (!this.#waiting.has(database) && this.#hasSlot(database)) this.#reading.add(database, 1);
        else await this.#awaitTurn(database);
        try {
          const startedAt = this.#clock.monotonic();
          const entries = await scan.next(limit, requeue);
          if (!this.#resting.has(database) && this.#isHeavy(database))
            this.#rest(database, startedAt);
          this.#slots =
            isSmall(entries) && this.#clock.monotonic() < startedAt + quickMsMax
              ? Math.min(this.#slots + 1, smallReadsPerSlot * scansAtOnceMax)
              : scansAtOnceMax;
          if (this.#reading.total > scansAtOnceMax) await this.#endOfTurn();
          return entries;
        } finally {
          this.#releaseSlot(database);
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

  /** A read is timed to the end of the turn, which includes encoding and sending its entries. */
  #rest(database: number, startedAt: number): void {
    const clock = this.#clock;
    const resume = (): void => {
      this.#resting.delete(database);
      this.#passSlots();
    };
    this.#resting.add(database);
    clock.soon(() => {
      const excessMs = clock.monotonic() - startedAt - heavyReadMsMax;
      if (excessMs > 0) clock.after(restMsOf(excessMs), resume);
      else resume();
    });
  }

  #hasSlot(database: number): boolean {
    if (this.#reading.total >= this.#slots || this.#resting.has(database)) return false;
    return this.#reading.heldBy(database) === 0 || !this.#isHeavy(database);
  }

  #awaitTurn(database: number): Promise<void> {
    return new Promise((resolve) => {
      const queue = this.#waiting.get(database);
      if (queue === undefined) this.#waiting.set(database, [resolve]);
      else queue.push(resolve);
    });
  }

  #releaseSlot(database: number): void {
    this.#reading.add(database, -1);
    this.#passSlots();
  }

  /** Passes free slots directly to the waiters, so that a later scan cannot take them. */
  #passSlots(): void {
    // The loop also visits the queues that it moves to the end.
    for (const [database, queue] of this.#waiting) {
      if (this.#reading.total >= this.#slots) return;
      if (!this.#hasSlot(database)) continue;
      this.#reading.add(database, 1);
      queue.shift()?.();
      this.#waiting.delete(database);
      if (queue.length > 0) this.#waiting.set(database, queue);
    }
  }
}

function isSmall(entries: readonly ListedEntry[]): boolean {
  if (smallReadsPerSlot * entries.length > limits.listChunkEntriesMax) return false;
  let bytes = 0;
  for (const { key, record } of entries) bytes += key.length + record.length;
  return smallReadsPerSlot * bytes <= limits.listChunkBytesMax;
}
