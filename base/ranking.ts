/** The keys with the highest values. Reading them visits all keys only after one of the highest has fallen below the rest. */
export class Ranking<Key> {
  readonly #countMax: number;
  readonly #values = new Map<Key, number>();
  /** The last result, and the keys that have changed since. No other key has more than `#restMax`. */
  #candidates = new Set<Key>();
  #restMax = -Infinity;

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** Undefined removes the key. */
  set(key: Key, value: number | undefined): void {
    if (value === undefined) {
      this.#values.delete(key);
      this.#candidates.delete(key);
    } else if (value !== this.#values.get(key)) {
      this.#values.set(key, value);
      this.#candidates.add(key);
    }
  }

  clear(): void {
    this.#values.clear();
    this.#candidates.clear();
  }

  /** Returns the highest first. */
  highest(): readonly Key[] {
    const highest = this.#choose(this.#candidates);
    if (this.#valueOf(highest[this.#countMax - 1]) >= this.#restMax) return highest;
    this.#restMax = -Infinity;
    return this.#choose(this.#values.keys());
  }

  #choose(keys: Iterable<Key>): readonly Key[] {
    const sorted = [...keys].toSorted((a, b) => this.#valueOf(b) - this.#valueOf(a));
    const [next] = sorted.splice(this.#countMax);
    this.#restMax = Math.max(this.#restMax, this.#valueOf(next));
    this.#candidates = new Set(sorted);
    return sorted;
  }

  #valueOf(key: Key | undefined): number {
    return (key === undefined ? undefined : this.#values.get(key)) ?? -Infinity;
  }
}
