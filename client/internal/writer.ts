/**
 * Sends commits at most once through a pool of sessions. A session allows 64 commits in flight but is cheapest with
 * few, so a busy program opens many. Idle sessions are left to expire.
 */
import { pause, type Clock } from '../../base/clock.ts';
import { BadResource } from '../errors.ts';
import { isUnavailable, notApplied, KvorumCallError } from '../core/errors.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import type { CallOptions } from '../core/router.ts';
import type { ClientSession } from '../core/session.ts';
import type { CoreClient } from '../core/client.ts';
import { failWrite, proofOf, type Barrier } from '../order/barrier.ts';
import type { Send } from '../order/commit.ts';
import type { Deadline } from './deadline.ts';
import { tooMany, WaitingCalls } from './waiting-calls.ts';

/** Longer than an election, so that a session outlives the failures that lose responses. */
const sessionTtlMs = 120_000;
/** A session without a completed commit for this long takes no new ones, because it may be about to expire. */
const idleMsMax = sessionTtlMs / 2;
/** Allows 4096 commits in flight. Further ones wait. */
const sessionsMax = 64;
/**
 * A session with this many commits in flight is busy. On each commit, every node writes and hashes all results that the
 * session retains; with 64, that costs more than the rest of the commit.
 */
const busyFrom = 4;
const closeTimeoutMs = 1000;
/** The first attempt to open a session is short, so that a waiting commit learns the cause. Others outlast a slow commit. */
const firstOpenMsMax = 2000;
const openMsMax = 60_000;
/** No retry starts with less time left. */
const openMsMin = 100;
const openPauseMs = 20;

type PooledSession = {
  readonly session: ClientSession<CallOptions>;
  /** When the last request that succeeded was sent. Wall time, because a suspended machine's monotonic clock stops. */
  usedAt: number;
};

export class Writer {
  readonly #client: Pick<CoreClient, 'openSession'>;
  readonly #clock: Clock;
  readonly #sessions = new Set<PooledSession>();
  /** The commits that wait for a session with capacity. */
  readonly #waiting: WaitingCalls;
  #isOpening = false;
  /** The last failure to open a session, reported to commits that time out. */
  #openFailure: KvorumCallError | undefined;
  #isClosed = false;

  constructor(client: Pick<CoreClient, 'openSession'>, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
    this.#waiting = new WaitingCalls(clock, () => this.#lateError());
  }

  /** Rejects with `KvorumCallError`, or with `BadResource` if the writer closes before the write is sent. */
  commit(write: AtomicWrite, deadline: Deadline, send: Send): Promise<AtomicOutcome> {
    if (this.#isClosed) return Promise.reject(new BadResource());
    const pooled = this.#waiting.calls.size === 0 ? this.#pickSession() : undefined;
    if (pooled !== undefined) return this.#send(pooled, write, deadline, send);
    const outcome = this.#waiting.wait(deadline, () => {
      const free = this.#pickSession();
      return free ? this.#send(free, write, deadline, send) : this.commit(write, deadline, send);
    });
    this.#dispatch();
    return outcome;
  }

  /** Closes the sessions, if the cluster responds within a second. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#waiting.failAll(new BadResource());
    const sessions = [...this.#sessions];
    this.#sessions.clear();
    await Promise.allSettled(
      sessions.map(async ({ session }) => await session.close({ timeoutMs: closeTimeoutMs })),
    );
  }

  #send(
    pooled: PooledSession,
    write: AtomicWrite,
    deadline: Deadline,
    send: Send,
  ): Promise<AtomicOutcome> {
    const { session } = pooled;
    if (session.outstanding >= busyFrom && this.#mayOpen) void this.#open();
    const [name, sentAt] = [session.next, this.#clock.wall()];
    const barrier: Barrier = (options) => proofOf(session.sendBarrier(name.seq, options));
    const outcome = send(name, barrier, () => session.atomic(write, deadline.limits));
    const onSuccess = (result: AtomicOutcome): AtomicOutcome => {
      pooled.usedAt = sentAt;
      this.#waiting.onProgress();
      this.#dispatch();
      return result;
    };
    return outcome.then(onSuccess, (error: unknown) => {
      const isExpired = error instanceof KvorumCallError && error.code === 'SESSION_EXPIRED';
      if (isExpired) this.#sessions.delete(pooled);
      this.#dispatch();
      if (!isExpired || error.outcome === 'unknown')
        return failWrite(error, write, barrier, deadline);
      return this.commit(write, deadline, send);
    });
  }

  /** Assigns waiting commits to sessions, and opens another session if all are full. */
  #dispatch(): void {
    if (this.#waiting.calls.size === 0) return;
    this.#waiting.startWhile(this.#hasRoom);
    if (this.#waiting.calls.size > 0 && this.#mayOpen) void this.#open();
  }

  readonly #hasRoom = (): boolean => this.#pickSession() !== undefined;

  get #mayOpen(): boolean {
    return this.#sessions.size < sessionsMax && !this.#isOpening;
  }

  /** Returns the first session that is not busy, so that later ones go idle as load drops; else the least busy. */
  #pickSession(): PooledSession | undefined {
    const idleSince = this.#clock.wall() - idleMsMax;
    let best: PooledSession | undefined;
    for (const pooled of this.#sessions) {
      const { outstanding } = pooled.session;
      if (pooled.usedAt < idleSince) this.#sessions.delete(pooled);
      else if (outstanding < busyFrom) return pooled;
      else if (best === undefined || outstanding < best.session.outstanding) best = pooled;
    }
    return best?.session.hasCapacity === true ? best : undefined;
  }

  /** Opens a session, and retries while commits wait. */
  async #open(): Promise<void> {
    this.#isOpening = true;
    this.#openFailure = undefined;
    let timeoutMs =
      this.#waiting.calls.size > 0 ? Math.min(this.#waitingMs(), firstOpenMsMax) : openMsMax;
    let isOpen;
    while (!(isOpen = await this.#tryOpen(timeoutMs))) {
      await pause(this.#clock, openPauseMs);
      timeoutMs = Math.min(this.#waitingMs(), openMsMax);
      if (timeoutMs < openMsMin) break;
    }
    this.#isOpening = false;
    // The new session may not be enough, or may be too old already if the machine was suspended.
    if (isOpen) this.#dispatch();
  }

  async #tryOpen(timeoutMs: number): Promise<boolean> {
    try {
      const usedAt = this.#clock.wall();
      const session = await this.#client.openSession(sessionTtlMs, {
        timeoutMs,
        excludesTransferTime: true,
      });
      this.#sessions.add({ session, usedAt });
      this.#waiting.onProgress();
      return true;
    } catch (error) {
      if (error instanceof KvorumCallError && isUnavailable(error)) this.#openFailure = error;
      else this.#waiting.failAll(error);
      return false;
    }
  }

  /** Returns the time left until the last waiting commit fails. */
  #waitingMs(): number {
    return [...this.#waiting.calls.keys()].reduce(
      (ms, each) => Math.max(ms, this.#waiting.spareMs(each)),
      0,
    );
  }

  #lateError(): Error {
    return this.#sessions.size > 0
      ? tooMany()
      : (this.#openFailure ??
          notApplied(
            'DEADLINE_EXCEEDED',
            'no session was opened before the deadline; the commit was not sent',
          ));
  }
}
