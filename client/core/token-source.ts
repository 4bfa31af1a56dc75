/**
 * The token of a client whose `token` is a function (U-5). Calls and streams drive the renewal, so an idle client has no
 * timer and asks for nothing. Only a node's refusal makes a token unusable, because the device's clock may be wrong.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { isError } from '../../base/realms.ts';
import { headerValue } from './header-value.ts';
import { cancelledError } from './call-failures.ts';
import { isControlFlow } from './control-flow.ts';
import { notApplied, type KvorumCallError } from './errors.ts';
import { isUnlimited, type OutageWarning } from './outage-warning.ts';
import { isOtherUser, lifetimeOf } from './token-claims.ts';

/** Returns a new access token, or null if the user has signed out. */
export type KvTokenFunction = () => string | null | PromiseLike<string | null>;

/** A token is renewed this long before its expiry, but not in the first half of its life. */
const earlyMsMax = 60_000;
/** The pause between renewals. It doubles until a node accepts a new token. */
const pauseMs = { first: 100, max: 2000 };
/** A renewal that takes this long no longer holds back the next. Its token is still welcome. */
const hungMsMax = 5000;
/** The same for a renewal that may have ended with another request of a worker. */
const foreignMsMax = 250;
/** How long calls wait for the successor of a token that seems to have expired, before they let a node decide. */
const doubtMsMax = 1000;
/** Denials cause a renewal at most this often. */
const denialPauseMs = 2000;
/** How often a waiting caller checks whether a renewal is due: less often in a long outage. */
const pollMs = { first: 50, max: 1000 };

export type HeldToken = {
  readonly text: string;
  /** The number of the renewal that returned the token. */
  readonly renewal: number;
  readonly expiresAt: { readonly monotonic: number; readonly wall: number };
  readonly earlyMs: number;
  isAccepted: boolean;
  refusal?: KvorumCallError;
  doubtedUntil?: number;
};

type TokenSourceOptions = {
  readonly clock: Clock;
  /** The default timeout of the client's calls. */
  readonly timeoutMs: number;
  /** As in workerd: a promise belongs to one request, and may never settle once that request has ended. */
  readonly isolatesRequests?: boolean;
  /** Told of a token for another user than the last. If it throws, the token is not used. */
  readonly onOtherUser?: (problem: string) => void;
  readonly warning?: OutageWarning | undefined;
};

export class TokenSource {
  readonly clock: Clock;
  readonly #ask: KvTokenFunction;
  readonly #timeoutMs: number;
  readonly #hungMs: number;
  readonly #isolatesRequests: boolean;
  readonly #onOtherUser: TokenSourceOptions['onOtherUser'];
  readonly #warning: OutageWarning | undefined;
  #held: HeldToken | undefined;
  /** The last token that worked, in case a node refuses its successor. */
  #spare: HeldToken | undefined;
  #renewals = 0;
  /** Undefined unless the last renewal is pending. */
  #askedAt: number | undefined;
  /** The highest renewal that has ended. */
  #settled = 0;
  #deniedAt = -Infinity;
  #settledAt = -Infinity;
  #pauseMs = 0;
  #failure: KvorumCallError | undefined;
  /** One for each call or stream that waits. */
  readonly #wakers = new Set<() => void>();
  #isClosed = false;

  constructor(ask: KvTokenFunction, options: TokenSourceOptions) {
    this.#ask = ask;
    this.clock = options.clock;
    this.#timeoutMs = options.timeoutMs;
    this.#hungMs = Math.max(foreignMsMax, Math.min(options.timeoutMs, hungMsMax));
    this.#isolatesRequests = options.isolatesRequests === true;
    this.#onOtherUser = options.onOtherUser;
    this.#warning = options.warning;
  }

  /** The latest token, for a call that neither waits nor retries. */
  get latest(): string | undefined {
    return this.#held?.text;
  }

  /** How many renewals have started. */
  get renewals(): number {
    return this.#renewals;
  }

