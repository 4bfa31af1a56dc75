/** What the soak expects the state machine to hold. Keys are numbered in their sort order; values are slices of one random pool. */
import type { Random } from '../../../base/random.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { StoredEntry } from '../../../storage/index.ts';

export type Expected = {
  readonly bytes: Uint8Array;
  /** 20 hex digits. */
  readonly versionstamp: string;
  /** In log time. Absent: the entry does not expire. */
  readonly expiresAt?: number;
};

/** The state machine and the model disagree. */
export class Violation extends Error {}

const poolBytes = 1024 * 1024;
const suffixBytesMax = 40;

export class Model {
  readonly keyCount: number;
  readonly #entries: (Expected | undefined)[];
  /** Log time of the last entry. */
  now: number;

  constructor(entries: (Expected | undefined)[], now = 0) {
    this.keyCount = entries.length;
    this.#entries = entries;
    this.now = now;
  }

  get(key: number): Expected | undefined {
    const entry = this.#entries[key];
    return (entry?.expiresAt ?? Infinity) <= this.now ? undefined : entry;
  }

  set(key: number, entry: Expected | undefined): void {
    this.#entries[key] = entry;
  }

  /** The state as of now, unaffected by later writes. */
  copy(): Model {
    return new Model([...this.#entries], this.now);
  }

  /** Entries with a deadline that has not passed. */
  countExpiring(): number {
    return this.#entries.filter((entry) => (entry?.expiresAt ?? 0) > this.now).length;
  }

  /** Throws `Violation` unless `found` is the entry under `key`. `read` names the operation. */
  verify(read: string, key: number, found: StoredEntry | undefined): void {
    const expected = this.get(key);
    const versionstamp = found && Buffer.from(found.versionstamp).toString('hex');
    if (versionstamp !== expected?.versionstamp) {
      throw new Violation(
        `${read} of key ${key} returned ${versionstamp ?? 'nothing'}, expected ${expected?.versionstamp ?? 'nothing'}`,
      );
    }
    if (found === undefined || expected === undefined) return;
    if (found.value.encoding !== 'bytes' || Buffer.compare(found.value.bytes, expected.bytes) !== 0)
      throw new Violation(`${read} of key ${key} returned a value that was not written`);
  }
}

/** Keys differ in length and hold all byte values, because the engine stores bytes from 0x80 on differently. */
export function keyOf(key: number): Uint8Array {
  return encodeKey([key, new Uint8Array(key % suffixBytesMax).fill(key % 256)]);
}

/** Returns a source of random values of a given length. They share one buffer, so the model needs no memory for them. */
export function valueSource(random: Random): (length: number) => Uint8Array {
  const pool = Uint8Array.from({ length: poolBytes }, () => random.next() * 256);
  return (length) => {
    const start = Math.floor(random.next() * (poolBytes - length));
    return pool.subarray(start, start + length);
  };
}
