/**
 * Decides when a call starts. A read waits until the earlier writes of its keys are over. A commit is sent as
 * soon as its predecessors are in flight: it names them, and the cluster executes it only after them.
 *
 * For example, a program makes the commits A, B and C on one key. All three leave at once; B names A, and C names B. If a
 * proxy loses A, the cluster refuses B and C as OUT_OF_ORDER. They wait here until the retry of A has succeeded, and are
 * sent again.
 */
import { predecessorsMax } from '../../api/limits.ts';
import type { Predecessor } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import { isThrottled, isUnavailable, KvorumCallError, notApplied } from '../core/errors.ts';
import { lacksPredecessors, type OlderNodes } from '../core/older-nodes.ts';
import type { Deadline } from '../internal/deadline.ts';
import { WaitingCalls } from '../internal/waiting-calls.ts';
import { Heartbeats, silenceMs } from './heartbeats.ts';
import { KeyLines } from './key-lines.ts';
import { Turn } from './turn.ts';

/** The writes of unknown outcome that are remembered. */
const doubtsMax = 4096;
/** A waiting call looks this often for a fence to send. The pause grows with the wait. */
const checkMs = 100;
/** Where requests are isolated: the first pause between two looks at the earlier calls. */
const pollMs = 2;
/** Progress reaches a later call at most this often in a default timeout, because a line may be very long. */
const renewalsMax = 32;

export class CallOrder {
  readonly lines: KeyLines;
  readonly #clock: Clock;
  readonly #olderNodes: OlderNodes;
  readonly #renewalMs: number;
  /** Only as in workerd, where a promise belongs to one request. There, a waiting call polls. */
  readonly #heartbeats: Heartbeats | undefined;
  readonly #waiting: WaitingCalls;
  /** The turns that last until their fences have succeeded, the oldest first, and when these may be sent. */
  readonly #doubts = new Map<Turn, number>();
  readonly #ready: Turn[] = [];
  /** How long a chain of names may be. A refusal wastes the rest of its chain, so chains then grow only with successes. */
  #depthMax = Infinity;
  #fencedAt = -Infinity;
  #waitCount = 0;

