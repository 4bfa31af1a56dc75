/**
 * The engine's records that one entry will look up. A memtable hides them as it hides the engine, so a record could
 * become stale only when a memtable with its key is dropped. The record is dropped in the same turn (K-10).
 */
import type { KeyText } from '../model/keyspace.ts';
import type { CutRecord } from '../usage/record-size.ts';
import type { Form } from './rehearsal.ts';

/** Approximate memory for a lookup besides its text. */
const overheadBytes = 150;

export type Lookup = {
  readonly key: KeyText;
  readonly form: Form;
  /** `direct`: the fetch failed, or its result did not fit. Apply asks the engine, which has the pages cached by then. */
  state: 'wanted' | 'held' | 'direct';
  found: CutRecord | undefined;
};

/** What the records of all entries take together. */
export type FetchedMemory = { bytes: number; readonly bytesMax: number };

export class FetchedRecords {
  readonly #memory: FetchedMemory;
  readonly #lookups: Partial<Record<Form, Map<KeyText, Lookup>>> = {};

  constructor(memory: FetchedMemory) {
    this.#memory = memory;
  }

  /** A whole record serves every form. */
  find(key: KeyText, form: Form): Lookup | undefined {
    return this.#lookups[form]?.get(key) ?? this.#lookups.whole?.get(key);
  }

  /** Call before the engine is asked, so that `drop` also voids a fetch in progress. */
  add(key: KeyText, form: Form): Lookup {
    const lookup: Lookup = { key, form, state: 'wanted', found: undefined };
    (this.#lookups[form] ??= new Map()).set(key, lookup);
    this.#memory.bytes += overheadBytes + key.length;
    return lookup;
  }

  hold(lookup: Lookup, found: CutRecord | undefined): void {
    const bytes = found?.record.length ?? 0;
    const fits = bytes === 0 || this.#memory.bytes + bytes <= this.#memory.bytesMax;
    lookup.state = 'direct';
    if (!fits || this.find(lookup.key, lookup.form) !== lookup) return;
    lookup.state = 'held';
    lookup.found = found;
    this.#memory.bytes += bytes;
  }

  drop(isDropped: (lookup: Lookup) => boolean): void {
    for (const lookups of Object.values(this.#lookups)) {
      for (const lookup of lookups.values()) {
        if (!isDropped(lookup)) continue;
        lookups.delete(lookup.key);
        this.#memory.bytes -=
          overheadBytes + lookup.key.length + (lookup.found?.record.length ?? 0);
      }
    }
  }
}
