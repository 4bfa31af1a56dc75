/**
 * An integer-keyed map for entries that live for milliseconds and turn over thousands of times a second.
 *
 * `Map` is slow at this. When V8 rehashes, the old table keeps a pointer to the new one, for iterators. Once one table
 * is in the old generation, every later table and its contents are reachable from it, so short-lived objects survive
 * scavenges until the next full collection. This map uses open addressing in two plain arrays instead.
 */

/** A power of two. */
const slotsMin = 64;
/** After a burst, the arrays shrink back to this. */
const keptSlotsMax = 16_384;
/** 2^32 divided by the golden ratio, odd: multiplying by it spreads consecutive numbers (Knuth, TAOCP 3, 6.4). */
const spread = 0x9e_37_79_b1;
/** Marks an empty slot. */
const free = -1;

/** Keys are integers from 0 to 2^53 - 1. The size is unbounded and the iteration order unspecified. */
export class InFlight<Value> {
  #keys: number[];
  #values: (Value | undefined)[];
  #shift: number;
  #size = 0;

  constructor() {
    this.#shift = shiftFor(slotsMin);
    this.#keys = filled(slotsMin, free);
    this.#values = filled(slotsMin, undefined);
  }

  get size(): number {
    return this.#size;
  }

  get(key: number): Value | undefined {
    const slot = this.#find(key);
    return this.#keys[slot] === key ? this.#values[slot] : undefined;
  }

  has(key: number): boolean {
    return this.#keys[this.#find(key)] === key;
  }

  set(key: number, value: Value): this {
    const slot = this.#find(key);
    if (this.#keys[slot] !== key) {
      this.#keys[slot] = key;
      this.#size++;
    }
    this.#values[slot] = value;
    if (this.#size * 2 > this.#keys.length) this.#resize(this.#keys.length * 2);
    return this;
  }

  delete(key: number): boolean {
    let gap = this.#find(key);
    if (this.#keys[gap] !== key) return false;
    // Shift the following entries back, so that every search still ends at the first free slot.
    const last = this.#keys.length - 1;
    for (let slot = (gap + 1) & last; ; slot = (slot + 1) & last) {
      const moved = this.#keys[slot] ?? free;
      if (moved === free) break;
      // An entry may move only to a slot on its own probe path.
      if (((slot - this.#idealSlot(moved)) & last) < ((slot - gap) & last)) continue;
      this.#keys[gap] = moved;
      this.#values[gap] = this.#values[slot];
      gap = slot;
    }
    this.#keys[gap] = free;
    this.#values[gap] = undefined;
    this.#size--;
    if (last >= keptSlotsMax && this.#size * 8 < last) this.#resize(this.#keys.length / 2);
    return true;
  }

  clear(): void {
    this.#keys.fill(free);
    this.#values.fill(undefined);
    this.#size = 0;
  }

  /** Returns a copy, so the map may change during iteration. */
  values(): Value[] {
    return this.entries().map(([, value]) => value);
  }

  /** Returns a copy, so the map may change during iteration. */
  entries(): (readonly [number, Value])[] {
    const entries: (readonly [number, Value])[] = [];
    for (let slot = 0; entries.length < this.#size; slot += 1) {
      const key = this.#keys[slot] ?? free;
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a slot with a key holds its value, which may itself be undefined.
      if (key !== free) entries.push([key, this.#values[slot] as Value]);
    }
    return entries;
  }

  forEach(visit: (value: Value, key: number) => void): void {
    for (const [key, value] of this.entries()) visit(value, key);
  }

  /** Returns the slot of `key`, or the free slot where it belongs. At least half of the slots are free. */
  #find(key: number): number {
    const last = this.#keys.length - 1;
    let slot = this.#idealSlot(key);
    for (;;) {
      const found = this.#keys[slot];
      if (found === key || found === free) return slot;
      slot = (slot + 1) & last;
    }
  }

  #idealSlot(key: number): number {
    return Math.imul(key, spread) >>> this.#shift;
  }

  #resize(slots: number): void {
    const entries = this.entries();
    this.#keys = filled(slots, free);
    this.#values = filled(slots, undefined);
    this.#shift = shiftFor(slots);
    this.#size = 0;
    for (const [key, value] of entries) this.set(key, value);
  }
}

/** Returns the right shift that turns a 32-bit hash into a slot number. */
function shiftFor(slots: number): number {
  return 32 - Math.log2(slots);
}

function filled<T>(slots: number, value: T): T[] {
  return Array.from({ length: slots }, () => value);
}
