/**
 * A cache of the entries that were used most recently, bounded in bytes. It has two generations, so that most hits
 * change nothing: when the young generation fills half of the bytes, the old generation is dropped.
 */

/** The cache retains `key`, and never the text that was passed to `get`. */
type Entry = { readonly key: string; readonly bytes: number };

export class RecentCache<Value extends Entry> {
  readonly #bytesMax: number;
  #young = new Map<string, Value>();
  #old = new Map<string, Value>();
  #youngBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get(key: string): Value | undefined {
    const young = this.#young.get(key);
    if (young !== undefined) return young;
    const old = this.#old.get(key);
    if (old !== undefined) this.add(old);
    return old;
  }

  add(value: Value): void {
    if (this.#youngBytes + value.bytes > this.#bytesMax / 2) {
      this.#old = this.#young;
      this.#young = new Map();
      this.#youngBytes = 0;
    }
    this.#young.set(value.key, value);
    this.#youngBytes += value.bytes;
  }
}
