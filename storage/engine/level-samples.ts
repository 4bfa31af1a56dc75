/**
 * Samples of LevelDB's reads and writes, for `compaction/`. LevelDB tells neither how many dead records
 * an iterator has passed, nor what its memtable holds.
 */
import type { Clock } from '../../base/clock.ts';
import type { EngineIterator, EngineRange, EngineWrite } from './engine.ts';

/** A sample is ready once reads have taken this long. */
const readyMs = 30;
/** Gives a read a chance even if the clock is too coarse for it. */
const readMsMin = 0.01;
const writesPerSample = 32;
/** What a small record takes in LevelDB's memtable. */
const smallRecordBytes = 64;
/**
 * One in so many sampled keys becomes a hint, and so many hints are kept. It takes about a thousand deletions to make a
 * table worth a rewrite. A put rarely shrinks its value.
 */
const hintRules = { delete: { gap: 4, countMax: 256 }, put: { gap: 32, countMax: 16 } };

/** One call of `next` on the rest of a range. It stands for `weight` reads. */
export type SampledRead = {
  readonly range: EngineRange;
  readonly countMax: number;
  readonly weight: number;
};

/** Keeps one read, with a chance in proportion to its duration. Slowing all reads alike changes no weight. */
export class ReadSample {
  /** Called after each read while a sample is ready. */
  onReady: (() => void) | undefined;
  readonly #clock: Clock;
  #kept: (Omit<SampledRead, 'weight'> & { readonly ms: number }) | undefined;
  #totalMs = 0;
  #count = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get ready(): SampledRead | undefined {
    if (this.#kept === undefined || this.#totalMs < readyMs) return undefined;
    const { range, countMax, ms } = this.#kept;
    return { range, countMax, weight: this.#totalMs / ms };
  }

  clear(): void {
    this.#kept = undefined;
    this.#totalMs = 0;
  }

  observe(iterator: EngineIterator, { start, end, reverse }: EngineRange): EngineIterator {
    const whole = { start, end, reverse };
    let last: string | undefined;
    return {
      next: async (countMax) => {
        const startedAt = this.#clock.monotonic();
        const pairs = await iterator.next(countMax);
        const ms = Math.max(readMsMin, this.#clock.monotonic() - startedAt);
        this.#totalMs += ms;
        if (fractionOf(this.#count++) * this.#totalMs < ms) {
          const range = last === undefined ? whole : rangeAfter(whole, last);
          this.#kept = { range, countMax, ms };
        }
        last = pairs.at(-1)?.[0] ?? last;
        if (this.#totalMs >= readyMs) this.onReady?.();
        return pairs;
      },
      close: () => iterator.close(),
    };
  }
}

/** The keys of some recent puts and deletions. LevelDB may have flushed these on its own since. */
export class WriteSample {
  /** All writes since the engine was opened. */
  deleteCount = 0;
  putCount = 0;
  readonly #hints: Record<EngineWrite['kind'], string[]> = { delete: [], put: [] };
  /** Enough keys to stand for a full memtable. */
  readonly #keysMax: number;
  #keys: string[] = [];
  #count = 0;
  #gap = 0;

  constructor(writeBufferBytes: number) {
    this.#keysMax = Math.ceil(writeBufferBytes / smallRecordBytes / writesPerSample);
  }

  add(write: EngineWrite): void {
    if (write.kind === 'put') this.putCount += 1;
    else this.deleteCount += 1;
    if (this.#gap-- > 0) return;
    this.#gap = Math.floor(fractionOf(this.#count) * (2 * writesPerSample - 1));
    this.#keys[this.#count++ % this.#keysMax] = write.key;
    const [hints, { gap, countMax }] = [this.#hints[write.kind], hintRules[write.kind]];
    const draw = gap * fractionOf(this.putCount + this.deleteCount);
    if (draw < 1)
      hints[hints.length < countMax ? hints.length : Math.floor(draw * countMax)] = write.key;
  }

  /** Returns some keys that were written since the last call. The tables that hold these keys may have new garbage. */
  takeHints(): readonly string[] {
    return [...this.#hints.delete.splice(0), ...this.#hints.put.splice(0)];
  }

  clear(): void {
    this.#keys = [];
    this.#count = 0;
  }

  /** Estimates the writes in [start, end). */
  countIn({ start, end }: Pick<EngineRange, 'start' | 'end'>): number {
    return writesPerSample * this.#keys.filter((key) => key >= start && key < end).length;
  }
}

/** Returns the part of `range` that follows `key` in scan order. */
export function rangeAfter({ start, end, reverse }: EngineRange, key: string): EngineRange {
  return reverse ? { start, end: key, reverse } : { start: `${key}\0`, end, reverse };
}

/** Hashes a count into [0, 1), so that a sample follows no rhythm of the workload. */
export function fractionOf(count: number): number {
  const mixed = Math.imul(count, 0x9e_37_79_b1);
  return (Math.imul(mixed ^ (mixed >>> 15), 0x9e_37_79_b1) >>> 0) / 2 ** 32;
}
