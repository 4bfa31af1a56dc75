/**
 * The token of a client whose `token` is a function (U-5). Calls and streams drive the renewal, so an idle client has no
 * timer and asks for nothing. Only a node's refusal makes a token unusable, because the device's clock may be wrong.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { cancelledError } from './call-failures.ts';
import type { Connection } from './connection.ts';
import { isControlFlow } from './control-flow.ts';
import type { KvorumCallError } from './errors.ts';
import { isUnlimited } from './outage-warning.ts';
import { isOtherUser, lifetimeOf, subjectOf } from './token-claims.ts';
import { askForToken, signedOutError, unavailable } from './token-function.ts';
import type { KvCachedTokenFunction } from './token-function.ts';
import { nextState, type HeldToken, type TokenEvent, type TokenState } from './token-state.ts';

/** A token is renewed this long before its expiry, but not in the first half of its life. */
const earlyMsMax = 60_000;
/** The pause between renewals doubles up to this, until a node accepts a new token. Denials cause at most one renewal in this time. */
export const pauseMsMax = 2000;
export const pauseMsMin = 100;
/** The longest pause between renewals that no call waits for. A page may stay signed out, or be refused, for days. */
export const restMsMax = 60_000;
/** Each refused token in a row lengthens that pause by this factor. */
const restGrowth = 1.25;
/** After this long, another renewal starts, so that a function that hangs does not block all calls. A late token is still used. */
const hungMsMax = 5000;
/** The same in a worker, where a renewal never settles if the request that started the renewal has ended. */
const foreignMsMax = 250;
/** How long calls wait for a new token after the expiry. They then send the old token, because the device's clock may be wrong. */
const renewalWaitMsMax = 1000;
/** How often a waiting caller checks whether a renewal is due: less often in a long outage. */
const firstPollMs = 50;
const pollMsMax = 1000;

export type TokenSourceOptions = {
  readonly clock: Clock;
  /** The default timeout of the client's calls. */
  readonly timeoutMs: number;
  /** As in workerd: a promise belongs to one request, and may never settle once that request has ended. */
  readonly isolatesRequests?: boolean;
  /** Gets another user's token, or null after a sign-out. Must call `close`, or pending calls would run as the next user. */
  readonly onDeparture: (result: string | null) => void;
  /** `mayHelp` is true if there is a new token or a new right, so a stream that a node has refused should try again. */
  readonly onChange?: (mayHelp: boolean) => void;
  readonly connection?: Connection | undefined;
};

/** Why the function is called. Every reason but `usual` asks for a fresh token. */
type Reason = 'usual' | 'fresh' | 'denial';

export type WaitOptions = {
  readonly signal?: AbortSignal | undefined;
  /** For this long, the wait goes on after a sign-out or a refusal, so that a stream resumes when the user signs in again. */
  readonly patienceMs?: number;
};

export class TokenSource {
  readonly clock: Clock;
  readonly #ask: KvCachedTokenFunction;
  readonly #options: TokenSourceOptions;
  readonly #hungMs: number;
  #state: TokenState = { name: 'waiting' };
  #latest: string | undefined;
  #hasWorked = false;
  /** Renewals are numbered, because they may end out of order. None of the next three numbers exceeds this one. */
  #lastStarted = 0;
  /** The last renewal that asked for a fresh token. */
  #lastFresh = 0;
  #lastEnded = 0;
  /** The newest renewal that returned a token or null. The results of earlier renewals are dropped. */
  #lastWithResult = 0;
  /** True from a refusal or a reset until a fresh token arrives. The function's cache may have the refused token, or a former user's. */
  #owesFresh = false;
  /** Undefined unless the last renewal is pending. */
  #askedAt: number | undefined;
  #settledAt = -Infinity;
  #deniedAt = -Infinity;
  #pauseMs = 0;
  /** The tokens in a row that nodes have refused. */
  #refusedCount = 0;
  /** One for each call that waits, and for each stream. */
  readonly #wakers = new Set<() => void>();
  #closedError: KvorumCallError | undefined;

  constructor(ask: KvCachedTokenFunction, options: TokenSourceOptions) {
    this.#ask = ask;
    this.#options = options;
    this.clock = options.clock;
    this.#hungMs = Math.max(foreignMsMax, Math.min(options.timeoutMs, hungMsMax));
  }

