/**
 * A `Map` from storage keys, for lookups that mostly miss, such as one for each written key. V8 in Node.js 26 interns
 * every string that a `Map` is asked for, which costs a new key about a microsecond. So a counting Bloom filter with one
 * hash function answers first.
 */
import { hashOf } from './memtable/key-slots.ts';
import type { KeyText } from './model/keyspace.ts';

/** V8 allocates a typed array of up to 64 bytes cheaply. */
const firstCounterCount = 64;
/** At least this many counters for each key, so at most a quarter of the misses reach the `Map`. */
const countersPerKey = 4;
/** A counter that reaches this has lost count, and is never lowered. */
const countMax = 255;

export class KeyMap<Value> {
  readonly #map = new Map<KeyText, Value>();
  #counters = new Uint8Array(firstCounterCount);

  get size(): number {
    return this.#map.size;
  }

  has(key: KeyText): boolean {
    return this.#mayHave(key) && this.#map.has(key);
  }

  get(key: KeyText): Value | undefined {
    return this.#mayHave(key) ? this.#map.get(key) : undefined;
  }

  set(key: KeyText, value: Value): void {
    const { size } = this.#map;
    if (this.#map.set(key, value).size === size) return;
    if (countersPerKey * size < this.#counters.length) return this.#count(key, 1);
    this.#counters = new Uint8Array(2 * this.#counters.length);
    for (const each of this.#map.keys()) this.#count(each, 1);
  }

  delete(key: KeyText): void {
    if (this.#mayHave(key) && this.#map.delete(key)) this.#count(key, -1);
  }

  /** In the order of insertion. */
  keys(): Iterable<KeyText> {
    return this.#map.keys();
  }

  values(): Iterable<Value> {
    return this.#map.values();
  }

  #mayHave(key: KeyText): boolean {
    return this.#counters[this.#counterOf(key)] !== 0;
  }

  #count(key: KeyText, change: 1 | -1): void {
    const at = this.#counterOf(key);
    const count = this.#counters[at] ?? 0;
    if (count < countMax) this.#counters[at] = count + change;
  }

  #counterOf(key: KeyText): number {
    return hashOf(key) & (this.#counters.length - 1);
  }
}
