/**
 * The calls of a move that are in flight. The window grows until a response takes twice as long as the quickest. That
 * fills a long link, and keeps short the queue behind which the target's other databases wait.
 */
import { GroupConflictError } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';

/** With batches of 256 KiB, that is 80 MiB a second over a round trip of 100 ms. */
const sizeMax = 32;

/** Above this, a second call would only bring both close to their timeout. */
const sharedMsMax = 5000;

/** Resolves to false if the target refuses. It must be idempotent. */
type Send = () => Promise<boolean>;

export class CallWindow {
  #size = 1;
  #quickestMs = Infinity;
  readonly #calls: { readonly send: Send; readonly isAccepted: Promise<boolean> }[] = [];
  readonly #clock: Clock;
  readonly #refusal: string;

  constructor(clock: Clock, refusal: string) {
    this.#clock = clock;
    this.#refusal = refusal;
  }

  get size(): number {
    return this.#size;
  }

  /** Call `makeRoom` before the next. */
  add(send: Send): void {
    const isAccepted = this.#measure(send);
    // A failure is thrown in its turn, or the attempt has ended by then.
    isAccepted.catch(() => undefined);
    this.#calls.push({ send, isAccepted });
  }

  async makeRoom(): Promise<void> {
    while (this.#calls.length >= this.#size) await this.#finishOldest();
  }

  async drain(): Promise<void> {
    while (this.#calls.length > 0) await this.#finishOldest();
  }

  async #finishOldest(): Promise<void> {
    if ((await this.#calls[0]?.isAccepted) === true) {
      this.#calls.shift();
      return;
    }
    // Calls overtake each other on the way to a new leader, which refuses a batch that comes early.
    for (const { send, isAccepted } of this.#calls.splice(0))
      if (!(await isAccepted) && !(await send())) throw new GroupConflictError(this.#refusal);
  }

  async #measure(send: Send): Promise<boolean> {
    const sentAt = this.#clock.monotonic();
    const isAccepted = await send();
    const tookMs = this.#clock.monotonic() - sentAt;
    this.#quickestMs = Math.min(this.#quickestMs, tookMs);
    const next = this.#size + (tookMs < 2 * this.#quickestMs ? 1 : -1);
    this.#size = tookMs > sharedMsMax ? 1 : Math.min(Math.max(2, next), sizeMax);
    return isAccepted;
  }
}
