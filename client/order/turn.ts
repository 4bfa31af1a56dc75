/** Makes sure that a write of unknown outcome cannot take effect any more. Rejects if it could not. */
export type Fence = () => Promise<unknown>;

/**
 * The place of one call among the earlier calls that it follows. A turn is over only once those are over too, so a call
 * that gives up early does not let its successors overtake. A turn follows only older turns, so there is no cycle.
 */
export class Turn {
  /** Older turns have lower numbers. */
  readonly number: number;
  /** The fingerprints of the keys on which this turn has a place. */
  readonly fingerprints: number[] = [];
  /** Set while the call waits. */
  onReady: (() => void) | undefined = undefined;
  /** When the call began to wait. */
  calledAt = 0;
  /** Set if a write of the call has an unknown outcome. */
  fence: Fence | undefined = undefined;
  /** The call uploads a blob, which may take long. */
  isUpload = false;
  /** The earlier turns that must be over before the call starts. */
  #blockers = 0;
  /** The call itself, and the earlier turns that are not over. */
  #holds = 1;
  #hasEnded = false;
  #isBehindUpload = false;
  #followers: (readonly [turn: Turn, waits: boolean])[] | undefined;

  constructor(number: number) {
    this.number = number;
  }

  get isWaiting(): boolean {
    return this.#blockers > 0;
  }

  /** True for an upload, and for a call that has given up waiting for one. */
  get isOnlyUpload(): boolean {
    return this.isUpload || (this.#hasEnded && this.#isBehindUpload);
  }

  get hasFollowers(): boolean {
    return this.#followers !== undefined;
  }

  /** Without `waits`, the two calls run side by side. */
  follow(earlier: Turn | undefined, waits = true): void {
    if (earlier === undefined || earlier === this || earlier.#holds <= 0) return;
    this.#isBehindUpload ||= waits && (earlier.isUpload || earlier.#isBehindUpload);
    (earlier.#followers ??= []).push([this, waits]);
    this.#holds += 1;
    if (waits) this.#blockers += 1;
  }

  /** Ends the call. Returns the turns that are over now. Idempotent. */
  end(): readonly Turn[] {
    if (this.#hasEnded) return [];
    this.#hasEnded = true;
    // Without a place in any line, it has no predecessors to pass on.
    if (this.fingerprints.length === 0) this.#holds = 1;
    // Not recursive, because a line may be very long.
    const over: Turn[] = --this.#holds === 0 ? [this] : [];
    for (const turn of over) {
      for (const [follower, waits] of turn.#followers ?? []) {
        if (waits && --follower.#blockers === 0) follower.onReady?.();
        if (--follower.#holds === 0) over.push(follower);
      }
      turn.#followers = undefined;
    }
    return over;
  }
}
