/** The soak's commands: each is applied to the model first, which says what its result must be. */
import type { Random } from '../../../base/random.ts';
import { between, chance, streamOf } from '../../../verify/sim/seeded-random.ts';
import type { AtomicCommand } from '../../../storage/index.ts';
import type { Check, Mutation } from '../../../api/model/index.ts';
import { keyOf, valueSource } from './model.ts';
import type { Expected, Model } from './model.ts';

export type Write = {
  readonly command: AtomicCommand;
  /** Positions of the checks that must fail. */
  readonly failedChecks: readonly number[];
  /** The key of each check. */
  readonly checked: readonly number[];
  readonly valueBytes: number;
};

/** One key in this many usually has a large value. */
const largeEvery = 4;
const largeBytes = [8000, 65_536] as const;
const smallBytesMax = 300;
/** What a key holds on average, given the shares of deletes and expiry below. */
export const bytesPerKey = 7500;
const mutationsMax = 24;
const checksMax = 4;
/** In log time, which advances by 1 with each entry. */
const lifetimeMax = 2000;
/** The keys of a burst lie all over the key space, and are overwritten several times while it lasts. */
const burstKeys = 300;
const burstWrites = 80;

export class Writer {
  readonly #model: Model;
  readonly #random: Random;
  readonly #valueOf: (length: number) => Uint8Array;
  #burst: readonly number[] = [];
  #count = 0;

  constructor(model: Model, seed: number) {
    this.#model = model;
    this.#random = streamOf(seed, 'writes');
    this.#valueOf = valueSource(streamOf(seed, 'values'));
  }

  /** The command of the entry at `index`. The model's time must be that of the entry. */
  next(index: number): Write {
    const random = this.#random;
    if (this.#count++ % burstWrites === 0) this.#burst = this.#anyKeys(burstKeys);
    const keys = [...new Set(this.#keys(this.#upTo(mutationsMax)))];
    const areSeparate = chance(random, 0.3);
    const checked = areSeparate || chance(random, 0.5) ? [] : this.#keys(this.#upTo(checksMax));
    const failedChecks = checked.flatMap((_, at) => (chance(random, 0.05) ? [at] : []));
    const checks = checked.map((key, at) => this.#check(key, failedChecks.includes(at)));
    let valueBytes = 0;
    const mutations = keys.map((key, at): Mutation => {
      const isLast = !areSeparate || at === keys.length - 1;
      const versionstamp = isLast ? stampOf(index, 0) : stampOf(index - 1, at + 1);
      const entry = this.#entry(key, versionstamp, !areSeparate);
      if (failedChecks.length === 0) {
        this.#model.set(key, entry);
        valueBytes += entry?.bytes.length ?? 0;
      }
      if (entry === undefined) return { kind: 'delete', key: keyOf(key) };
      const { bytes, expiresAt: ms } = entry;
      const set = { kind: 'set', key: keyOf(key), value: { bytes, encoding: 'bytes' } } as const;
      return ms === undefined ? set : { ...set, expiry: { kind: 'at', ms } };
    });
    const atomic = { kind: 'atomic', database: 0, checks, mutations } as const;
    const command: AtomicCommand = areSeparate ? { ...atomic, areSeparate } : atomic;
    return { command, failedChecks, checked, valueBytes };
  }

  #entry(key: number, versionstamp: string, mayExpire: boolean): Expected | undefined {
    const random = this.#random;
    if (chance(random, 0.12)) return undefined;
    const isLarge = chance(random, key % largeEvery === 0 ? 0.9 : 0.02);
    const length = isLarge ? between(random, ...largeBytes) : between(random, 0, smallBytesMax);
    const bytes = this.#valueOf(Math.round(length));
    if (!mayExpire || !chance(random, 0.1)) return { bytes, versionstamp };
    return { bytes, versionstamp, expiresAt: this.#model.now + this.#upTo(lifetimeMax) };
  }

  #check(key: number, mustFail: boolean): Check {
    const current = this.#model.get(key)?.versionstamp;
    const wrong = current === undefined ? stampOf(1, 0) : undefined;
    const hex = mustFail ? wrong : current;
    return { key: keyOf(key), versionstamp: hex === undefined ? hex : Buffer.from(hex, 'hex') };
  }

  #keys(count: number): number[] {
    const random = this.#random;
    if (chance(random, 0.4)) return this.#anyKeys(count);
    return Array.from({ length: count }, () => this.#burst[this.#upTo(burstKeys) - 1] ?? 0);
  }

  #anyKeys(count: number): number[] {
    return Array.from({ length: count }, () => this.#upTo(this.#model.keyCount) - 1);
  }

  /** From 1 to `max`. */
  #upTo(max: number): number {
    return 1 + Math.floor(this.#random.next() * max);
  }
}

function stampOf(index: number, order: number): string {
  return index.toString(16).padStart(16, '0') + order.toString(16).padStart(4, '0');
}
