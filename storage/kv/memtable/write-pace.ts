/**
 * Slows writers down while storage is behind, so that apply need not stop (K-11).
 *
 * LevelDB takes batches at full speed until level 0 has twelve tables, and then none until it has compacted them, which
 * takes many seconds in a large state. Its own slowdown, a millisecond for each batch, is nothing to a checkpoint. So
 * the leader spreads the remaining tables over that time: what apply adds to the memtable is a debt, and proposals wait
 * until the debt is paid. Sizes are in full memtables, each of which makes at most two tables.
 */
import type { Clock } from '../../../base/clock.ts';

/** From this many tables on, LevelDB is compacting, so slower writes leave it no less busy. */
const tablesMin = 4;
/** The time for a memtable at `tablesMin`. It doubles with each table, so a wait of any length takes few tables. */
const firstMemtableMs = 50;
/** The memtables that are spread over a wait as long as the last one. */
const memtablesPerWait = 6;
/** A checkpoint that takes longer is slow for some other reason, and the next memtable must last until it ends. */
const checkpointMsMax = 1000;
/** A shorter delay is carried over, so that small writes pass. */
const delayMsMin = 10;
/** Well within a call's timeout. A debt beyond it is forgiven. */
export const proposalDelayMsMax = 4000;
const pollMs = 20;
/** Nobody watched the tables during a longer gap. */
const gapMsMax = 1000;

type Deps = {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly countLevel0: () => number;
  /** Of the active memtable; 1 if it is full. */
  readonly fullness: () => number;
  /** The write to the engine that is in progress. */
  readonly writing: () => Promise<void> | undefined;
};

export class WritePace {
  readonly #deps: Deps;
  #debt = 0;
  #paidAt = 0;
  #heldMs = 0;
  #isHolding = false;
  #tables = 0;
  #polledAt = -Infinity;
  /** How long level 0 has waited for its compaction, and how long it did the last time. */
  #waitedMs = 0;
  #lastWaitMs = 0;
  #writing: Promise<void> | undefined;
  #writingSince = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  onApplied(memtables: number): void {
    this.#debt += memtables;
  }

  /** See `StateMachine.proposalDelayMs`. */
  delayMs(): number {
    const now = this.#deps.clock.monotonic();
    const elapsedMs = now - this.#paidAt;
    this.#paidAt = now;
    if (now - this.#polledAt >= pollMs) this.#poll(now);
    const memtableMs = Math.max(this.#msForTables(), this.#msForCheckpoint(now));
    this.#heldMs = this.#isHolding ? this.#heldMs + elapsedMs : 0;
    const owedMs = Math.min(this.#debt * memtableMs, proposalDelayMsMax) - elapsedMs;
    const delayMs = Math.min(owedMs, proposalDelayMsMax - this.#heldMs);
    this.#debt = delayMs > 0 ? delayMs / memtableMs : 0;
    this.#isHolding = delayMs >= delayMsMin;
    return this.#isHolding ? Math.min(delayMs, pollMs) : 0;
  }

  #poll(now: number): void {
    const tables = this.#deps.countLevel0();
    if (this.#tables >= tablesMin) this.#waitedMs += Math.min(now - this.#polledAt, gapMsMax);
    if (tables < this.#tables) [this.#lastWaitMs, this.#waitedMs] = [this.#waitedMs, 0];
    this.#tables = tables;
    this.#polledAt = now;
  }

  #msForTables(): number {
    if (this.#tables < tablesMin) return 0;
    const waitMs = Math.max(this.#lastWaitMs, this.#waitedMs);
    return Math.max(firstMemtableMs * 2 ** (this.#tables - tablesMin), waitMs / memtablesPerWait);
  }

  /** Assumes that the checkpoint is late by as much again. */
  #msForCheckpoint(now: number): number {
    const writing = this.#deps.writing();
    if (writing === undefined || writing !== this.#writing) this.#writingSince = now;
    this.#writing = writing;
    const lateMs = now - this.#writingSince - checkpointMsMax;
    return lateMs <= 0 ? 0 : lateMs / Math.max(1 - this.#deps.fullness(), 1 / 16);
  }
}
