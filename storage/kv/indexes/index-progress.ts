/**
 * Estimates how far a build or a verification has come. Nobody has counted the entries under a prefix, so this compares
 * the bytes of LevelDB's tables before and after the cursor. Not replicated.
 */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { ProgressMeter } from '../../../base/progress-meter.ts';
import type { Engine } from '../../engine/engine.ts';
import { textOfBytes, type KeyText } from '../model/keyspace.ts';
import { contains } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import type { StoredIndex } from './index-record.ts';

/** Tables lack the latest writes, so only the end of the work shows that none is left. */
const shareMax = 0.99;

export type BuildProgress = {
  /** From 0 to 1. */
  readonly progress?: number | undefined;
  readonly remainingMs?: number | undefined;
};

type Deps = {
  readonly clock: Clock;
  readonly engine: () => Pick<Engine, 'tableBytesIn'>;
  readonly find: (database: DatabaseNumber, name: string) => StoredIndex | undefined;
  readonly entryCountOf: (slot: Slot) => number | undefined;
};

export class IndexProgress {
  readonly #deps: Deps;
  /** Each step passes the meter on to the next state of its index. */
  readonly #meters = new WeakMap<StoredIndex, ProgressMeter>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  onChanged(before: StoredIndex | undefined, index: StoredIndex): void {
    if (index.state !== 'building' || index === before) return;
    const meter = (before && this.#meters.get(before)) ?? new ProgressMeter(this.#deps.clock);
    meter.record(index.scanned);
    this.#meters.set(index, meter);
  }

  /** Leaves out what is unknown. */
  async ofBuild(database: DatabaseNumber, name: string): Promise<BuildProgress> {
    const index = this.#deps.find(database, name);
    if (index?.state !== 'building' || index.scanned === 0) return {};
    const { slot, scanned, entries, next } = index;
    const count = this.#deps.entryCountOf(slot) ?? 0;
    // The prefix has at most the entries of its database.
    const least = count > 0 ? scanned / count : undefined;
    const share = (await this.#shareBefore(next, entries)) ?? least;
    if (share === undefined) return {};
    const progress = Math.min(shareMax, share);
    return { progress, remainingMs: this.#meters.get(index)?.remainingMs(scanned / progress) };
  }

  /** The entries and the pointers count as one half each. */
  async ofVerification(
    database: DatabaseNumber,
    name: string,
    cursor: Uint8Array,
  ): Promise<number | undefined> {
    const index = this.#deps.find(database, name);
    if (index === undefined) return undefined;
    const next = textOfBytes(cursor.subarray(4));
    const isSecondHalf = contains(index.pointers, next);
    const share = await this.#shareBefore(next, isSecondHalf ? index.pointers : index.entries);
    return share && (Number(isSecondHalf) + share) / 2;
  }

  /** Returns undefined unless the tables have records on both sides. */
  async #shareBefore(key: KeyText, { start, end }: Span): Promise<number | undefined> {
    const engine = this.#deps.engine();
    // The engine may close meanwhile, and the caller's own read has succeeded.
    const [done = 0, left = 0] = await Promise.all([
      engine.tableBytesIn?.({ start, end: key }),
      engine.tableBytesIn?.({ start: key, end }),
    ]).catch(() => []);
    return done > 0 && left > 0 ? done / (done + left) : undefined;
  }
}
