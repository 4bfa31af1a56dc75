/**
 * The observable user of a client (U-8). Each user has a `TokenSource` that never gives another user's
 * token, and calls of their own. So nothing that was begun for one user can run for the next.
 */
import type { Timer } from '../../base/clock.ts';
import { microtask } from '../../base/real-time.ts';
import { notApplied, type KvorumCallError } from './errors.ts';
import { subjectOf } from './token-claims.ts';
import { signedOutError, type KvCachedTokenFunction } from './token-function.ts';
import { pauseMsMax, pauseMsMin, restMsMax, TokenSource } from './token-source.ts';
import type { TokenSourceOptions } from './token-source.ts';
import type { KvUserState } from './token-state.ts';

/** What a client knows of its user at one moment. */
export type KvUserStatus = {
  /** The present state. A client without a token function is always `signed-in`. */
  readonly state: KvUserState;
  /** The `sub` of the user's token, if the token has one. The id stays while the client waits for that user's next token. */
  readonly id: string | undefined;
  /** Why the state is not `signed-in`. Undefined until the token function or a token has failed. */
  readonly error: KvorumCallError | undefined;
};

/** The user for whom a client acts. */
export type KvCurrentUser = KvUserStatus & {
  /**
   * Calls `listener` after each change, and when a new token may have new rights. Returns a function that ends the
   * subscription. While there are listeners, a client without a token calls the token function by itself.
   */
  readonly subscribe: (listener: (status: KvUserStatus) => void) => () => void;
  /**
   * Drops the token and fails the pending calls at once. Later calls ask the token function for a fresh token. Call this
   * when the user signs out or changes.
   *
   * @throws TypeError if the client's `token` is no function.
   */
  readonly reset: () => void;
};

export type CurrentUserOptions = Omit<TokenSourceOptions, 'onDeparture' | 'onChange'>;

/** For listeners, the function is called again after this share of the time that the state has lasted. */
const probeShare = 0.1;

export class CurrentUser {
  readonly view: KvCurrentUser;
  /** Must replace the calls of the former user, and fail them with `reason`. `tokens` is already the successor. */
  onDeparture: ((reason: KvorumCallError) => void) | undefined;
  readonly #token: string | KvCachedTokenFunction | undefined;
  readonly #options: CurrentUserOptions;
  readonly #listeners = new Set<{ readonly call: (status: KvUserStatus) => void }>();
  #tokens: TokenSource | undefined;
  #status: KvUserStatus;
  /** Since when the source has wanted a token. */
  #wantedAt: number | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(token: string | KvCachedTokenFunction | undefined, options: CurrentUserOptions) {
    this.#token = token;
    this.#options = options;
    this.#tokens = this.#newSource();
    this.#status = this.#readStatus();
    const status = (): KvUserStatus => this.#status;
    this.view = {
      get state() {
        return status().state;
      },
      get id() {
        return status().id;
      },
      get error() {
        return status().error;
      },
      subscribe: (listener) => this.#subscribe(listener),
      reset: () => {
        if (typeof token !== 'function')
          throw new TypeError('user.reset needs a function as token');
        if (!this.#isClosed) this.#depart(undefined);
      },
    };
  }

  /** The source of the present user. Undefined if the token is no function. */
  get tokens(): TokenSource | undefined {
    return this.#tokens;
  }

  close(): void {
    this.#isClosed = true;
    this.#tokens?.close();
    this.#listeners.clear();
    this.#schedule();
  }

  #newSource(): TokenSource | undefined {
    if (typeof this.#token !== 'function') return undefined;
    const source: TokenSource = new TokenSource(this.#token, {
      ...this.#options,
      onDeparture: (next) => this.#depart(next),
      onChange: (mayHelp) => source === this.#tokens && this.#update(mayHelp),
    });
    return source;
  }

  #depart(next: string | null | undefined): void {
    const reason =
      next === null
        ? signedOutError()
        : notApplied('UNAUTHENTICATED', 'the user for whom the call was made has gone');
    const [former, successor] = [this.#tokens, this.#newSource()];
    successor?.succeed(next);
    this.#tokens = successor;
    this.#wantedAt = undefined;
    // Listeners come first, so that a hook starts again before it learns that its stream has failed.
    this.#update(true);
    former?.close(reason);
    this.onDeparture?.(reason);
  }

  #readStatus(): KvUserStatus {
    const [tokens, token] = [this.#tokens, this.#token];
    const id = subjectOf(typeof token === 'function' ? tokens?.latest : token);
    const { name: state = 'signed-in', failure, refusal } = tokens?.state ?? {};
    return { state, id, error: state === 'signed-in' ? undefined : (failure ?? refusal) };
  }

  #update(mustNotify: boolean): void {
    const [before, status] = [this.#status, this.#readStatus()];
    this.#status = status;
    if (this.#tokens?.wantsToken !== true) this.#wantedAt = undefined;
    this.#schedule();
    const isSame = status.state === before.state && status.id === before.id;
    if (isSame && status.error?.code === before.error?.code && !mustNotify) return;
    // In a task of its own, so that a listener's exception does not fail a call.
    for (const listener of this.#listeners)
      microtask(() => this.#listeners.has(listener) && listener.call(status));
  }

  #subscribe(call: (status: KvUserStatus) => void): () => void {
    if (typeof call !== 'function') throw new TypeError('The listener must be a function');
    const listener = { call };
    if (!this.#isClosed) this.#listeners.add(listener);
    if (this.#timer === undefined) this.#schedule();
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#schedule();
    };
  }

  #schedule(): void {
    const [tokens, { clock }] = [this.#tokens, this.#options];
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#listeners.size === 0 || tokens?.wantsToken !== true) return;
    const lastedMs = clock.monotonic() - (this.#wantedAt ??= clock.monotonic());
    const msMax = this.#status.state === 'waiting' ? pauseMsMax : restMsMax;
    const pauseMs = Math.min(Math.max(pauseMsMin, probeShare * lastedMs), msMax);
    this.#timer = clock.after(tokens.renewals === 0 ? 0 : pauseMs, () => {
      tokens.renewIfDue();
      this.#schedule();
    });
  }
}
