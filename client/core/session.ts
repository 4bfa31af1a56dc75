/**
 * At-most-once writes. A session numbers its writes and acknowledges their results, so the client can
 * resend a write to any node while its outcome is unknown.
 *
 * A write that times out stays unknown and its number is acknowledged too. Once a later write carries that
 * acknowledgement to the cluster, the abandoned one can no longer be applied.
 */
import type { SessionRequest } from '../../api/model/index.ts';
import { isBareRefusal } from './call-failures.ts';
import type { AtomicOutcome, AtomicWrite } from './codec/kv-codec.ts';
import { type KvorumCallError, notApplied } from './errors.ts';

/** The window size, counted from the oldest pending write. The cluster retains this many results per session. */
const outstandingMax = 64;

/** Each call retries until its outcome is known or it times out. */
export type SessionCalls<Options> = {
  readonly open: (ttlMs: number, options: Options) => Promise<number>;
  readonly close: (session: number, options: Options) => Promise<unknown>;
  readonly atomic: (
    write: AtomicWrite,
    session: SessionRequest,
    options: Options,
  ) => Promise<AtomicOutcome>;
};

export class ClientSession<Options> {
  readonly #id: number;
  readonly #calls: SessionCalls<Options>;
  #lastSeq = 0;
  #ackedUpTo = 0;
  /** Sequence numbers above `#ackedUpTo` that have completed or were abandoned. */
  readonly #finished = new Set<number>();

  /** `ttlMs` is the idle timeout, 1 s to 1 day. Rejects with `KvorumCallError`. */
  static async open<Options>(
    ttlMs: number,
    calls: SessionCalls<Options>,
    options: Options,
  ): Promise<ClientSession<Options>> {
    return new ClientSession(await calls.open(ttlMs, options), calls);
  }

  private constructor(id: number, calls: SessionCalls<Options>) {
    this.#id = id;
    this.#calls = calls;
  }

  /** False while the window is full. */
  get hasCapacity(): boolean {
    return this.#lastSeq < this.#ackedUpTo + outstandingMax;
  }

  /** The number of writes since the oldest pending one, inclusive. */
  get outstanding(): number {
    return this.#lastSeq - this.#ackedUpTo;
  }

  /**
   * Rejects with `KvorumCallError`, whose outcome covers all attempts; with OVERLOADED, unsent, if the window is full.
   */
  async atomic(write: AtomicWrite, options: Options): Promise<AtomicOutcome> {
    if (!this.hasCapacity)
      throw notApplied(
        'OVERLOADED',
        'too many concurrent writes in one session; wait for the oldest',
      );
    const seq = this.#lastSeq + 1;
    const ackedUpTo = this.#ackedUpTo;
    this.#lastSeq = seq;
    try {
      return await this.#calls.atomic(write, { id: this.#id, seq, ackedUpTo }, options);
    } finally {
      this.#finish(seq);
    }
  }

  /** Names the next write. */
  get next(): { readonly session: number; readonly seq: number } {
    return { session: this.#id, seq: this.#lastSeq + 1 };
  }

  /** Keeps a write from being applied later, by an empty write with its number. Fails if that write came first. */
  async sendBarrier(seq: number, options: Options): Promise<unknown> {
    const session = { id: this.#id, seq, ackedUpTo: Math.min(this.#ackedUpTo, seq - 1) };
    return await this.#calls.atomic({ checks: [], mutations: [] }, session, options);
  }

  /** A session that is not closed expires after its TTL. */
  async close(options: Options): Promise<void> {
    await this.#calls.close(this.#id, options);
  }

  #finish(seq: number): void {
    if (seq === this.#ackedUpTo + 1) this.#ackedUpTo = seq;
    else this.#finished.add(seq);
    while (this.#finished.delete(this.#ackedUpTo + 1)) this.#ackedUpTo += 1;
  }
}

const isSessionError = ({ code }: KvorumCallError): boolean => code.startsWith('SESSION_');

/** Combines the outcomes of one write's attempts. */
export class SessionAttempts {
  #mayBeApplied = false;
  #refusalCount = 0;

  get mayBeApplied(): boolean {
    return this.#mayBeApplied;
  }

  /** Records a failed attempt, and returns whether the write may be resent. */
  mayRetry(error: KvorumCallError): boolean {
    if (isSessionError(error)) return false;
    if (error.outcome === 'unknown') this.#mayBeApplied = true;
    // One more attempt has a renewed token, or finds the result. Further attempts would upload a refused body until the timeout.
    if (isBareRefusal(error) && !error.retryable) return (this.#refusalCount += 1) === 1;
    // A write that timed out unsent was queued behind a node that is not reading.
    const isStuck = error.code === 'DEADLINE_EXCEEDED';
    return error.outcome === 'unknown' || isStuck || error.retryable;
  }

  /**
   * Returns the last attempt's `error` with the overall outcome: "not-applied" only if every attempt was. A session
   * error applied nothing, but says nothing about earlier attempts. A rejected mutation is the write's own result, the
   * same for every attempt.
   */
  conclude(error: KvorumCallError): KvorumCallError {
    if (['MUTATION_REJECTED', 'UNIQUE_VIOLATION', 'OUT_OF_ORDER'].includes(error.code))
      return error;
    const isUnknown = this.#mayBeApplied || (error.outcome === 'unknown' && !isSessionError(error));
    const outcome = isUnknown ? 'unknown' : 'not-applied';
    return error.outcome === outcome ? error : error.withOutcome(outcome);
  }
}
