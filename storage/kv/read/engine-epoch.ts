/**
 * An epoch is a period in which no checkpoint starts or ends. Views opened in it have the same memtables, so any engine
 * snapshot from that period serves them. While it lasts, each scan takes its own: one that a write has passed seeks on
 * the event loop (level-snapshot.ts). Later scans share the one that is taken when the epoch ends with views open.
 */
import { invariant } from '../../../base/invariant.ts';
import type { Engine, EngineIterator, EngineRange, EngineSnapshot } from '../../engine/engine.ts';

export class EngineEpoch {
  readonly #engine: Engine;
  #snapshot: EngineSnapshot | undefined;
  readonly #ofScans = new Set<EngineSnapshot>();
  #viewCount = 0;
  #isCurrent = true;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** While true, the engine changes only in keys that the epoch's memtables have. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  /** Each `join` must be paired with one `leave`. */
  join(): void {
    invariant(this.#isCurrent, 'a view joined an epoch that has ended');
    this.#viewCount += 1;
  }

  leave(): void {
    this.#viewCount -= 1;
    invariant(this.#viewCount >= 0, 'a view left its epoch twice');
    if (this.#viewCount > 0) return;
    for (const snapshot of this.#ofScans) snapshot.close();
    this.#ofScans.clear();
    this.#snapshot?.close();
    this.#snapshot = undefined;
  }

  /** Must be called before the engine or the set of memtables changes. */
  end(): void {
    if (this.#viewCount > 0) this.#snapshot ??= this.#engine.snapshot();
    this.#isCurrent = false;
  }

  iterate(range: EngineRange): EngineIterator {
    if (this.#snapshot !== undefined) return this.#snapshot.iterate(range);
    const snapshot = this.#engine.snapshot();
    const iterator = snapshot.iterate(range);
    this.#ofScans.add(snapshot);
    return {
      next: (countMax) => iterator.next(countMax),
      close: async () => {
        const closing = iterator.close();
        if (this.#ofScans.delete(snapshot)) snapshot.close();
        await closing;
      },
    };
  }
}
