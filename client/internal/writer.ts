/**
 * Sends commits at most once through a pool of sessions. A session allows 64 commits in flight but is cheapest with
 * few, so a busy program opens many. Idle sessions are left to expire.
 */
import { pause } from '../../base/clock.ts';
import { microtask } from '../../base/real-time.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { isError } from '../../base/realms.ts';
import { BadResource } from '../errors.ts';
import { isUnavailable, notApplied, KvorumCallError } from '../core/errors.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import { transferDeadline } from '../core/link-pace.ts';
import type { CallOptions } from '../core/router.ts';
import type { ClientSession } from '../core/session.ts';
import type { Fence } from '../order/turn.ts';
import type { CoreClient } from '../core/client.ts';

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
/** A waiting commit takes about 7 KiB besides its data. Further ones fail with OVERLOADED. */
const waitingMax = 65_536;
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

type WriterClient = Pick<CoreClient, 'openSession'> & { readonly movedAt?: number };

type CommitOptions = CallOptions & {
  readonly timeoutMs: number;
  /** Time spent waiting for a session does not count, as long as other commits complete. Nor do transfers. */
  readonly excludesQueueTime?: boolean;
};

/** A commit that waits for a session with capacity. */
type Waiting = {
  /** The deadline can move; see `excludesQueueTime`. */
  readonly deadline: () => number;
  /** Sends the commit synchronously, unless it was aborted. */
  readonly take: (pooled: PooledSession) => void;
  readonly fail: (error: unknown) => void;
};

export class Writer {
  readonly #client: WriterClient;
  readonly #clock: Clock;
  readonly #sessions = new Set<PooledSession>();
  /** In FIFO order. */
  readonly #queue = new Set<Waiting>();
  #isOpening = false;
  /** The last failure to open a session, reported to commits that time out. */
  #openFailure: KvorumCallError | undefined;
  /** When a commit last completed, or the queue became non-empty. */
  #progressAt = -Infinity;
  #isClosed = false;

  constructor(client: WriterClient, deps: { readonly clock: Clock }) {
    this.#client = client;
    this.#clock = deps.clock;
  }

