/**
 * A copy of a map that is made in constant time, for a rehearsal. Its changes never reach the original, which must not
 * change while the fork is in use. Mutable values need `copy`.
 */
export class MapFork<Key, Value extends object | number> extends Map<Key, Value> {
  readonly #original: ReadonlyMap<Key, Value>;
  readonly #copy: ((value: Value) => Value) | undefined;
  /** The keys of the original that the fork has replaced or deleted. */
  #hidden: Set<Key> | undefined;

  constructor(original: ReadonlyMap<Key, Value>, copy?: (value: Value) => Value) {
    super();
    this.#original = original;
    this.#copy = copy;
  }

  override get size(): number {
    return this.#original.size - (this.#hidden?.size ?? 0) + super.size;
  }

  override has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  override get(key: Key): Value | undefined {
    const value = this.#hidden?.has(key) === true ? undefined : this.#original.get(key);
    if (value === undefined) return super.get(key);
    return this.#copy === undefined ? value : this.set(key, this.#copy(value)).get(key);
  }

  override set(key: Key, value: Value): this {
    this.#hide(key);
    return super.set(key, value);
  }

  override delete(key: Key): boolean {
    const existed = this.has(key);
    this.#hide(key);
    super.delete(key);
    return existed;
  }

  override clear(): void {
    for (const key of this.keys()) this.delete(key);
  }

  override *entries(): MapIterator<[Key, Value]> {
    for (const key of this.#original.keys()) {
      const value = this.get(key);
      if (value !== undefined) yield [key, value];
    }
    for (const entry of super.entries()) if (!this.#original.has(entry[0])) yield entry;
  }

  override *keys(): MapIterator<Key> {
    for (const [key] of this.entries()) yield key;
  }

  override *values(): MapIterator<Value> {
    for (const [, value] of this.entries()) yield value;
  }

  override [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries();
  }

  override forEach(visit: (value: Value, key: Key, map: Map<Key, Value>) => void): void {
    for (const [key, value] of this.entries()) visit(value, key, this);
  }

  #hide(key: Key): void {
    if (this.#original.has(key)) (this.#hidden ??= new Set()).add(key);
  }
}
