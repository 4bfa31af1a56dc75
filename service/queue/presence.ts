/**
 * What the leader knows of consumers that are not registered at this moment: a polling consumer between two calls, and
 * the consumers that have yet to report after an election or a move. Only `Peek` and `Stats` depend on it.
 */
import type { Slot } from '../../base/brand.ts';
import { consumersMax } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';

/** How long a consumer may take to poll again, or to subscribe again. */
const returnMs = 3000;

export class Presence {
  readonly #clock: Clock;
  /** Until when a consumer is expected back, by queue name, earliest first. At most `consumersMax`. */
  readonly #expected = new Map<string, number>();
  #overflowsUntil = 0;
  #isNewUntil = 0;
  /** Until when a slot's consumers may still be following a move; `Infinity` while the slot is frozen. */
  readonly #moving = new Map<Slot, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** True while consumers of an earlier leader may not have reported. */
  get isLeaderNew(): boolean {
    return this.#clock.monotonic() < this.#isNewUntil;
  }

  isMoving(slot: Slot): boolean {
    return this.#clock.monotonic() < (this.#moving.get(slot) ?? 0);
  }

  /** Whether a queue without a registered consumer has a consumer; undefined if that is unknown. */
  hasConsumer(slot: Slot, name: string): boolean | undefined {
    const now = this.#clock.monotonic();
    if (now < (this.#expected.get(name) ?? 0)) return true;
    return this.isLeaderNew || this.isMoving(slot) || now < this.#overflowsUntil
      ? undefined
      : false;
  }

  onNewLeader(): void {
    this.#expected.clear();
    this.#isNewUntil = this.#clock.monotonic() + returnMs;
  }

  /** Takes all slots that are frozen now. */
  onFrozen(slots: ReadonlySet<Slot>): void {
    const now = this.#clock.monotonic();
    for (const [slot, until] of this.#moving) {
      if (until <= now) this.#moving.delete(slot);
      else this.#moving.set(slot, Math.min(until, now + returnMs));
    }
    for (const slot of slots) this.#moving.set(slot, Infinity);
  }

  /** Call when a consumer's call has ended, but the consumer has not stopped. */
  expectBack(name: string): void {
    const until = this.#clock.monotonic() + returnMs;
    this.#expected.delete(name);
    if (this.#expected.size < consumersMax) this.#expected.set(name, until);
    else this.#overflowsUntil = until;
  }

  prune(): void {
    for (const [name, until] of this.#expected) {
      if (until > this.#clock.monotonic()) return;
      this.#expected.delete(name);
    }
  }
}
