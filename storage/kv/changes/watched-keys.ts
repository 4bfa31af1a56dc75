/**
 * Tracks which watched keys have been written.
 *
 * Apply only marks keys, at a cost proportional to its writes, and skips even that if there are no watches. The watch
 * service takes the marks in a later turn, so serving watches never slows apply. A key is marked at most once, so
 * memory is bounded by the number of watched keys.
 */
import type { Slot } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { KeyMap } from '../key-map.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, userDataPrefix, wordAt } from '../model/keyspace.ts';
import { contains } from '../ranges/tombstone.ts';
import type { Span } from '../scan/range-scan.ts';
import { SetMap } from '../../../base/set-map.ts';

export interface KeyWatch {
  /** Safe to call twice. */
  close(): void;
}

type WatchedKey = { readonly onWritten: Set<() => void>; isWritten: boolean };

export class WatchedKeys {
  readonly #byKey = new KeyMap<WatchedKey>();
  readonly #bySlot = new SetMap<number, KeyText>();
  #written: WatchedKey[] = [];
  #onFirst: (() => void) | undefined;

  /** The number of distinct watched keys. */
  get size(): number {
    return this.#byKey.size;
  }

  /** Sets the only listener. Apply calls it on the first new mark, so it must be fast and must not throw. */
  onMarked(onFirst: () => void): void {
    invariant(this.#onFirst === undefined, 'a listener is already registered');
    this.#onFirst = onFirst;
  }

  /** Makes `takeMarks` call `onWritten` at least once after each write to one of `keys`, and rarely spuriously. */
  watch(slot: Slot, keys: readonly Uint8Array[], onWritten: () => void): KeyWatch {
    const prefix = userDataPrefix(slot);
    return this.watchStored(
      keys.map((key) => prefix + textOfBytes(key)),
      onWritten,
    );
  }

  /** Like `watch`, for storage keys. Each call needs an `onWritten` of its own. */
  watchStored(keys: readonly KeyText[], onWritten: () => void): KeyWatch {
    const texts = new Set(keys);
    for (const text of texts) {
      const known = this.#byKey.get(text);
      if (known === undefined) {
        this.#byKey.set(text, { onWritten: new Set([onWritten]), isWritten: false });
        this.#bySlot.add(wordAt(text, 1), text);
      } else known.onWritten.add(onWritten);
    }
    return {
      close: () => {
        for (const text of texts) {
          const watched = this.#byKey.get(text);
          watched?.onWritten.delete(onWritten);
          if (watched?.onWritten.size !== 0) continue;
          this.#byKey.delete(text);
          this.#bySlot.delete(wordAt(text, 1), text);
        }
        texts.clear();
      },
    };
  }

  onApplied(keys: readonly KeyText[]): void {
    if (this.#byKey.size === 0) return;
    for (const key of keys) {
      const watched = this.#byKey.get(key);
      if (watched !== undefined) this.#mark(watched);
    }
  }

  /** The range lies in one database. */
  onRangeDeleted(range: Span): void {
    this.onApplied(
      [...this.#bySlot.of(wordAt(range.start, 1))].filter((key) => contains(range, key)),
    );
  }

  /** Marks every key, because a snapshot replaced the state. */
  onReplaced(): void {
    for (const watched of this.#byKey.values()) this.#mark(watched);
  }

  /** Notifies the watchers of marked keys and clears the marks. */
  takeMarks(): void {
    const written = this.#written;
    this.#written = [];
    for (const watched of written) {
      watched.isWritten = false;
      for (const onWritten of watched.onWritten) onWritten();
    }
  }

  #mark(watched: WatchedKey): void {
    if (watched.isWritten) return;
    watched.isWritten = true;
    this.#written.push(watched);
    if (this.#written.length === 1) this.#onFirst?.();
  }
}
