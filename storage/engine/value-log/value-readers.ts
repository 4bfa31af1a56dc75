/** Knows which value files the open snapshots can read: those that existed when they were taken. */
import type { Clock } from '../../../base/clock.ts';

/** A snapshot of this age is likely to stay, like that of a slow list. */
const heldMs = 5000;

type ValueReader = { readonly lastFile: number; readonly heldFrom: number };

export class ValueReaders {
  readonly #clock: Clock;
  readonly #open = new Set<ValueReader>();
  /** For each collected file, the snapshots that may read it. */
  readonly #obsolete = new Map<number, readonly ValueReader[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Collecting a file up to this one would free nothing soon. */
  get lastHeldFile(): number {
    const now = this.#clock.monotonic();
    let last = 0;
    for (const { heldFrom, lastFile } of this.#open)
      if (now >= heldFrom) last = Math.max(last, lastFile);
    return last;
  }

  /** A reader that is known to stay counts as held at once. */
  open(lastFile: number, { isHeld = false } = {}): ValueReader {
    const reader = { lastFile, heldFrom: this.#clock.monotonic() + (isHeld ? 0 : heldMs) };
    this.#open.add(reader);
    return reader;
  }

  isOpen(reader: ValueReader): boolean {
    return this.#open.has(reader);
  }

  close(reader: ValueReader): void {
    this.#open.delete(reader);
  }

  closeAll(): void {
    this.#open.clear();
  }

  onCollected(file: number): void {
    this.#obsolete.set(
      file,
      [...this.#open].filter(({ lastFile }) => file <= lastFile),
    );
  }

  /** Yields, once each, the collected files that no snapshot can read. */
  *takeUnread(): Generator<number> {
    for (const [file, readers] of this.#obsolete) {
      if (readers.some((reader) => this.isOpen(reader))) continue;
      this.#obsolete.delete(file);
      yield file;
    }
  }
}
