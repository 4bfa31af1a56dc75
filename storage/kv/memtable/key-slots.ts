/**
 * A hash table from storage keys to numbers. It stores no keys; its owner has them as bytes. Linear probing in one
 * typed array means that a lookup usually touches one cache line and the garbage collector has nothing to trace.
 */
import { SystemRandom } from '../../../base/system.ts';
import type { KeyText } from '../model/keyspace.ts';

/** The value of an absent key. */
export const noValue = -1;

const firstSlotCount = 8;
/** Prevents clients from choosing colliding keys. It affects only lookup time, so apply stays deterministic. */
const seed = Math.floor(new SystemRandom().next() * 2 ** 32) | 0;

export interface KeyOwner {
  /** Returns true if `value` was set for `key`. */
  hasKey(value: number, key: KeyText): boolean;
}

export class KeySlots {
  readonly #owner: KeyOwner;
  /** Two numbers per slot: the value plus 1 (0 if free), and the key's hash. At most half of the slots are used. */
  #slots = new Int32Array(2 * firstSlotCount);
  #size = 0;

  constructor(owner: KeyOwner) {
    this.#owner = owner;
  }

  get size(): number {
    return this.#size;
  }

  get(key: KeyText): number {
    if (this.#size === 0) return noValue;
    return (this.#slots[this.#find(key, hashOf(key))] ?? 0) - 1;
  }

  /** `value` must be from 0 to 2^31 - 2. Returns the previous value. */
  set(key: KeyText, value: number): number {
    if (4 * this.#size >= this.#slots.length) this.#grow();
    const hash = hashOf(key);
    const at = this.#find(key, hash);
    const before = (this.#slots[at] ?? 0) - 1;
    this.#slots[at] = value + 1;
    this.#slots[at + 1] = hash;
    if (before === noValue) this.#size += 1;
    return before;
  }

  /** Keeps the allocated memory. */
  clear(): void {
    this.#slots.fill(0);
    this.#size = 0;
  }

  /** Returns the offset of the key's slot, or of the free slot that it would get. */
  #find(key: KeyText, hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - 2;
    for (let at = hash & mask; ; at = (at + 2) & mask) {
      const taken = slots[at] ?? 0;
      if (taken === 0 || (slots[at + 1] === hash && this.#owner.hasKey(taken - 1, key))) return at;
    }
  }

  #grow(): void {
    const before = this.#slots;
    const slots = new Int32Array(2 * before.length);
    const mask = slots.length - 2;
    for (let from = 0; from < before.length; from += 2) {
      if (before[from] === 0) continue;
      const hash = before[from + 1] ?? 0;
      let at = hash & mask;
      while (slots[at] !== 0) at = (at + 2) & mask;
      slots[at] = before[from] ?? 0;
      slots[at + 1] = hash;
    }
    this.#slots = slots;
  }
}

export function hashOf(key: KeyText, start: number = seed): number {
  let hash = start;
  for (let at = 0; at < key.length; at += 1) {
    hash = Math.imul(hash ^ key.charCodeAt(at), 0x9e_37_79_b1);
    hash ^= hash >>> 15;
  }
  return hash;
}
