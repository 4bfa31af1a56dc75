/** Spaces the chunks of one transfer, so that replication and clients are not starved (S-4). */
import type { SnapshotSource } from '../../raft/index.ts';

/**
 * Reading and sending take at most `share` of the time, so a node with a busy disk or thread sends more slowly. The rates
 * are in MiB/s. They have a floor, so that a node that stays busy can be replaced too.
 */
type Pace = { readonly share: number; readonly slowest: number; readonly fastest: number };

const ofRecords: Pace = { share: 1 / 8, slowest: 6, fastest: 16 };
const ofFiles: Pace = { share: 1 / 2, slowest: 12, fastest: 1024 };
/** Its `fastest` is where the limit starts, and the lowest that the limit gets. */
const besideWrites: Pace = { share: 1 / 4, slowest: 12, fastest: 24 };
/** It applies for this long after an entry. */
const quietMs = 25;

/** The limit changes once in this many chunks. They span whole files, so some chunk does not wait for a sync. */
const periodChunks = 32;
/** If every chunk of a period waits this long, a queue stands on the link or at the receiver. Entries would wait in it too. */
const queuedMsMax = 10;
const limitFactors = { up: 1.125, down: 0.7 };
/** Smaller chunks would understate the time of an idle link. */
const timedBytesMin = 512 * 1024;

export class SnapshotPace {
  readonly #source: Pick<SnapshotSource, 'meta' | 'lastApplied'>;
  #besideWrites = besideWrites;
  /** As of the previous chunk. */
  #lastApplied: number | undefined;
  #appliedAt = -Infinity;
  /** The unacknowledged chunks, by number. */
  readonly #sentAt = new Map<number, number>();
  /** The shortest time until an acknowledgement. */
  #leastMs = Infinity;
  #period = { count: 0, leastMs: Infinity };

  constructor(source: Pick<SnapshotSource, 'meta' | 'lastApplied'>) {
    this.#source = source;
    this.#lastApplied = source.lastApplied?.();
  }

  /** Returns the time from `readAt` to the start of the next chunk. */
  onSent(number: number, bytes: number, readAt: number, now: number): number {
    if (this.#source.meta.isFiles !== true) return paceMs(bytes, now - readAt);
    if (bytes >= timedBytesMin) this.#sentAt.set(number, now);
    const before = this.#lastApplied;
    this.#lastApplied = this.#source.lastApplied?.();
    if (this.#lastApplied !== before) this.#appliedAt = now;
    return paceMs(
      bytes,
      now - readAt,
      now - this.#appliedAt > quietMs ? ofFiles : this.#besideWrites,
    );
  }

  onAcknowledged(number: number, now: number): void {
    const sentAt = this.#sentAt.get(number);
    if (sentAt === undefined) return;
    this.#sentAt.delete(number);
    const period = this.#period;
    period.count += 1;
    period.leastMs = Math.min(period.leastMs, now - sentAt);
    if (period.count < periodChunks) return;
    this.#period = { count: 0, leastMs: Infinity };
    this.#leastMs = Math.min(this.#leastMs, period.leastMs);
    const isQueued = period.leastMs - this.#leastMs > queuedMsMax;
    const limit = this.#besideWrites.fastest * limitFactors[isQueued ? 'down' : 'up'];
    const fastest = Math.min(Math.max(limit, besideWrites.fastest), ofFiles.fastest);
    this.#besideWrites = { ...besideWrites, fastest };
  }
}

/** Returns the time from the start of a chunk, which took `readMs` to read, to the start of the next. */
export function paceMs(bytes: number, readMs: number, pace: Pace = ofRecords): number {
  const msAt = (rate: number): number => (bytes / (rate * 1024 * 1024)) * 1000;
  return Math.min(Math.max(readMs / pace.share, msAt(pace.fastest)), msAt(pace.slowest));
}
