/**
 * Decides which tables or value files to survey next, so that the work follows the garbage and not the size of the
 * state. Suspects go first. The other files come in a shuffled round, which advances only on credit: a little at the
 * start, more for each find, and a trickle that ends the round within a week. Only a write leads to another round.
 */
import type { Clock } from '../../base/clock.ts';
import { fractionOf } from '../engine/level-samples.ts';

/** A start surveys this many files. A state that has no more is surveyed as a whole after each write. */
const firstCount = 16;
/** These two bound the work that is left when the writes end, unless that work finds garbage. */
const creditMax = 256;
const suspectsMax = 1024;
const creditPerFind = 2;
const roundMsMax = 7 * 24 * 60 * 60 * 1000;
const trickleMsMax = 60_000;

export class SurveyQueue {
  readonly #files: () => ReadonlyMap<number, unknown>;
  readonly #clock: Pick<Clock, 'monotonic' | 'wall'>;
  readonly #suspects = new Set<number>();
  #round: number[] = [];
  #needsRound = true;
  #credit = firstCount;
  #creditedAt: number;

  /** `files` returns the current files by number. */
  constructor(files: () => ReadonlyMap<number, unknown>, clock: Pick<Clock, 'monotonic' | 'wall'>) {
    this.#files = files;
    this.#clock = clock;
    this.#creditedAt = clock.monotonic();
  }

  /** `credit` is a number of files. */
  onWrite(credit = 0): void {
    this.#needsRound = true;
    this.#earn(credit);
    if (this.#files().size > firstCount) return;
    this.#round = [];
    this.#credit = firstCount;
  }

  onFind(): void {
    this.#earn(creditPerFind);
  }

  /** Returns false if there are too many suspects. The round then gets to the file. */
  suspect(file: number): boolean {
    if (this.#suspects.size < suspectsMax) this.#suspects.add(file);
    return this.#suspects.has(file);
  }

  /** Returns undefined if nothing is due. A suspect may be gone. */
  take(): number | undefined {
    const [suspect] = this.#suspects;
    if (suspect !== undefined) {
      this.#suspects.delete(suspect);
      return suspect;
    }
    const [files, now] = [this.#files(), this.#clock.monotonic()];
    this.#earn((now - this.#creditedAt) / Math.min(trickleMsMax, roundMsMax / files.size));
    this.#creditedAt = now;
    while (this.#credit >= 1) {
      if (this.#round.length === 0 && this.#needsRound) this.#beginRound(files.keys());
      const file = this.#round.pop();
      if (file === undefined) this.#credit = 0;
      else if (files.has(file)) {
        this.#credit -= 1;
        return file;
      }
    }
    return undefined;
  }

  #earn(credit: number): void {
    this.#credit = Math.min(creditMax, this.#credit + credit);
  }

  /** Each start has another order, so that a node that restarts often still gets to every file. */
  #beginRound(files: Iterable<number>): void {
    const [round, seed] = [this.#round, Math.floor(this.#clock.wall())];
    for (const file of files) {
      const at = Math.floor(fractionOf(seed + round.length) * (round.length + 1));
      round.push(round[at] ?? file);
      round[at] = file;
    }
    this.#needsRound = false;
  }
}