  get state(): TokenState {
    return this.#state;
  }

  /** The latest token, even if a node has refused it. It names the user, and serves a call that neither waits nor retries. */
  get latest(): string | undefined {
    return this.#state.name === 'signed-out' ? undefined : this.#latest;
  }

  /** How many renewals have started. */
  get renewals(): number {
    return this.#lastStarted;
  }

  /** True if a renewal is worthwhile even without a call. */
  get wantsToken(): boolean {
    return this.#state.name !== 'signed-in' || this.#owesFresh;
  }

  /** Starts with the result that ended the former user's source. A reset has no result, and the cache may still have that user's token. */
  succeed(result: string | null | undefined): void {
    if (result === undefined) this.#owesFresh = true;
    else this.#apply(this.#eventOf(result, 0));
  }

  /** Returns a token unless the caller should `wait`. Renews in the background if that is due. */
  take(): HeldToken | undefined {
    const { token } = this.#state;
    if (token === undefined) return undefined;
    const leftMs = this.#leftMs(token);
    if (leftMs > token.earlyMs || this.#closedError) return token;
    const now = this.clock.monotonic();
    if (leftMs <= 0 && now < (token.awaitsRenewalUntil ??= now + renewalWaitMsMax))
      return undefined;
    if (this.#mayRenew(this.#hungMs)) void this.#renew();
    return token;
  }

  /** Starts a renewal if one is due. */
  renewIfDue(): void {
    if (!this.#standingRefusal() && this.#mayRenew(this.#hungMs))
      void this.#renew(this.#nextReason(true));
  }

  /** Renews until there is a token. Rejects with `KvorumCallError`. */
  async wait(limitMs: number, { signal, patienceMs = 0 }: WaitOptions = {}): Promise<HeldToken> {
    const { connection, isolatesRequests } = this.#options;
    // A function that has never returned a token probably has a bug, which an endless wait would hide.
    const isFirst = this.#latest === undefined;
    const timeoutMs = limitMs === Infinity && isFirst ? this.#options.timeoutMs : limitMs;
    const beganAt = this.clock.monotonic();
    const earlierFailure = this.#state.failure;
    let hungMs = isolatesRequests === true ? foreignMsMax : this.#hungMs;
    let ownCause: unknown;
    const onFailure = ({ cause }: Error): void => void (ownCause = cause);
    for (let waitedMs = 0; ;) {
      if (this.#closedError) throw this.#closedError;
      if (signal?.aborted) throw cancelledError('', false);
      let own: Promise<void> | undefined;
      const standing = patienceMs > 0 ? this.#standingRefusal() : undefined;
      if (standing && waitedMs >= patienceMs) throw standing;
      if (!standing && this.#mayRenew(hungMs)) {
        own = this.#renew(undefined, onFailure);
        hungMs = this.#hungMs;
      }
      const sleepMs = Math.min(firstPollMs + waitedMs / 20, pollMsMax, timeoutMs - waitedMs);
      await this.#sleep(sleepMs, own, signal);
      // A framework throws this to redirect or to stop a render. It must reach the render that called the function, and no other.
      if (isControlFlow(ownCause)) throw ownCause;
      waitedMs = this.clock.monotonic() - beganAt;
      const token = waitedMs >= timeoutMs / 2 ? this.#state.token : this.take();
      if (token) return token;
      const { failure, refusal } = this.#state;
      const isFinal = failure?.retryable === false && failure !== earlierFailure;
      if (isFinal && waitedMs >= patienceMs) throw failure;
      const known = failure ?? (this.#askedAt === undefined ? refusal : undefined);
      const cause = known ?? unavailable('did not return in time', refusal);
      if (cause.retryable && (known ?? waitedMs >= this.#hungMs))
        connection?.onFailure(cause, beganAt);
      if (waitedMs >= timeoutMs) throw cause;
      if (isUnlimited(timeoutMs)) connection?.warning?.onFailure(cause, { beganAt, timeoutMs });
    }
  }

  /**
   * Keeps the token fresh while a stream awaits `message`, so that the stream resumes at once when its own expires. Rejects
   * if the user signs out, because a node would serve the stream until then.
   */
  renewDuring<Message>(message: Promise<Message>): Promise<Message> {
    let timer: Timer | undefined;
    const renewInTime = (): void => {
      const token = this.take();
      const dueMs = token ? this.#leftMs(token) - token.earlyMs : 0;
      if (dueMs < earlyMsMax && !this.#closedError)
        timer = this.clock.after(Math.max(dueMs, this.#pauseMs), renewInTime);
    };
    renewInTime();
    return new Promise((resolve, reject) => {
      const end = (): void => {
        timer?.cancel();
        this.#wakers.delete(wake);
      };
      const wake = (): void => {
        if (this.#state.name !== 'signed-out') return;
        end();
        reject(signedOutError());
      };
      this.#wakers.add(wake);
      wake();
      message.finally(end).then(resolve, reject);
    });
  }

  /** With `wasDenied`, the token has a right that its predecessor lacked. */
  onAccepted(token: HeldToken, wasDenied = false): void {
    if (wasDenied) {
      this.#deniedAt = -Infinity;
      this.#options.onChange?.(true);
    }
    if (token.isAccepted) return;
    token.isAccepted = true;
    this.#hasWorked = true;
    this.#refusedCount = 0;
    if (token === this.#state.token) this.#pauseMs = pauseMsMin;
    this.#apply({ kind: 'accepted', token });
  }

  onRefused(token: HeldToken, refusal: KvorumCallError): void {
    if (token === this.#state.token) {
      this.#owesFresh = true;
      this.#refusedCount += 1;
    }
    this.#apply({ kind: 'refused', token, refusal });
  }

  /**
   * The user may have gained a right since the token was issued (U-7). Returns the number of a renewal after `since` that
   * asks for a fresh token, or undefined during the pause that follows a denial.
   */
  renewForDenial(since: number): number | undefined {
    const now = this.clock.monotonic();
    if (this.#lastFresh <= since) {
      if (now < this.#deniedAt + pauseMsMax || this.#closedError) return undefined;
      this.#deniedAt = now;
      void this.#renew('denial');
    }
    return this.#lastFresh;
  }

  /** Resolves once the renewal that `find` names has ended, however it did, or after `limitMs`. */
  async awaitRenewal(
    find: () => number | undefined,
    limitMs: number,
    signal?: AbortSignal,
  ): Promise<void> {
    const until = this.clock.monotonic() + Math.min(limitMs, this.#hungMs);
    for (let renewal; this.#lastEnded < ((renewal ??= find()) ?? Infinity);) {
      const leftMs = until - this.clock.monotonic();
      if (leftMs <= 0 || signal?.aborted === true || this.#closedError) return;
      await this.#sleep(Math.min(leftMs, firstPollMs), undefined, signal);
    }
  }

  /** True if a call that was denied with `token` may get another token without a renewal of its own. */
  isSuperseded(token: HeldToken): boolean {
    return token !== this.#state.token || this.#askedAt !== undefined;
  }

  /** Asks the function for a fresh token now. Rejects with `KvorumCallError`. */
  renew(timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(timeoutMs, () =>
        reject(unavailable('did not return in time')),
      );
      void this.#renew('fresh', reject)
        .then(resolve)
        .finally(() => timer.cancel());
    });
  }

  /** Ends all waits. The function is not called again. With `departure`, the token is dropped too. */
  close(departure?: KvorumCallError): void {
    this.#closedError ??= departure ?? cancelledError('', false);
    if (departure) this.#state = { name: 'signed-out', failure: departure };
    for (const wake of this.#wakers) wake();
  }

  /** The monotonic clock stops while a device sleeps, and the wall clock may be set back. */
  #leftMs({ expiresAt }: HeldToken): number {
    const { clock } = this;
    return Math.min(expiresAt.monotonic - clock.monotonic(), expiresAt.wall - clock.wall());
  }

  /** Returns the last refusal during the pause after it. Streams and listeners retry without end, and would flood the provider with renewals. */
  #standingRefusal(): KvorumCallError | undefined {
    const { refusal, failure } = this.#state;
    const restMs = Math.min(pauseMsMin * restGrowth ** this.#refusedCount, restMsMax);
    return !failure && this.clock.monotonic() < this.#settledAt + restMs ? refusal : undefined;
  }

  #mayRenew(hungMs: number): boolean {
    const askedAt = this.#askedAt;
    const dueAt = askedAt === undefined ? this.#settledAt + this.#pauseMs : askedAt + hungMs;
    return this.clock.monotonic() >= dueAt;
  }

  /**
   * A function whose first parameter means something else may fail whenever it is asked for a fresh token. So after a failure, a call
   * asks as usual, except after a reset: the cache may then have the former user's token.
   */
  #nextReason(isForListeners = false): Reason {
    const mayInsist = isForListeners || this.#latest === undefined || !this.#state.failure;
    return this.#owesFresh && mayInsist ? 'fresh' : 'usual';
  }

  /** Never rejects. */
  async #renew(reason = this.#nextReason(), onFailure?: (failure: Error) => void): Promise<void> {
    const renewal = ++this.#lastStarted;
    if (reason !== 'usual') this.#lastFresh = renewal;
    this.#askedAt = this.clock.monotonic();
    const result = await askForToken(this.#ask, reason !== 'usual');
    this.#lastEnded = Math.max(this.#lastEnded, renewal);
    if (renewal === this.#lastStarted) {
      this.#askedAt = undefined;
      this.#settledAt = this.clock.monotonic();
      this.#pauseMs = Math.min(2 * this.#pauseMs || pauseMsMin, pauseMsMax);
    }
    const failure = this.#onResult(result, renewal, reason);
    if (failure) onFailure?.(failure);
    if (this.#options.isolatesRequests !== true) for (const wake of this.#wakers) wake();
  }

  /** Returns the failure, if the result gives the caller no token. */
  #onResult(
    result: string | null | KvorumCallError,
    renewal: number,
    reason: Reason,
  ): KvorumCallError | undefined {
    const { onDeparture, connection } = this.#options;
    const isFailure = result !== null && typeof result === 'object';
    // A slow renewal must not bring back a user who has since gone.
    if (this.#closedError ?? renewal < this.#lastWithResult)
      return isFailure ? result : this.#state.failure;
    if (isFailure) {
      this.#owesFresh ||= reason !== 'usual';
      this.#apply({ kind: 'failed', failure: result });
      return result;
    }
    this.#lastWithResult = renewal;
    if (reason !== 'usual') this.#owesFresh = false;
    connection?.onTokenResult();
    const latest = this.#latest;
    // A placeholder that a node has refused was no user, so the calls that wait for a real token go on.
    const wasNobody = !this.#hasWorked && this.#state.refusal && subjectOf(latest) === undefined;
    if (latest !== undefined && (result === null || (!wasNobody && isOtherUser(latest, result)))) {
      onDeparture(result);
      return this.#closedError;
    }
    // If the token after a denial restarted other denied streams, their denials would cause renewals without end.
    this.#apply(this.#eventOf(result, renewal), result !== latest && reason !== 'denial');
    return this.#state.failure;
  }

  #eventOf(text: string | null, renewal: number): TokenEvent {
    if (text === null) return { kind: 'signed-out', failure: signedOutError() };
    const latest = this.#latest;
    this.#latest = text;
    const wall = this.clock.wall();
    // The first token may come from a cache, or with the page.
    const lifetimeMs = lifetimeOf(text, wall, latest === undefined);
    const expiresAt = { monotonic: this.clock.monotonic() + lifetimeMs, wall: wall + lifetimeMs };
    const earlyMs = Math.min(lifetimeMs / 2, earlyMsMax);
    const token = { text, renewal, expiresAt, earlyMs, isAccepted: false };
    return { kind: 'token', token };
  }

  #apply(event: TokenEvent, mayHelp = false): void {
    const { spare } = this.#state;
    const isSpent = spare !== undefined && this.#leftMs(spare) <= 0;
    this.#state = nextState(isSpent ? { ...this.#state, spare: undefined } : this.#state, event);
    this.#options.onChange?.(mayHelp && event.kind === 'token');
  }

  /** Each caller has its own timer, and awaits only its `own` renewal. In workerd, another request's promise may never settle. */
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
