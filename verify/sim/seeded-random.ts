/** Seeded randomness, so that a failure can be replayed. */
import type { Random } from '../../base/random.ts';

/** Mulberry32: 32 bits of state, good enough to choose victims and operations. */
export function seededRandom(seed: number): Random {
  return new Mulberry(seed);
}

class Mulberry implements Random {
  /** Signed, so that V8 does not box it. */
  #state: number;

  constructor(seed: number) {
    this.#state = seed | 0;
  }

  next(): number {
    const state = (this.#state + 0x6d_2b_79_f5) | 0;
    this.#state = state;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }
}

/** Picks one item of the non-empty `list`. */
export function pick<T>(random: Random, list: readonly T[]): T {
  const item = list[Math.floor(random.next() * list.length)];
  if (item === undefined) throw new Error('nothing to choose from');
  return item;
}

/**
 * Returns one of a seed's independent random streams. Drawing from one does not shift the others, so a run with one
 * fault less is otherwise the same.
 */
export function streamOf(seed: number, name: string): Random {
  let hash = 0x81_1c_9d_c5;
  for (let at = 0; at < name.length; at += 1) {
    hash = Math.imul(hash ^ name.charCodeAt(at), 0x01_00_01_93);
  }
  const random = seededRandom(Math.imul(seed, 0x9e_37_79_b1) ^ hash);
  random.next();
  return random;
}

/** True with probability `share`. */
export function chance(random: Random, share: number): boolean {
  return random.next() < share;
}

/** Draws uniformly from [min, max). */
export function between(random: Random, min: number, max: number): number {
  return min + random.next() * (max - min);
}

/** Draws an exponentially distributed delay, as between independent events. */
export function exponential(random: Random, mean: number): number {
  return -Math.log(1 - random.next()) * mean;
}

/**
 * Decides whether an optional workload is present in a run. One that is always present would hide what happens without
 * it, and slow every run. Each is in a third of the runs, so any two meet in one of nine.
 */
export function isWorkloadEnabled(seed: number, workload: string): boolean {
  return chance(streamOf(seed, `${workload}: present`), 1 / 3);
}

/** Picks one item of the non-empty `list`, in proportion to its weight. */
export function pickWeighted<T extends { weight: number }>(random: Random, list: readonly T[]): T {
  let left = random.next() * list.reduce((sum, { weight }) => sum + weight, 0);
  const item = list.find(({ weight }) => (left -= weight) < 0);
  if (item === undefined) throw new Error('nothing to choose from');
  return item;
}

/** Returns `list`, starting at a random item and wrapping around. */
export function rotated<T>(random: Random, list: readonly T[]): readonly T[] {
  const first = Math.floor(random.next() * list.length);
  return [...list.slice(first), ...list.slice(0, first)];
}
