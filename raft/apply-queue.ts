/**
 * Committed entries on their way into the state machine, in order, a portion at a time, so that the event loop
 * breathes (K-4). The core bounds what it hands out, and so what waits here (K-5).
 */
import type { Clock } from '../base/clock.ts';
import type { Entry } from './core/types.ts';
import type { StateMachine } from './ports.ts';

/**
 * A turn applies entries for about this long; to answer their callers takes as long again. Their results are told in slices, which end with so many entries, or bytes of
 * commands.
 */
const budgetMs = 2;
const sliceEntries = 64;
const sliceBytes = 64 * 1024;

type Deps = {
  readonly stateMachine: Pick<StateMachine<unknown>, 'isFull' | 'whenRoom'>;
  readonly clock: Clock;
  /** Puts entries into the state machine, as long as `mayGoOn` says so. Gives how many it has taken, at least one. */
  readonly apply: (entries: readonly Entry[], mayGoOn: () => boolean) => number;
  /** The state machine was full and has room again. */
  readonly onRoom: () => void;
  readonly onFailed: (error: unknown) => void;
};

export class ApplyQueue {
  readonly #deps: Deps;
  #entries: Entry[] = [];
  #next = 0;
  #isAwaitingRoom = false;
  #hasSkipped = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Entries wait that want a turn, and the state machine has room for them as far as is known. */
  get isReady(): boolean {
    return this.#next < this.#entries.length && !this.#isAwaitingRoom && !this.#hasSkipped;
  }

  /** Takes entries that follow those which are here. */
  add(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    if (this.isEmpty) {
      this.#entries = [...entries];
      this.#next = 0;
    } else {
      for (const entry of entries) this.#entries.push(entry);
    }
  }

  get isEmpty(): boolean {
    return this.#next === this.#entries.length;
  }

  /** In the place of `run`, if another turn is sure to come: leaves the entries to that one. */
  skip(): void {
    this.#hasSkipped = true;
  }

  /** Applies for as long as a turn may. */
  run(): void {
    this.#hasSkipped = false;
    if (this.#entries.length === 0) return;
    const { stateMachine, clock, apply } = this.#deps;
    const until = clock.monotonic() + budgetMs;
    const mayGoOn = (): boolean => clock.monotonic() <= until;
    while (this.#next < this.#entries.length) {
      if (stateMachine.isFull) {
        this.#awaitRoom();
        return;
      }
      this.#next += apply(this.#nextSlice(), mayGoOn);
      if (!mayGoOn()) break;
    }
    this.#release();
  }

  /** A snapshot took the place of what waits. */
  clear(): void {
    this.#entries = [];
    this.#next = 0;
  }

  #nextSlice(): readonly Entry[] {
    const first = this.#next;
    const last = Math.min(this.#entries.length, first + sliceEntries);
    let end = first;
    for (let bytes = 0; end < last && bytes < sliceBytes; end += 1) {
      bytes += this.#entries[end]?.command.length ?? 0;
    }
    return this.#entries.slice(first, end);
  }

  /** Lets go of what was applied, also while there is always more: a node that catches up may have all of the log to apply. */
  #release(): void {
    if (2 * this.#next < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#next);
    this.#next = 0;
  }

  #awaitRoom(): void {
    if (this.#isAwaitingRoom) return;
    this.#isAwaitingRoom = true;
    this.#deps.stateMachine.whenRoom().then(
      () => {
        this.#isAwaitingRoom = false;
        this.#deps.onRoom();
      },
      (error: unknown) => {
        this.#deps.onFailed(error);
      },
    );
  }
}
