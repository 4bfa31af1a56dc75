/** An adapter's database, which may still be opening or be offline. A call's wait for it counts against the call's time. */
import { toObject } from '../../base/realms.ts';
import { within } from '../../base/waits.ts';
import { notApplied } from '../core/errors.ts';
import { opensLazily } from '../internal/markers.ts';
import type { Kv } from '../kv.ts';
import type { KvCallOptions } from '../types.ts';
import { clock } from '../web/runtime.ts';

/** A `Kv` of either client. Each has its own class, and the compiler does not accept one class for the other. */
export type AnyKv = Pick<Kv, 'get' | 'setBlob' | 'deleteRange'>;

/** The open database, and the options of one call. */
export type Access = { readonly kv: Kv; readonly call: KvCallOptions };

type Source = AnyKv | PromiseLike<AnyKv> | (() => AnyKv | PromiseLike<AnyKv>);
type Options = { readonly timeoutMs: number | undefined; readonly failFast: boolean };
type Waiter = { readonly resolve: (kv: Kv) => void; readonly reject: (error: unknown) => void };

export function requireSource(kv: Source | undefined): asserts kv is Source {
  if (!kv || (typeof kv !== 'function' && !('then' in Object(kv)) && !isKv(kv))) throw notKv();
}

export class Database {
  readonly #open: () => AnyKv | PromiseLike<AnyKv>;
  readonly #options: Options;
  /** One for each call that waits for the opening. */
  readonly #waiters = new Set<Waiter>();
  #kv: Kv | undefined;
  #isOpening = false;

  constructor(source: Source, options: Options) {
    this.#options = options;
    this.#open =
      typeof source === 'function' ? source : () => Promise.resolve(source).catch(reopen);
    if (typeof source === 'function') return;
    if (isKv(source)) this.#kv = source;
    // Each call reports a failure to open, so it must not also be an unhandled rejection.
    else void this.#tryOpen();
  }

  /**
   * Resolves with the time that the call has left. Calls resume in the order in which they began. An opening that outlasts
   * a call goes on, for later calls.
   */
  async begin(): Promise<Access> {
    const { timeoutMs, failFast } = this.#options;
    const limitMs = timeoutMs ?? Infinity;
    const beganAt = clock.monotonic();
    const leftMs = (): number => Math.max(0, limitMs - (clock.monotonic() - beganAt));
    let hasWaited = this.#kv === undefined;
    const kv = await this.opened(limitMs);
    if (failFast && kv.connection.state === 'offline') {
      hasWaited = true;
      await checkWithin(kv.connection, leftMs());
    }
    if (timeoutMs === undefined) return { kv, call: {} };
    return { kv, call: { timeoutMs: hasWaited ? leftMs() : timeoutMs } };
  }

  opened(limitMs = Infinity): Promise<Kv> {
    if (this.#kv !== undefined) return Promise.resolve(this.#kv);
    return new Promise((resolve, reject) => {
      const expire = (): void =>
        waiter.reject(notApplied('UNREACHABLE', `the database did not open within ${limitMs} ms`));
      const timer = limitMs === Infinity ? undefined : clock.after(limitMs, expire);
      const leaving =
        <T>(settle: (result: T) => void) =>
        (result: T): void => {
          timer?.cancel();
          this.#waiters.delete(waiter);
          settle(result);
        };
      const waiter: Waiter = { resolve: leaving(resolve), reject: leaving(reject) };
      this.#waiters.add(waiter);
      if (!this.#isOpening) void this.#tryOpen();
    });
  }

  /** Never rejects. */
  async #tryOpen(): Promise<void> {
    this.#isOpening = true;
    try {
      const kv = await this.#open();
      if (!isKv(kv)) throw notKv();
      this.#kv = kv;
      for (const { resolve } of this.#waiters) resolve(kv);
    } catch (error) {
      for (const { reject } of this.#waiters) reject(error);
    } finally {
      this.#isOpening = false;
    }
  }
}

/** The check may wait for a probe, and for longer than the call has. */
async function checkWithin(connection: Kv['connection'], limitMs: number): Promise<void> {
  const checked = connection.check().then(() => true);
  if (await (limitMs === Infinity ? checked : within(clock, limitMs, checked))) return;
  const { error } = connection;
  const reason = `the cluster is unavailable, so the call was not sent: ${error?.message ?? 'no response'}`;
  throw notApplied('UNREACHABLE', reason, error?.endpoint, error);
}

/** An application that began during an outage must not stay broken. */
function reopen(error: unknown): AnyKv {
  const { [opensLazily]: open }: { [opensLazily]?: () => AnyKv } = toObject(error);
  if (open === undefined) throw error;
  return open();
}

/** Also refuses a client before 0.6.0, which has no `user`. Such a client may drop the conditions of a write. */
function isKv(kv: unknown): kv is Kv {
  return 'setBlob' in Object(kv) && 'user' in Object(kv);
}

function notKv(): TypeError {
  return new TypeError(
    "the option kv must be a database from Kvorum's openKv, as in { kv: openKv(url) }, with a client of 0.6.0 or later",
  );
}
