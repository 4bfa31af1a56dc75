/**
 * Lets a scan skip the engine's records at the head of its range if the memtables have replaced them all. A program
 * that keeps deleting the first keys of a range would otherwise read every deleted record again until the checkpoint.
 *
 * A memtable never loses a key, so no write invalidates a run. Only a checkpoint can, by storing a key inside it.
 */
import type { LogIndex } from '../../../base/brand.ts';
import type { EngineRange } from '../../engine/engine.ts';
import type { Memtable } from '../memtable/memtable.ts';
import type { KeyText } from '../model/keyspace.ts';

/** A shorter run is cheap to read again. */
const recordsMin = 32;
/** Further ranges get no run until the next checkpoint. */
const runsMax = 1024;

/** From `index` on, the memtables have a version of each of the engine's keys up to and including `last`. */
type Run = { readonly last: KeyText; readonly index: LogIndex };

export class ShadowedRuns {
  readonly #runs = new Map<string, Run>();
  /** The origins of the runs that a scan has needed since the last checkpoint. */
  readonly #used = new Set<string>();

  /** Returns the runs for views without the memtable `written`. They now skip its deletion markers in the engine. */
  after(written: Memtable): ShadowedRuns {
    const next = new ShadowedRuns();
    if (this.#used.size === 0 || !written.sortSome()) return next;
    for (const [origin, run] of this.#runs) {
      const [start, end] = origin.startsWith('<')
        ? [run.last, origin.slice(1)]
        : [origin.slice(1), `${run.last}\0`];
      const key = written.keyAt(written.seek(start));
      if (this.#used.has(origin) && (key === undefined || key >= end)) next.#runs.set(origin, run);
    }
    return next;
  }

  /** Returns the part of `range` in which a view at `index` needs the engine. It may be empty. */
  narrow(range: EngineRange, index: LogIndex): EngineRange {
    if (this.#runs.size === 0 || range.parts !== undefined) return range;
    const origin = originOf(range);
    const run = this.#runs.get(origin);
    if (run === undefined || run.index > index) return range;
    this.#used.add(origin);
    return range.reverse ? { ...range, end: run.last } : { ...range, start: `${run.last}\0` };
  }

  /** Records that a scan of `range` began with `count` replaced records. */
  add(range: EngineRange, run: Run, count: number): void {
    // Such a scan has not seen the records between its parts.
    if (range.parts !== undefined) return;
    const origin = originOf(range);
    const known = this.#runs.get(origin);
    if (known === undefined) {
      if (count >= recordsMin && this.#runs.size < runsMax) this.#runs.set(origin, run);
    } else if (range.reverse ? run.last < known.last : run.last > known.last)
      this.#runs.set(origin, run);
  }
}

function originOf({ start, end, reverse }: EngineRange): string {
  return reverse ? `<${end}` : `>${start}`;
}
