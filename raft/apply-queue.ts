/**
 * Feeds committed entries to the state machine in order, in time-limited batches, so that the event loop stays
 * responsive (K-4). The core bounds the queue's size (K-5).
 */
import type { Clock } from '../base/clock.ts';
import type { Entry } from './core/types.ts';
import type { StateMachine } from './ports.ts';

/**
 * A turn applies for about this long; responding to the clients takes as long again. Results are delivered per slice.
 */
const budgetMsMin = 2;
/** The budget grows with the age of a backlog, or a busy event loop would leave too little time to catch up. */
const budgetMsMax = 20;
const budgetPerAge = 0.1;
/**
 * If other work between two turns takes longer than `budgetMsMax`, a backlog gets as much time, up to this limit. A new
 * leader, whose code is not optimized yet, would otherwise apply in only a sixth of its time.
 */
const matchedMsMax = 50;
const sliceEntries = 64;
const sliceBytes = 64 * 1024;

type Deps = {
  readonly stateMachine: Pick<StateMachine<unknown>, 'isFull' | 'whenDrained' | 'lookAhead'>;
  readonly clock: Clock;
  /** Applies entries while `mayContinue` returns true. Returns how many it applied: none only if it became full. */
  readonly apply: (entries: readonly Entry[], mayContinue: () => boolean) => number;
  /** The committed entries up to `last` wait for a full state machine. Called in each turn. */
  readonly onBlocked?: (last: number) => void;
  /** The state machine is no longer full. */
  readonly onDrained: () => void;
  readonly onFailed: (error: unknown) => void;
};

export class ApplyQueue {
  readonly #deps: Deps;
  #entries: Entry[] = [];
  #next = 0;
  /** The index of the last entry that `lookAhead` took. */
  #shown = 0;
  #isAwaitingDrain = false;
  #hasSkipped = false;
  /** The first turn since the queue was last empty. */
  #busySince: number | undefined;
  #lastTurnEndedAt = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** True if another turn could apply entries now. */
  get isReady(): boolean {
    return this.#next < this.#entries.length && !this.#isAwaitingDrain && !this.#hasSkipped;
  }

  add(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    if (this.isEmpty) {
      this.#entries = [...entries];
      this.#busySince = undefined;
      this.#next = 0;
    } else {
      for (const entry of entries) this.#entries.push(entry);
    }
  }

  get isEmpty(): boolean {
    return this.#next === this.#entries.length;
  }

  /** Replaces `run` when another turn is certain to follow, and leaves the entries to that turn. */
  skip(): void {
    this.#hasSkipped = true;
  }

  run(): void {
    this.#hasSkipped = false;
    if (this.#entries.length === 0) return;
    const { stateMachine, clock, apply } = this.#deps;
    const now = clock.monotonic();
    const until = now + this.#budgetMs(now);
    this.#busySince ??= now;
    const mayContinue = (): boolean => clock.monotonic() <= until;
    while (this.#next < this.#entries.length) {
      if (stateMachine.isFull) {
        this.#awaitDrain();
        this.#deps.onBlocked?.(this.#entries.at(-1)?.index ?? 0);
        this.#lookAhead(until + budgetMsMin);
        break;
      }
      this.#next += apply(this.#nextSlice(), mayContinue);
      if (!mayContinue()) break;
    }
    this.#lastTurnEndedAt = clock.monotonic();
    this.#release();
  }

  /** Drops the queued entries, which a snapshot has superseded. */
  clear(): void {
    this.#shown = 0;
    this.#entries = [];
    this.#next = 0;
  }

  #budgetMs(now: number): number {
    if (this.#busySince === undefined) return budgetMsMin;
    const otherMs = now - this.#lastTurnEndedAt;
    if (otherMs > budgetMsMax) return Math.min(otherMs, matchedMsMax);
    return Math.max(budgetMsMin, Math.min(budgetPerAge * (now - this.#busySince), budgetMsMax));
  }

  #lookAhead(until: number): void {
    const { stateMachine, clock } = this.#deps;
    const unshown = this.#shown + 1 - (this.#entries[0]?.index ?? 0);
    for (let at = Math.max(this.#next, unshown); clock.monotonic() <= until; at += 1) {
      const entry = this.#entries[at];
      if (entry === undefined || stateMachine.lookAhead?.(entry) !== true) return;
      this.#shown = entry.index;
    }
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

  /** Frees applied entries even if the queue never empties, as on a node that is catching up on the whole log. */
  #release(): void {
    if (2 * this.#next < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#next);
    this.#next = 0;
  }

  #awaitDrain(): void {
    if (this.#isAwaitingDrain) return;
    this.#isAwaitingDrain = true;
    this.#deps.stateMachine.whenDrained().then(
      () => {
        this.#isAwaitingDrain = false;
        this.#deps.onDrained();
      },
      (error: unknown) => {
        this.#deps.onFailed(error);
      },
    );
  }
}
