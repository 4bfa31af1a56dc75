/** A list that is read in steps while writes and checkpoints go on, and must show the state as of its start. */
import { decodeRecord } from '../../../storage/index.ts';
import type { RangeScan, ReadView } from '../../../storage/index.ts';
import { keyOf, Violation } from './model.ts';
import type { Model } from './model.ts';

/** Key numbers from `start` to before `end`. */
export type ListRange = { readonly start: number; readonly end: number; readonly reverse: boolean };

const stepBytesMax = 1024 * 1024;

export class CheckedList {
  readonly #view: ReadView;
  readonly #model: Model;
  readonly #range: ListRange;
  /** The keys that are still to come, the next one last. */
  readonly #remaining: number[] = [];
  /** Opened by the first step, which may be many checkpoints after the view. */
  #scan: RangeScan | undefined;

  /** `model` is as of the view, and must not change. The list closes the view. */
  constructor(view: ReadView, model: Model, range: ListRange) {
    this.#view = view;
    this.#model = model;
    this.#range = range;
    for (let key = range.start; key < range.end; key += 1) {
      if (model.get(key) !== undefined) this.#remaining.push(key);
    }
    if (!range.reverse) this.#remaining.reverse();
  }

  /** Reads and verifies up to `countMax` entries. Returns how many; 0 at the end. */
  async step(countMax: number): Promise<number> {
    const { start, end, reverse } = this.#range;
    const read = `a list as of entry ${this.#view.appliedIndex}`;
    this.#scan ??= this.#view.scan({ database: 0, start: keyOf(start), end: keyOf(end), reverse });
    const entries = await this.#scan.next({ countMax, bytesMax: stepBytesMax });
    for (const entry of entries) {
      const key = this.#remaining.pop();
      if (key === undefined || entry.key !== Buffer.from(keyOf(key)).toString('latin1')) {
        const hex = Buffer.from(entry.key, 'latin1').toString('hex');
        throw new Violation(`${read} returned key 0x${hex}, expected ${key ?? 'the end'}`);
      }
      this.#model.verify(read, key, decodeRecord(entry.record));
    }
    if (entries.length === 0 && this.#remaining.length > 0) {
      throw new Violation(`${read} ended before key ${this.#remaining.at(-1)}`);
    }
    return entries.length;
  }

  async close(): Promise<void> {
    await this.#scan?.close();
    this.#view.close();
  }
}