  constructor(clock: Clock, olderNodes: OlderNodes, timeoutMs: number, isolatesRequests: boolean) {
    this.#clock = clock;
    this.#olderNodes = olderNodes;
    this.#renewalMs = timeoutMs / renewalsMax;
    this.#heartbeats = isolatesRequests
      ? new Heartbeats(clock, (turn) => this.#finish(turn))
      : undefined;
    this.#waiting = new WaitingCalls(clock, lateError);
    this.lines = new KeyLines(
      () => clock.monotonic(),
      () => !olderNodes.lacks('predecessors'),
    );
  }

  /** The caller gives the turn its places in `lines`, and must `end` it. */
  begin(): Turn {
    const turn = new Turn();
    this.#heartbeats?.start(turn);
    return turn;
  }

  /** Calls `start` once the turn has come; synchronously if it has. */
  run<T>(turn: Turn, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    this.#sendFences();
    if (turn.pendingCount > 0) turn.deadline = deadline;
    return this.#mayStart(turn) ? start() : this.#wait(turn, deadline, start);
  }

  /** For a commit that has started. The result leaves out predecessors that are over: the cluster may have forgotten them. */
  predecessorsOf({ named }: Turn): (() => readonly Predecessor[]) | undefined {
    return named && (() => named.filter(isPending).flatMap(({ name }) => name ?? []));
  }

  onSent(turn: Turn, name: Predecessor): void {
    if (!turn.mayLead) return;
    turn.name = name;
    this.setInFlight(turn, true);
  }

  /** Also starts the call if it has become free to start. */
  setInFlight(turn: Turn, isInFlight: boolean): void {
    turn.isInFlight = isInFlight;
    this.#update(turn);
  }

  /** From now on, the call's commits wait until the earlier calls are over, and no later commit names them. */
  withdraw(turn: Turn): void {
    turn.mayFollow = turn.mayLead = false;
    this.setInFlight(turn, false);
  }

  /** Returns true if the cluster has refused a commit that named predecessors, and the commit should wait for them. */
  mustRepeat(error: unknown): boolean {
    if (!(error instanceof KvorumCallError) || error.outcome !== 'not-applied') return false;
    const isEarly = error.code === 'OUT_OF_ORDER' || isThrottled(error);
    if (isEarly) this.#depthMax = 0;
    else if (lacksPredecessors(error)) this.#olderNodes.onRefused('predecessors');
    return isEarly || lacksPredecessors(error);
  }

  repeat<T>(turn: Turn, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    if (turn.hasEnded || turn.fences) return Promise.reject(lateError(deadline));
    this.setInFlight(turn, false);
    return this.#wait(turn, deadline, start);
  }

  /** Returns true if a call waits for this turn, directly or not. */
  isAwaited(turn: Turn): boolean {
    let isFound = false;
    turn.walk(({ deadline }) => !(isFound ||= !!deadline && this.#waiting.calls.has(deadline)));
    return isFound;
  }

  /** Gives the calls that follow this turn, directly or not, their default timeout anew. */
  onProgress(turn: Turn): void {
    if (turn.later === undefined) return;
    const now = this.#clock.monotonic();
    turn.walk((later) => {
      if (now < (later.progressAt ?? -Infinity) + this.#renewalMs) return false;
      later.progressAt = now;
      later.deadline?.onProgress(now);
      return true;
    });
  }

  onSuccess(turn: Turn): void {
    this.#depthMax += 2;
    if (!turn.hasFailed) this.onProgress(turn);
    this.end(turn);
  }

  /** A write of unknown outcome may still arrive, and overwrite its successor. So its turn lasts until it is fenced. */
  end(turn: Turn): void {
    this.#heartbeats?.stop(turn);
    if (turn.deadline) this.#waiting.fail(turn.deadline);
    if (!turn.fences) return this.#finish(turn);
    this.#doubts.set(turn, -Infinity);
    this.#fencedAt = -Infinity;
    this.withdraw(turn);
    const [oldest = turn] = this.#doubts.keys();
    if (this.#doubts.size > doubtsMax) this.#finish(oldest);
  }

  /** Also notes which commits the call must name. */
  #mayStart(turn: Turn): boolean {
    turn.named = undefined;
    turn.depth = 0;
    if (turn.pendingCount === 0) return true;
    if (!turn.mayFollow) return false;
    if (this.#olderNodes.lacks('predecessors')) return turn.isLoose;
    turn.named = turn.unsentCount === 0 ? turn.findSent(predecessorsMax) : undefined;
    for (const { depth } of turn.named ?? []) turn.depth = Math.max(turn.depth, depth + 1);
    return turn.named !== undefined && turn.depth <= this.#depthMax;
  }

  #wait<T>(turn: Turn, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    const beganAt = this.#clock.monotonic();
    const place = (this.#waitCount += 1);
    return this.#waiting.wait(deadline, start, () => {
      this.#heartbeats?.endAbandoned();
      this.#sendFences();
      this.#startIfDue(turn);
      const slackMs = (this.#clock.monotonic() - beganAt) / 8;
      if (!this.#heartbeats) return checkMs + slackMs;
      // Each call's pause delays its whole line, so the first calls look often.
      const aheadCount = place - (this.#waitCount - this.#waiting.calls.size);
      return pollMs + Math.min(slackMs, Math.max(0, aheadCount) / 2);
    });
  }

  #startIfDue(turn: Turn): void {
    const { deadline } = turn;
    if (deadline && this.#waiting.calls.has(deadline) && this.#mayStart(turn))
      this.#waiting.start(deadline);
  }

  #finish(turn: Turn): void {
    if (turn.fences) this.#doubts.delete(turn);
    turn.hasEnded = true;
    // Most calls meet no other call.
    if (!turn.earlier && !turn.later) turn.state = 'over';
    if (turn.state === 'over') return this.lines.onOver(turn);
    this.#update(turn);
  }

  /** Starting a commit frees the next, so the outermost call works off all that become ready. */
  #update(changed: Turn): void {
    const isOutermost = this.#ready.length === 0;
    for (const turn of changed.update()) {
      if (turn.state === 'over') this.lines.onOver(turn);
      else if (turn.deadline && !this.#heartbeats) this.#ready.push(turn);
    }
    if (!isOutermost) return;
    for (const turn of this.#ready) this.#startIfDue(turn);
    this.#ready.length = 0;
  }

  /**
   * A fence costs a commit, so it is sent only once a call follows. A successor that has named the write takes the fence for
   * that write, so the fence also waits until the write's own predecessors are over.
   */
  #sendFences(): void {
    if (this.#doubts.size === 0) return;
    const now = this.#clock.monotonic();
    if (now < this.#fencedAt + checkMs) return;
    this.#fencedAt = now;
    for (const [turn, dueAt] of this.#doubts) {
      if (now < dueAt || turn.pendingCount > 0 || turn.later === undefined) continue;
      this.#doubts.set(turn, this.#heartbeats ? now + 2 * silenceMs : Infinity);
      const fenced = (turn.fences ?? []).map((fence) => fence().then(() => true, isAnswer));
      void Promise.all(fenced).then((all) =>
        all.every(Boolean) || turn.hasEnded ? this.#finish(turn) : void this.#doubts.set(turn, now),
      );
    }
  }
}

/** A commit that has failed may be over before its own predecessors, for which its name then still stands. */
function isPending({ state, pendingCount }: Turn): boolean {
  return state !== 'over' || pendingCount > 0;
}

/** Any response of the cluster will do: the usual response refuses the fence, because the write came first. */
function isAnswer(error: unknown): boolean {
  if (!(error instanceof KvorumCallError) || /^(?:SESSION|IDEMPOTENCY)_/.test(error.code))
    return true;
  return !isUnavailable(error) && error.outcome !== 'unknown';
}

function lateError({ timeoutMs }: Deadline): Error {
  const reason = `an earlier call on the same key did not end within ${timeoutMs} ms; this call was not applied`;
  return notApplied('DEADLINE_EXCEEDED', reason);
}
