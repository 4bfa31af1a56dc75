/** The tokens of the attempts of one call or stream. Decides when a node's refusal is final. */
import { KvorumCallError } from './errors.ts';
import type { HeldToken, TokenSource } from './token-source.ts';

/** How long a stream tries new tokens that are refused: a cache may return an expired token for a moment. */
export const streamRefusedMsMax = 3000;

export function isTokenRefusal(error: unknown): boolean {
  return error instanceof KvorumCallError && error.code === 'UNAUTHENTICATED';
}

export class TokenUse {
  readonly #source: TokenSource;
  readonly #refusedMsMax: number;
  /** Undefined while the attempt has no token. */
  #held: HeldToken | undefined;
  /** A call is repeated after one denial, once this renewal has ended. */
  #awaited: number | undefined;
  #wasDenied = false;
  #firstRefusal: { readonly at: number; readonly renewals: number } | undefined;

  constructor(source: TokenSource, refusedMsMax = 0) {
    this.#source = source;
    this.#refusedMsMax = refusedMsMax;
  }

  /** Returns the token of the next attempt, synchronously if possible. Rejects with `KvorumCallError`. */
  next(timeoutMs: number, signal?: AbortSignal): string | Promise<string> {
    const awaited = this.#awaited;
    this.#awaited = undefined;
    if (awaited !== undefined) {
      const renewed = this.#source.awaitRenewal(awaited, timeoutMs / 2, signal);
      return renewed.then(() => this.next(timeoutMs / 2, signal));
    }
    this.#held = this.#source.take();
    return (
      this.#held?.text ??
      this.#source.wait(timeoutMs, signal).then((held) => (this.#held = held).text)
    );
  }

  onAccepted(): void {
    this.#firstRefusal = undefined;
    if (this.#held) this.#source.onAccepted(this.#held);
  }

  /**
   * Call this when an attempt fails. Returns true if the next attempt should follow at once, with another token, and false
   * if the usual rules apply. Throws `error` if `next` failed, or if a renewal did not help.
   */
  shouldRenew(error: KvorumCallError): boolean {
    const source = this.#source;
    const held = this.#held;
    if (held === undefined) throw error;
    if (!isTokenRefusal(error)) {
      this.#firstRefusal = undefined;
      if (error.code !== 'PERMISSION_DENIED' || error.outcome !== 'not-applied' || this.#wasDenied)
        return false;
      this.#wasDenied = true;
      this.#awaited = source.onDenied(held);
      return this.#awaited !== undefined;
    }
    source.onRefused(held, error);
    const now = source.clock.monotonic();
    const first = (this.#firstRefusal ??= { at: now, renewals: source.renewals });
    const isFinal = held.renewal > first.renewals && now - first.at >= this.#refusedMsMax;
    if (isFinal) throw error;
    return error.outcome === 'not-applied';
  }
}
