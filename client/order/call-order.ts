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
 * 6. The cluster's proof ends B's ticket. The get starts, and then C, which a late B can no longer overwrite.
 */
import { predecessorsMax } from '../../api/limits.ts';
import type { Predecessor } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import { notApplied } from '../core/errors.ts';
import type { Deadline } from '../internal/deadline.ts';
import { WaitingCalls } from '../internal/waiting-calls.ts';
import { Heartbeats, silenceMs } from './heartbeats.ts';
import { KeyLines } from './key-lines.ts';
import { Ticket, type Owner } from './ticket.ts';
import { barrierPauseMs, UnknownWrites } from './unknown-writes.ts';

/** Where requests are isolated: the first pause between two looks at the earlier calls. */
const pollMs = 2;
/** Progress reaches a later call at most this often in a default timeout, because a line may be very long. */
const renewalsMax = 32;
/** After a proxy has refused to carry a chain, commits wait for their predecessors for this long. */
const unchainedMs = 60_000;

export class CallOrder {
  readonly lines: KeyLines;
  readonly #clock: Clock;
  readonly #renewalMs: number;
  /** Only as in workerd, where a promise belongs to one request. There, a waiting call polls. */
  readonly #heartbeats: Heartbeats | undefined;
  readonly #waiting: WaitingCalls;
  readonly #unknownWrites: UnknownWrites;
  readonly #ready: Ticket[] = [];
  /**
   * How long a chain of names may be. If the cluster refuses one commit, it refuses all that follow in the chain, and each
   * retry would send them all again. So after a refusal, chains grow only with successes.
   */
  #depthMax = Infinity;
  #unchainedUntil: number | undefined;
  #waitCount = 0;

