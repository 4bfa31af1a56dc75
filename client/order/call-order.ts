/** Lets a call wait for its turn, and keeps a write of unknown outcome from landing after its successor. */
import type { Clock, Timer } from '../../base/clock.ts';
import { attemptMsMin } from '../core/attempt.ts';
import { isUnavailable, KvorumCallError, notApplied } from '../core/errors.ts';
import { KeyLines } from './key-lines.ts';
import type { Turn } from './turn.ts';

/** Further calls that would have to wait fail with OVERLOADED. */
const waitingMax = 65_536;
/** The writes of unknown outcome that are remembered. */
const doubtsMax = 4096;
/** A waiting call looks this often for a fence to repeat, or a signal. The pause grows with the wait. */
const checkMs = 100;
/** Where requests are isolated: the pause between two looks, and between two signs of life of a call. */
const pollMs = 2;
const heartbeatMs = 100;
/** A call without a sign of life, or a fence without a result, for twice this long has ended with its request. */
const silenceMs = 250;

export type WaitLimits = {
  readonly timeoutMs: number;
  /** Time spent waiting does not count, as long as earlier calls complete or transfers advance. */
  readonly excludesQueueTime: boolean;
  readonly signal?: AbortSignal | undefined;
};

type OrderDeps = {
  readonly clock: Clock;
  readonly movedAt: () => number;
  /** As in workerd: a promise belongs to one request, and may never settle once that request has ended. */
  readonly isolatesRequests?: boolean | undefined;
};

type Doubt = { retryAt: number };
type Heartbeat = { readonly at: number; readonly timer: Timer; missedAt?: number };

export class CallOrder {
  readonly lines: KeyLines;
  readonly #deps: OrderDeps;
  /** The oldest first. A fence costs a commit, so it is sent only once some call waits. */
  readonly #doubts = new Map<Turn, Doubt>();
  readonly #heartbeats = new Map<Turn, Heartbeat>();
  #waitingCount = 0;
  /** When a call for which another waited last succeeded. */
  #progressAt = -Infinity;
  #fencedAt = -Infinity;
  #isClosed = false;

  constructor(deps: OrderDeps) {
    this.#deps = deps;
    this.lines = new KeyLines(() => deps.clock.monotonic());
  }

  /** The caller gives the turn its places in `lines`, and must `end` it. */
  begin(): Turn {
    const turn = this.lines.newTurn();
    if (this.#deps.isolatesRequests === true) {
      this.#endAbandoned();
      this.#beat(turn);
    }
    return turn;
  }

  /** Resolves with the time that is left, once the call may start. Rejects as not applied if too little is left. */
  wait(turn: Turn, { timeoutMs, excludesQueueTime, signal }: WaitLimits): Promise<number> {
    if (this.#waitingCount >= waitingMax) {
      const reason = 'too many calls wait for earlier calls on their keys; this one was not sent';
      return Promise.reject(notApplied('OVERLOADED', reason));
    }
    const { clock, movedAt, isolatesRequests = false } = this.#deps;
    const beganAt = clock.monotonic();
    turn.calledAt = beganAt;
    this.#waitingCount += 1;
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      const check = (): void => {
        timer?.cancel();
        const now = clock.monotonic();
        const since = excludesQueueTime
          ? Math.max(turn.calledAt, this.#progressAt, movedAt())
          : turn.calledAt;
        const leftMs = Math.min(timeoutMs, since + timeoutMs - now);
        // An attempt that times out would turn a known outcome into an unknown one.
        const spareMs = leftMs - Math.min(attemptMsMin, timeoutMs / 2);
        const isOver = spareMs <= 0 || this.#isClosed || signal?.aborted === true;
        if (turn.isWaiting && !isOver) {
          const pauseMs = (isolatesRequests ? pollMs : checkMs) + (now - beganAt) / 8;
          timer = clock.after(Math.min(spareMs, pauseMs), poll);
          return;
        }
        turn.onReady = undefined;
        this.#waitingCount -= 1;
        if (isOver) reject(notApplied('DEADLINE_EXCEEDED', lateReason(timeoutMs)));
        else resolve(leftMs);
      };
      const poll = (): void => {
        if (isolatesRequests) this.#endAbandoned();
        this.#sendFences();
        check();
      };
      if (!isolatesRequests) turn.onReady = check;
      poll();
    });
  }

  /** A turn with a fence lasts until the fence has succeeded. */
  end(turn: Turn, hasSucceeded: boolean): void {
    const { clock } = this.#deps;
    if (this.#heartbeats.size > 0) {
      this.#heartbeats.get(turn)?.timer.cancel();
      this.#heartbeats.delete(turn);
    }
    if (turn.fence === undefined || this.#isClosed) {
      if (hasSucceeded && turn.hasFollowers) this.#progressAt = clock.monotonic();
      this.lines.end(turn);
      return;
    }
    this.#doubts.set(turn, { retryAt: -Infinity });
    this.#fencedAt = -Infinity;
    const [oldest = turn] = this.#doubts.keys();
    if (this.#doubts.size > doubtsMax) this.#release(oldest);
  }

  close(): void {
    this.#isClosed = true;
    for (const turn of this.#doubts.keys()) this.#release(turn);
  }

  #sendFences(): void {
    if (this.#doubts.size === 0) return;
    const { clock, isolatesRequests } = this.#deps;
    const now = clock.monotonic();
    if (now < this.#fencedAt + checkMs) return;
    this.#fencedAt = now;
    for (const [turn, doubt] of this.#doubts) {
      if (now >= doubt.retryAt) {
        doubt.retryAt = isolatesRequests === true ? now + 2 * silenceMs : Infinity;
        // Any response of the cluster will do: the usual one refuses the fence, because the write came first.
        turn.fence?.().then(
          () => this.#release(turn),
          (error: unknown) => (isUnanswered(error) ? (doubt.retryAt = now) : this.#release(turn)),
        );
      }
    }
  }

  #release(turn: Turn): void {
    this.#doubts.delete(turn);
    this.lines.end(turn);
  }

  /** The timer stops when its request ends. */
  #beat(turn: Turn): void {
    const { clock } = this.#deps;
    const timer = clock.after(heartbeatMs, () => this.#beat(turn));
    this.#heartbeats.delete(turn);
    this.#heartbeats.set(turn, { at: clock.monotonic(), timer });
  }

  #endAbandoned(): void {
    const now = this.#deps.clock.monotonic();
    for (const [turn, heartbeat] of this.#heartbeats) {
      if (now - heartbeat.at < silenceMs) return;
      // If the whole process has stalled, a live call's timer is about to fire.
      heartbeat.missedAt ??= now;
      if (now - heartbeat.missedAt < silenceMs) continue;
      this.#heartbeats.delete(turn);
      this.lines.end(turn);
    }
  }
}

function isUnanswered(error: unknown): boolean {
  if (!(error instanceof KvorumCallError) || /^(?:SESSION|IDEMPOTENCY)_/.test(error.code))
    return false;
  return isUnavailable(error) || error.outcome === 'unknown';
}

function lateReason(timeoutMs: number): string {
  return `an earlier call on the same key did not end within ${timeoutMs} ms; this call was not sent`;
}
