/**
 * An in-memory engine for `:memory:`, tests and the simulator. The caller keeps `MemoryEngineContents` across restarts.
 * A write updates it atomically on completion, so dropping the engine earlier acts as a crash that loses the batch in
 * flight.
 */
import { invariant } from '../../base/invariant.ts';
import type { Engine, EngineIterator, EngineRange, EngineSnapshot, EngineWrite } from './engine.ts';
import { partsIterator } from './parts-iterator.ts';
import { lowerBound } from '../../base/lower-bound.ts';

/** The map is copied on write. */
export type MemoryEngineContents = { current: ReadonlyMap<string, string> };

/** The keys of each version of a map, sorted on first use, so that a range costs only its own length. */
const sortedKeys = new WeakMap<ReadonlyMap<string, string>, readonly string[]>();

export class MemoryEngine implements Engine {
  readonly #contents: MemoryEngineContents;
  #isWriting = false;
  #isOpen = true;

  constructor(contents: MemoryEngineContents = { current: new Map() }) {
    this.#contents = contents;
  }

  get(key: string): string | undefined {
    invariant(this.#isOpen, 'get on a closed engine');
    return this.#contents.current.get(key);
  }

  async fetch(key: string): Promise<string | undefined> {
    return await Promise.resolve(this.#contents.current.get(key));
  }

  mayBlock(): boolean {
    return true;
  }

  snapshot(): EngineSnapshot {
    invariant(this.#isOpen, 'snapshot of a closed engine');
    const current = this.#contents.current;
    const open = (range: EngineRange): EngineIterator => new MemoryIterator(current, range);
    return {
      iterate: (range) => (range.parts === undefined ? open(range) : partsIterator(range, open)),
      close: () => undefined,
    };
  }

  async write(writes: Iterable<EngineWrite>): Promise<void> {
    invariant(this.#isOpen && !this.#isWriting, 'overlapping write, or write on a closed engine');
    this.#isWriting = true;
    // The copy constructor and for-of would both allocate an array per pair.
    const next = new Map<string, string>();
    this.#contents.current.forEach((value, key) => next.set(key, value));
    let count = 0;
    for (const write of writes) {
      if (write.kind === 'put') next.set(write.key, write.value);
      else next.delete(write.key);
      count += 1;
    }
    invariant(count > 0, 'cannot sync an empty batch');
    await Promise.resolve();
    this.#contents.current = next;
    this.#isWriting = false;
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    return await Promise.resolve();
  }
}

class MemoryIterator implements EngineIterator {
  readonly #contents: ReadonlyMap<string, string>;
  readonly #keys: readonly string[];
  readonly #isReverse: boolean;
  /** The positions in `#keys` that are still to be returned. */
  #start: number;
  #end: number;

  constructor(contents: ReadonlyMap<string, string>, range: EngineRange) {
    this.#contents = contents;
    this.#keys = sortedKeys.get(contents) ?? [...contents.keys()].toSorted();
    sortedKeys.set(contents, this.#keys);
    this.#isReverse = range.reverse;
    this.#start = lowerBound(this.#keys, range.start);
    this.#end = lowerBound(this.#keys, range.end);
  }

  async next(countMax: number): Promise<readonly (readonly [string, string])[]> {
    const pairs: (readonly [string, string])[] = [];
    while (pairs.length < countMax && this.#start < this.#end) {
      const key = this.#keys[this.#isReverse ? --this.#end : this.#start++] ?? '';
      pairs.push([key, this.#contents.get(key) ?? '']);
    }
    return await Promise.resolve(pairs);
  }

  async close(): Promise<void> {
    return await Promise.resolve();
  }
}