  constructor(clock: Clock, timeoutMs: number, isolatesRequests: boolean) {
    this.#clock = clock;
    this.#renewalMs = timeoutMs / renewalsMax;
    this.#heartbeats = isolatesRequests
      ? new Heartbeats(clock, (ticket) => this.#finish(ticket))
      : undefined;
    this.#waiting = new WaitingCalls(clock, lateError);
    this.#unknownWrites = new UnknownWrites({
      clock,
      resendMs: isolatesRequests ? 2 * silenceMs : Infinity,
      onSettled: (ticket) => this.#onOver(ticket),
      onRefused: (ticket, error) => this.#failSuccessors(ticket, error),
    });
    this.lines = new KeyLines(
      () => clock.monotonic(),
      () => this.#mayChain(),
    );
  }

  /** Returns the ticket of a read. The caller gives the ticket its places in `lines`, and must `end` it. */
  begin(): Ticket {
    return this.beginFor(undefined);
  }

  beginFor<Own extends Owner | undefined>(owner: Own): Ticket<Own> {
    const ticket = new Ticket(owner);
    this.#heartbeats?.start(ticket);
    return ticket;
  }

  /** Calls `start` once the ticket is due; synchronously if it is. */
  run<T>(ticket: Ticket, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    this.#unknownWrites.sendBarriers();
    if (ticket.pendingCount > 0) ticket.waitUntil(deadline);
    return this.#mayStart(ticket) ? start() : this.wait(ticket, deadline, start);
  }

  /** Like `run`, for a call that has had to follow another. */
  wait<T>(ticket: Ticket, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    const beganAt = this.#clock.monotonic();
    const place = (this.#waitCount += 1);
    return this.#waiting.wait(deadline, start, () => {
      this.#heartbeats?.endAbandoned();
      this.#unknownWrites.sendBarriers();
      this.#startIfDue(ticket);
      const slackMs = (this.#clock.monotonic() - beganAt) / 8;
      if (!this.#heartbeats) return barrierPauseMs + slackMs;
      // Each call's pause delays its whole line, so the first calls look often.
      const aheadCount = place - (this.#waitCount - this.#waiting.calls.size);
      return pollMs + Math.min(slackMs, Math.max(0, aheadCount) / 2);
    });
  }

  /** Starts a waiting call that has become free to follow the commits in flight. */
  recheck(ticket: Ticket): void {
    this.#update([ticket]);
  }

  onSent(ticket: Ticket, name: Predecessor): void {
    this.#update(ticket.onSent(name));
  }

  /** No further commit names the ticket's last request. */
  onUnsent(ticket: Ticket): void {
    this.#update(ticket.onUnsent());
  }

  onChainRefused(): void {
    this.#depthMax = 0;
  }

  /** The route cannot carry commits that name predecessors, as through a proxy that refuses `Web.Multiplex`. */
  onChainUnsupported(): void {
    this.#unchainedUntil = this.#clock.monotonic() + unchainedMs;
  }

  /** Returns true if a call waits for this ticket, directly or not. */
  isAwaited(ticket: Ticket): boolean {
    let isFound = false;
    ticket.walk(({ deadline }) => !(isFound ||= !!deadline && this.#waiting.calls.has(deadline)));
    return isFound;
  }

  /** Gives the calls that follow this ticket, directly or not, their default timeout anew. */
  onProgress(ticket: Ticket): void {
    if (!ticket.isFollowed) return;
    const now = this.#clock.monotonic();
    ticket.walk((later) => later.renew(now, this.#renewalMs));
  }

  onSuccess(ticket: Ticket): void {
    this.#depthMax += 2;
    this.onProgress(ticket);
    this.end(ticket);
  }

  /** A write of unknown outcome may still arrive, and overwrite its successor. So its ticket lasts until its barrier has passed. */
  end(ticket: Ticket): void {
    this.#heartbeats?.stop(ticket);
    if (ticket.deadline) this.#waiting.fail(ticket.deadline);
    if (!ticket.owner?.barriers) return this.#onOver(ticket);
    this.onUnsent(ticket);
    this.#unknownWrites.add(ticket);
  }

  /** Also notes which commits the call must name. */
  #mayStart(ticket: Ticket): boolean {
    ticket.nameNothing();
    if (ticket.pendingCount === 0) return true;
    if (ticket.owner?.mayFollow !== true || !this.#mayChain()) return false;
    return ticket.nameSent(predecessorsMax, this.#depthMax);
  }

  #mayChain(): boolean {
    return this.#unchainedUntil === undefined || this.#clock.monotonic() >= this.#unchainedUntil;
  }

  #startIfDue(ticket: Ticket): void {
    const { deadline } = ticket;
    if (deadline && this.#waiting.calls.has(deadline) && this.#mayStart(ticket))
      this.#waiting.start(deadline);
  }

  /** Fails the waiting calls on the ticket's own keys. Where requests are isolated, only a call's own timer may fail it. */
  #failSuccessors(ticket: Ticket, error: Error): void {
    if (this.#heartbeats) return;
    ticket.walk(({ deadline, isJoin }) => {
      if (deadline) this.#waiting.fail(deadline, error);
      return isJoin;
    });
  }

  #onOver(ticket: Ticket): void {
    ticket.owner?.onOver();
    this.#finish(ticket);
  }

  #finish(ticket: Ticket): void {
    const concerned = ticket.end();
    this.lines.onOver(ticket);
    this.#update(concerned);
  }

  /** Starting a commit frees the next, so recursion would overflow the stack on a long line. The outermost call starts them all. */
  #update(concerned: readonly Ticket[]): void {
    // Most calls meet no other call.
    if (concerned.length === 0) return;
    const isOutermost = this.#ready.length === 0;
    for (const ticket of concerned) {
      if (ticket.isOver) this.lines.onOver(ticket);
      else if (ticket.deadline && !this.#heartbeats) this.#ready.push(ticket);
    }
    if (!isOutermost) return;
    for (const ticket of this.#ready) this.#startIfDue(ticket);
    this.#ready.length = 0;
  }
}

export function lateError({ timeoutMs }: Deadline): Error {
  const reason = `an earlier call on the same key did not end within ${timeoutMs} ms; this call was not applied`;
  return notApplied('DEADLINE_EXCEEDED', reason);
}
