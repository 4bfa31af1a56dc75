/** The tokens of the attempts of one call or stream. Decides when a node's refusal is final. */
import { KvorumCallError } from './errors.ts';
import type { TokenSource } from './token-source.ts';
import type { HeldToken } from './token-state.ts';

/** How long a stream outlasts refused tokens and null: a provider's library may return either for a moment. */
const streamPatienceMs = 3000;

export function isTokenRefusal(error: unknown): boolean {
  return error instanceof KvorumCallError && error.code === 'UNAUTHENTICATED';
}

export class TokenUse {
  readonly #source: TokenSource;
  readonly #patienceMs: number;
  /** Undefined while the attempt has no token. */
  #held: HeldToken | undefined;
  /** The renewals up to this number may have begun before the user gained the right that the caller needs. */
  #since: number;
  /** An attempt is repeated after one denial, once the renewal that this function names has ended. */
  #awaited: (() => number | undefined) | undefined;
  #wasDenied = false;
  #firstRefusal: { readonly at: number; readonly renewals: number } | undefined;

  constructor(source: TokenSource, user: 'call' | 'stream' = 'call') {
    this.#source = source;
    this.#patienceMs = user === 'stream' ? streamPatienceMs : 0;
    this.#since = source.renewals;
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
      this.#source
        .wait(timeoutMs, { signal, patienceMs: this.#patienceMs })
        .then((held) => (this.#held = held).text)
    );
  }

  onAccepted(): void {
    if (this.#held) this.#source.onAccepted(this.#held, this.#wasDenied);
    this.#firstRefusal = undefined;
    this.#wasDenied = false;
    this.#since = this.#source.renewals;
  }

  /**
   * Call this when an attempt fails. Returns true if the next attempt should follow at once, with another token, and false
   * if the usual rules apply. Throws `error` if `next` failed, or if a renewal did not help. The usual rules apply to a
   * write of unknown outcome, which a proxy may have passed on before it refused the token.
   */
  shouldRenew(error: KvorumCallError, isWrite = false): boolean {
    const source = this.#source;
    const held = this.#held;
    if (held === undefined) throw error;
    if (!isTokenRefusal(error)) {
      this.#firstRefusal = undefined;
      const isDenial = error.code === 'PERMISSION_DENIED' && error.outcome === 'not-applied';
      return isDenial && !this.#wasDenied && this.#onDenied(held);
    }
    source.onRefused(held, error);
    const now = source.clock.monotonic();
    const first = (this.#firstRefusal ??= { at: now, renewals: source.renewals });
    const isFinal = held.renewal > first.renewals && now - first.at >= this.#patienceMs;
    if (isFinal) throw error;
    return !isWrite || error.outcome === 'not-applied';
  }

  /** During the pause after a denial that stood, a stream waits for the next renewal, but a call fails at once. */
  #onDenied(held: HeldToken): boolean {
    const source = this.#source;
    const find = (): number | undefined => source.renewForDenial(this.#since);
    if (find() !== undefined || this.#patienceMs > 0) this.#awaited = find;
    else if (source.isSuperseded(held)) this.#awaited = () => source.renewals;
    return (this.#wasDenied = this.#awaited !== undefined);
  }
}