  /**
   * Calls `onSent` once the write may have been sent. Rejects with `KvorumCallError`, or with `BadResource` if the
   * writer closes before that.
   */
  async commit(
    write: AtomicWrite,
    options: CommitOptions,
    onSent: (fence: Fence) => void,
  ): Promise<AtomicOutcome> {
    const { timeoutMs, signal, excludesQueueTime = false } = options;
    const deadline = this.#clock.monotonic() + timeoutMs;
    let taken: PooledSession | undefined;
    let sentAt = 0;
    const send = (pooled: PooledSession): Promise<AtomicOutcome> => {
      const now = this.#clock.monotonic();
      sentAt = this.#clock.wall();
      taken = pooled;
      onSent(pooled.session.fenceOfNext({}));
      const leftMs = excludesQueueTime ? timeoutMs : Math.max(0, deadline - now);
      return pooled.session.atomic(write, {
        timeoutMs: leftMs,
        signal,
        excludesTransferTime: excludesQueueTime,
      });
    };
    const waitsUntil = (): number =>
      excludesQueueTime
        ? Math.max(
            this.#progressAt + timeoutMs,
            transferDeadline(deadline, timeoutMs, this.#client.movedAt),
          )
        : deadline;
    for (;;) {
      try {
        const outcome = await this.#sendOrQueue(send, waitsUntil, signal);
        this.#progressAt = this.#clock.monotonic();
        if (taken !== undefined) taken.usedAt = sentAt;
        return outcome;
      } catch (error) {
        if (!isExpired(error)) throw error;
        if (taken !== undefined) this.#sessions.delete(taken);
        if (error.outcome === 'unknown') throw error;
      } finally {
        if (taken !== undefined) this.#dispatch();
        taken = undefined;
      }
    }
  }

  /** Closes the sessions, if the cluster responds within a second. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#failAll(new BadResource());
    const sessions = [...this.#sessions];
    this.#sessions.clear();
    await Promise.allSettled(
      sessions.map(async ({ session }) => await session.close({ timeoutMs: closeTimeoutMs })),
    );
  }

  /** Calls `send` once a session has capacity and earlier commits have been sent. Throws if the queue is full. */
  #sendOrQueue(
    send: (pooled: PooledSession) => Promise<AtomicOutcome>,
    deadline: () => number,
    signal: AbortSignal | undefined,
  ): Promise<AtomicOutcome> {
    signal?.throwIfAborted();
    if (this.#isClosed) throw new BadResource();
    const free = this.#queue.size === 0 ? this.#pickSession() : undefined;
    if (free !== undefined) {
      if (free.session.outstanding >= busyFrom && this.#mayOpen) void this.#openSpare();
      return send(free);
    }
    if (this.#queue.size >= waitingMax) throw tooMany();
    if (this.#queue.size === 0) {
      // The timeout starts at the end of this tick: starting very many commits can take longer than the timeout.
      microtask(() => {
        this.#progressAt = this.#clock.monotonic();
      });
    }
    return new Promise<AtomicOutcome>((resolve, reject) => {
      const dequeue = (): void => {
        timer.cancel();
        this.#queue.delete(waiting);
      };
      const waiting: Waiting = {
        deadline,
        take: (pooled) => {
          if (signal?.aborted === true) waiting.fail(signal.reason);
          else {
            dequeue();
            resolve(send(pooled));
          }
        },
        fail: (error) => {
          dequeue();
          reject(isError(error) ? error : new Error('aborted', { cause: error }));
        },
      };
      const wait = (): Timer =>
        this.#clock.after(Math.max(0, deadline() - this.#clock.monotonic()), () => {
          if (deadline() > this.#clock.monotonic()) timer = wait();
          else waiting.fail(this.#timeoutError());
        });
      let timer = wait();
      this.#queue.add(waiting);
      this.#dispatch();
    });
  }

  /** Assigns waiting commits to sessions, and opens another session if all are full. */
  #dispatch(): void {
    for (const waiting of this.#queue) {
      const pooled = this.#pickSession();
      if (pooled === undefined) {
        if (this.#mayOpen) void this.#open();
        return;
      }
      waiting.take(pooled);
    }
  }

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

  /** Opens a session in the background. If that fails, commits keep using the existing ones. */
  async #openSpare(): Promise<void> {
    this.#isOpening = true;
    if (!(await this.#tryOpen(openMsMax))) await pause(this.#clock, openPauseMs);
    this.#isOpening = false;
    this.#dispatch();
  }

  /** Opens a session for the waiting commits, and retries until their last deadline. */
  async #open(): Promise<void> {
    this.#isOpening = true;
    this.#openFailure = undefined;
    let isOpen = await this.#tryOpen(Math.min(this.#waitingMs(), firstOpenMsMax));
    while (!isOpen) {
      await pause(this.#clock, openPauseMs);
      if (this.#waitingMs() < openMsMin) break;
      isOpen = await this.#tryOpen();
    }
    this.#isOpening = false;
    if (isOpen) this.#dispatch();
  }

  async #tryOpen(timeoutMs = Math.min(this.#waitingMs(), openMsMax)): Promise<boolean> {
    try {
      const usedAt = this.#clock.wall();
      const session = await this.#client.openSession(sessionTtlMs, {
        timeoutMs,
        excludesTransferTime: true,
      });
      this.#sessions.add({ session, usedAt });
      return true;
    } catch (error) {
      if (error instanceof KvorumCallError && isUnavailable(error)) this.#openFailure = error;
      else this.#failAll(error);
      return false;
    }
  }

  /** Returns the time left until the last waiting commit times out. */
  #waitingMs(): number {
    let latest = 0;
    for (const { deadline } of this.#queue) latest = Math.max(latest, deadline());
    return Math.max(0, latest - this.#clock.monotonic());
  }

  #failAll(error: unknown): void {
    for (const { fail } of this.#queue) fail(error);
  }

  #timeoutError(): KvorumCallError {
    return this.#sessions.size > 0
      ? tooMany()
      : (this.#openFailure ??
          notApplied(
            'DEADLINE_EXCEEDED',
            'no session was opened before the deadline; the commit was not sent',
          ));
  }
}

function isExpired(error: unknown): error is KvorumCallError {
  return error instanceof KvorumCallError && error.code === 'SESSION_EXPIRED';
}

function tooMany(): KvorumCallError {
  return notApplied('OVERLOADED', 'too many concurrent commits; this one was not sent');
}
