/**
 * Decides when a call starts. A read waits until the earlier writes of its keys are over. A commit is sent as
 * soon as its predecessors are in flight: it names them, and the cluster executes it only after them.
 *
 * For example, a program calls these on one key, without awaiting them: the commits A and B, a get, and the commit C.
 *
 * 1. Each call gets a `Ticket`, which `KeyLines` puts behind the ticket before it.
 * 2. A and B leave at once, and B names A. The get waits until B is over, and C waits for the get.
 * 3. A proxy loses A, so the cluster refuses B as OUT_OF_ORDER. B waits here, and is sent again behind the retry of A.
 * 4. B times out on its way. Its caller gets `OutcomeUnknownError`, but B may still arrive, so its ticket is not over.
 * 5. Because the get waits, B's barrier is sent: an empty commit with B's name. The cluster applies only the first of the two.
 * 6. The barrier's response ends B's ticket. The get starts, and then C, which a late B can no longer overwrite.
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
import { Ticket } from './ticket.ts';

/** The writes of unknown outcome that are remembered. */
const doubtsMax = 4096;
/** A waiting call looks this often for a barrier to send. The pause grows with the wait. */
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
  /** The tickets that last until their barriers have succeeded, the oldest first, and when these may be sent. */
  readonly #doubts = new Map<Ticket, number>();
  readonly #ready: Ticket[] = [];
  /**
   * How long a chain of names may be. If the cluster refuses one commit, it refuses all that follow in the chain, and each
   * retry would send them all again. So after a refusal, chains grow only with successes.
   */
  #depthMax = Infinity;
  #barriersSentAt = -Infinity;
  #waitCount = 0;

  constructor(clock: Clock, olderNodes: OlderNodes, timeoutMs: number, isolatesRequests: boolean) {
    this.#clock = clock;
    this.#olderNodes = olderNodes;
    this.#renewalMs = timeoutMs / renewalsMax;
    this.#heartbeats = isolatesRequests
      ? new Heartbeats(clock, (ticket) => this.#finish(ticket))
      : undefined;
    this.#waiting = new WaitingCalls(clock, lateError);
    this.lines = new KeyLines(
      () => clock.monotonic(),
      () => !olderNodes.lacks('predecessors'),
    );
  }

  /** The caller gives the ticket its places in `lines`, and must `end` it. */
  begin(): Ticket {
    const ticket = new Ticket();
    this.#heartbeats?.start(ticket);
    return ticket;
  }

  /** Calls `start` once the ticket is due; synchronously if it is. */
  run<T>(ticket: Ticket, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    this.#sendBarriers();
    if (ticket.pendingCount > 0) ticket.deadline = deadline;
    return this.#mayStart(ticket) ? start() : this.#wait(ticket, deadline, start);
  }

  /**
   * For a commit that has started. The result leaves out predecessors that are over: the cluster may have dropped their
   * results by the time of a retry, and would then refuse the commit as out of order.
   */
  predecessorsOf({ named }: Ticket): (() => readonly Predecessor[]) | undefined {
    return named && (() => named.filter(isPending).flatMap(({ name }) => name ?? []));
  }

  onSent(ticket: Ticket, name: Predecessor): void {
    if (!ticket.mayLead) return;
    ticket.name = name;
    this.setInFlight(ticket, true);
  }

  /** Also starts the call if it has become free to start. */
  setInFlight(ticket: Ticket, isInFlight: boolean): void {
    ticket.isInFlight = isInFlight;
    this.#update(ticket);
  }

  /** From now on, the call's commits wait until the earlier calls are over, and no later commit names them. */
  withdraw(ticket: Ticket): void {
    ticket.mayFollow = ticket.mayLead = false;
    this.setInFlight(ticket, false);
  }

  /** Returns true if the cluster has refused a commit that named predecessors, and the commit should wait for them. */
  mustRepeat(error: unknown): boolean {
    if (!(error instanceof KvorumCallError) || error.outcome !== 'not-applied') return false;
    const isEarly = error.code === 'OUT_OF_ORDER' || isThrottled(error);
    if (isEarly) this.#depthMax = 0;
    else if (lacksPredecessors(error)) this.#olderNodes.onRefused('predecessors');
    return isEarly || lacksPredecessors(error);
  }

  repeat<T>(ticket: Ticket, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    if (ticket.hasEnded || ticket.barriers) return Promise.reject(lateError(deadline));
    this.setInFlight(ticket, false);
    return this.#wait(ticket, deadline, start);
  }

  /** Returns true if a call waits for this ticket, directly or not. */
  isAwaited(ticket: Ticket): boolean {
    let isFound = false;
    ticket.walk(({ deadline }) => !(isFound ||= !!deadline && this.#waiting.calls.has(deadline)));
    return isFound;
  }

  /** Gives the calls that follow this ticket, directly or not, their default timeout anew. */
  onProgress(ticket: Ticket): void {
    if (ticket.later === undefined) return;
    const now = this.#clock.monotonic();
    ticket.walk((later) => {
      if (now < (later.progressAt ?? -Infinity) + this.#renewalMs) return false;
      later.progressAt = now;
      later.deadline?.onProgress(now);
      return true;
    });
  }

  onSuccess(ticket: Ticket): void {
    this.#depthMax += 2;
    if (!ticket.hasFailed) this.onProgress(ticket);
    this.end(ticket);
  }

  /** A write of unknown outcome may still arrive, and overwrite its successor. So its ticket lasts until its barrier has passed. */
  end(ticket: Ticket): void {
    this.#heartbeats?.stop(ticket);
    if (ticket.deadline) this.#waiting.fail(ticket.deadline);
    if (!ticket.barriers) return this.#finish(ticket);
    this.#doubts.set(ticket, -Infinity);
    this.#barriersSentAt = -Infinity;
    this.withdraw(ticket);
    const [oldest = ticket] = this.#doubts.keys();
    if (this.#doubts.size > doubtsMax) this.#finish(oldest);
  }

  /** Also notes which commits the call must name. */
  #mayStart(ticket: Ticket): boolean {
    ticket.named = undefined;
    ticket.depth = 0;
    if (ticket.pendingCount === 0) return true;
    if (!ticket.mayFollow) return false;
    if (this.#olderNodes.lacks('predecessors')) return ticket.isLoose;
    ticket.named = ticket.unsentCount === 0 ? ticket.findSent(predecessorsMax) : undefined;
    for (const { depth } of ticket.named ?? []) ticket.depth = Math.max(ticket.depth, depth + 1);
    return ticket.named !== undefined && ticket.depth <= this.#depthMax;
  }

  #wait<T>(ticket: Ticket, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    const beganAt = this.#clock.monotonic();
    const place = (this.#waitCount += 1);
    return this.#waiting.wait(deadline, start, () => {
      this.#heartbeats?.endAbandoned();
      this.#sendBarriers();
      this.#startIfDue(ticket);
      const slackMs = (this.#clock.monotonic() - beganAt) / 8;
      if (!this.#heartbeats) return checkMs + slackMs;
      // Each call's pause delays its whole line, so the first calls look often.
      const aheadCount = place - (this.#waitCount - this.#waiting.calls.size);
      return pollMs + Math.min(slackMs, Math.max(0, aheadCount) / 2);
    });
  }

  #startIfDue(ticket: Ticket): void {
    const { deadline } = ticket;
    if (deadline && this.#waiting.calls.has(deadline) && this.#mayStart(ticket))
      this.#waiting.start(deadline);
  }

  #finish(ticket: Ticket): void {
    if (ticket.barriers) this.#doubts.delete(ticket);
    ticket.hasEnded = true;
    // Most calls meet no other call.
    if (!ticket.earlier && !ticket.later) ticket.state = 'over';
    if (ticket.state === 'over') return this.lines.onOver(ticket);
    this.#update(ticket);
  }

  /** Starting a commit frees the next, so recursion would overflow the stack on a long line. The outermost call starts them all. */
  #update(changed: Ticket): void {
    const isOutermost = this.#ready.length === 0;
    for (const ticket of changed.update()) {
      if (ticket.state === 'over') this.lines.onOver(ticket);
      else if (ticket.deadline && !this.#heartbeats) this.#ready.push(ticket);
    }
    if (!isOutermost) return;
    for (const ticket of this.#ready) this.#startIfDue(ticket);
    this.#ready.length = 0;
  }

  /**
   * A barrier costs a commit, so it is sent only once a call follows. It also waits until the write's own predecessors are
   * over. Otherwise, in a chain A, B, C, the barrier would store a result under B's name while A is still on its way. The
   * cluster would then execute C, which names only B, and A would overwrite C.
   */
  #sendBarriers(): void {
    if (this.#doubts.size === 0) return;
    const now = this.#clock.monotonic();
    if (now < this.#barriersSentAt + checkMs) return;
    this.#barriersSentAt = now;
    for (const [ticket, dueAt] of this.#doubts) {
      if (now < dueAt || ticket.pendingCount > 0 || ticket.later === undefined) continue;
      this.#doubts.set(ticket, this.#heartbeats ? now + 2 * silenceMs : Infinity);
      const passed = (ticket.barriers ?? []).map((barrier) => barrier().then(() => true, isAnswer));
      void Promise.all(passed).then((all) =>
        all.every(Boolean) || ticket.hasEnded
          ? this.#finish(ticket)
          : void this.#doubts.set(ticket, now),
      );
    }
  }
}

/**
 * A commit that has failed may be over before its own predecessors. Its successor names only this commit, and would overtake
 * those predecessors if the name were left out.
 */
function isPending({ state, pendingCount }: Ticket): boolean {
  return state !== 'over' || pendingCount > 0;
}

/** Any response of the cluster will do: the usual response refuses the barrier, because the write came first. */
function isAnswer(error: unknown): boolean {
  if (!(error instanceof KvorumCallError) || /^(?:SESSION|IDEMPOTENCY)_/.test(error.code))
    return true;
  return !isUnavailable(error) && error.outcome !== 'unknown';
}

function lateError({ timeoutMs }: Deadline): Error {
  const reason = `an earlier call on the same key did not end within ${timeoutMs} ms; this call was not applied`;
  return notApplied('DEADLINE_EXCEEDED', reason);
}
