/**
 * Maps log indexes, in which the models count, to the stamps in versionstamps and ids (N-10). It takes only the size of a
 * jump from the product: the model decides when versionstamps jump, and forgets no jump.
 */
import type { Entry } from '../../../../raft/index.ts';
import { jump, noJumps, readingOf, type Command } from '../../../../storage/index.ts';
import { indexOfVersionstamp, versionstampAt } from './model-key.ts';

export class StampModel {
  /** The entries that jumped, oldest first. */
  readonly #landings = [{ index: 0, stamp: 0 }];
  #jumps: ReturnType<typeof jump> | undefined;
  #isEnabled = false;

  /** Call it first for each entry. `now` is its log time. */
  apply(entry: Entry, command: Command | undefined, now: number): void {
    const { index, term } = entry;
    const isRise = command?.kind === 'raiseClusterVersion' && command.term === term;
    const reading = this.#isEnabled ? readingOf(entry) : isRise ? command.reading : undefined;
    this.#isEnabled ||= isRise;
    if (reading === undefined) return;
    this.#jumps = jump(this.#jumps ?? noJumps(index, isRise ? 0 : now), index, reading);
    this.#landings.push({ index, stamp: index + (this.#jumps.steps.at(-1)?.offset ?? 0) });
  }

  stampAt(index: number): number {
    const landing = this.#landings.findLast((each) => each.index <= index);
    return landing === undefined ? index : landing.stamp + (index - landing.index);
  }

  /** Returns NaN for a stamp that was jumped over, which then matches nothing. */
  indexAt(stamp: number): number {
    const landing = this.#landings.findLast((each) => each.stamp <= stamp);
    const index = landing === undefined ? stamp : landing.index + (stamp - landing.stamp);
    return this.stampAt(index) === stamp ? index : Number.NaN;
  }

  /** Returns the index of the entry that holds the commit. */
  indexOf(versionstamp: Uint8Array): number {
    return this.indexAt(indexOfVersionstamp(versionstamp));
  }

  versionstampAt(index: number): Uint8Array {
    return versionstampAt(this.stampAt(index));
  }
}