  /** Returns a token unless the caller should `wait`. Renews in the background if that is due. */
  take(): HeldToken | undefined {
    const held = this.#held;
    if (held === undefined || held.refusal) return undefined;
    const leftMs = this.#leftMs(held);
    if (leftMs > held.earlyMs || this.#isClosed) return held;
    const now = this.clock.monotonic();
    if (leftMs <= 0 && now < (held.doubtedUntil ??= now + doubtMsMax)) return undefined;
    if (this.#mayRenew(this.#hungMs)) void this.#renew();
    return held;
  }

  /** Renews until there is a token. Rejects with `KvorumCallError`. */
  async wait(limitMs: number, signal?: AbortSignal): Promise<HeldToken> {
    // A function that has never returned a token probably has a bug, which an endless wait would hide.
    const timeoutMs = limitMs === Infinity && !this.#held ? this.#timeoutMs : limitMs;
    const startedAt = this.clock.monotonic();
    const earlierFailure = this.#failure;
    let hungMs = this.#isolatesRequests ? foreignMsMax : this.#hungMs;
    let ownCause: unknown;
    const onFailure = ({ cause }: Error): void => void (ownCause = cause);
    for (let waitedMs = 0; ;) {
      if (this.#isClosed || signal?.aborted) throw cancelledError('', false);
      let own: Promise<void> | undefined;
      if (this.#mayRenew(hungMs)) {
        own = this.#renew(onFailure);
        hungMs = this.#hungMs;
      }
      const sleepMs = Math.min(pollMs.first + waitedMs / 20, pollMs.max, timeoutMs - waitedMs);
      await this.#sleep(sleepMs, own, signal);
      // It belongs to the render that called the function, and to no other caller.
      if (isControlFlow(ownCause)) throw ownCause;
      waitedMs = this.clock.monotonic() - startedAt;
      const mustTry = waitedMs >= timeoutMs / 2 && !this.#held?.refusal;
      const held = mustTry ? this.#held : this.take();
      if (held) return held;
      const failure = this.#failure;
      if (failure?.retryable === false && failure !== earlierFailure) throw failure;
      const refusal = this.#askedAt === undefined ? this.#held?.refusal : undefined;
      const cause = (): KvorumCallError =>
        failure ?? refusal ?? unavailable('did not return in time', this.#held?.refusal);
      if (waitedMs >= timeoutMs) throw cause();
      if (isUnlimited(timeoutMs))
        this.#warning?.onFailure(cause(), { beganAt: startedAt, timeoutMs });
    }
  }

  /** Keeps the token fresh while a stream awaits `message`, so that the stream resumes at once when its own expires. */
  renewDuring<Message>(message: Promise<Message>): Promise<Message> {
    let timer: Timer | undefined;
    const check = (): void => {
      const held = this.take();
      const dueMs = held ? this.#leftMs(held) - held.earlyMs : 0;
      if (dueMs < earlyMsMax && !this.#isClosed)
        timer = this.clock.after(Math.max(dueMs, this.#pauseMs), check);
    };
    check();
    return message.finally(() => timer?.cancel());
  }

  onAccepted(token: HeldToken): void {
    if (token.isAccepted) return;
    token.isAccepted = true;
    if (token !== this.#held) return;
    this.#spare = undefined;
    this.#pauseMs = pauseMs.first;
  }

  /**
   * The user may have gained a right since the token was issued (U-7). Returns the renewal to await, or undefined if the
   * denial stands.
   */
  onDenied(token: HeldToken): number | undefined {
    const now = this.clock.monotonic();
    if (now >= this.#deniedAt + denialPauseMs && !this.#isClosed) {
      this.#deniedAt = now;
      void this.#renew();
    } else if (token === this.#held && this.#askedAt === undefined) return undefined;
    return this.#renewals;
  }

  /** Resolves when the renewal has ended, however it did, or after `limitMs`. */
  async awaitRenewal(renewal: number, limitMs: number, signal?: AbortSignal): Promise<void> {
    const until = this.clock.monotonic() + Math.min(limitMs, this.#hungMs);
    while (this.#settled < renewal && !this.#isClosed) {
      const leftMs = until - this.clock.monotonic();
      if (leftMs <= 0 || signal?.aborted === true) return;
      await this.#sleep(Math.min(leftMs, pollMs.first), undefined, signal);
    }
  }

  /** Calls the function now. Rejects with `KvorumCallError`. */
  renew(timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(timeoutMs, () =>
        reject(unavailable('did not return in time', undefined)),
      );
      void this.#renew(reject)
        .then(resolve)
        .finally(() => timer.cancel());
    });
  }

  onRefused(token: HeldToken, refusal: KvorumCallError): void {
    token.refusal = refusal;
    const spare = this.#spare;
    if (token === this.#held && spare && !spare.refusal && this.#leftMs(spare) > 0)
      this.#held = spare;
  }

  /** Ends all waits. The function is not called again. */
  close(): void {
    this.#isClosed = true;
    for (const wake of this.#wakers) wake();
  }

  /** The monotonic clock stops while a device sleeps, and the wall clock may be set back. */
  #leftMs({ expiresAt }: HeldToken): number {
    const { clock } = this;
    return Math.min(expiresAt.monotonic - clock.monotonic(), expiresAt.wall - clock.wall());
  }

  #mayRenew(hungMs: number): boolean {
    const askedAt = this.#askedAt;
    const dueAt = askedAt === undefined ? this.#settledAt + this.#pauseMs : askedAt + hungMs;
    return this.clock.monotonic() >= dueAt;
  }

  /** Never rejects. */
  async #renew(onFailure?: (failure: Error) => void): Promise<void> {
    const renewal = ++this.#renewals;
    this.#askedAt = this.clock.monotonic();
    const result = this.#checkUser(await askForToken(this.#ask));
    if (typeof result === 'string') this.#hold(result, renewal);
    else onFailure?.(result);
    this.#settled = Math.max(this.#settled, renewal);
    if (renewal === this.#renewals) {
      this.#failure = typeof result === 'string' ? undefined : result;
      this.#askedAt = undefined;
      this.#settledAt = this.clock.monotonic();
      this.#pauseMs = Math.min(2 * this.#pauseMs || pauseMs.first, pauseMs.max);
    }
    if (!this.#isolatesRequests) for (const wake of this.#wakers) wake();
  }

  /** Another user may have signed in, in another tab (U-7). */
  #checkUser(result: string | KvorumCallError): string | KvorumCallError {
    if (typeof result !== 'string' || !this.#held || !isOtherUser(this.#held.text, result))
      return result;
    const problem =
      'the token function returned the token of another user; close the client, and open a new client';
    try {
      this.#onOtherUser?.(problem);
      return result;
    } catch {
      return notApplied('UNAUTHENTICATED', problem);
    }
  }

  #hold(text: string, renewal: number): void {
    const last = this.#held;
    if (last && !last.refusal && (last.text === text || last.renewal > renewal)) return;
    if (last?.isAccepted) this.#spare = last;
    const wall = this.clock.wall();
    // The first token may come from a cache, or with the page.
    const lifetimeMs = lifetimeOf(text, wall, last === undefined);
    this.#held = {
      text,
      renewal,
      expiresAt: { monotonic: this.clock.monotonic() + lifetimeMs, wall: wall + lifetimeMs },
      earlyMs: Math.min(lifetimeMs / 2, earlyMsMax),
      isAccepted: false,
    };
  }

  /** Each caller has its own timer, and awaits only its `own` renewal; see `isolatesRequests`. */
  #sleep(ms: number, own: Promise<void> | undefined, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.#wakers.delete(wake);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const timer = this.clock.after(Math.max(1, ms), wake);
      this.#wakers.add(wake);
      signal?.addEventListener('abort', wake);
      void own?.then(wake);
    });
  }
}

/** An error never quotes the result, which may contain a token. */
async function askForToken(ask: KvTokenFunction): Promise<string | KvorumCallError> {
  try {
    const result: unknown = await ask();
    if (result === null)
      return notApplied('UNAUTHENTICATED', 'the token function returned null: sign in again');
    if (typeof result !== 'string')
      throw new TypeError(`its result must be a string, but has the type ${typeof result}`);
    const token = headerValue('its result', result);
    if (token === undefined) throw new TypeError('its result is empty');
    return token;
  } catch (error) {
    const reason = isError(error) ? error.message : error;
    return unavailable(typeof reason === 'string' ? `failed: ${reason}` : 'failed', error);
  }
}

function unavailable(what: string, cause: unknown): KvorumCallError {
  return notApplied('TOKEN_UNAVAILABLE', `the token function ${what}`, '', cause);
}
