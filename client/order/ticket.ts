import type { Predecessor } from '../../api/model/index.ts';
import type { Deadline } from '../internal/deadline.ts';

/**
 * Sends an empty commit under the name of a write of unknown outcome. That write could otherwise arrive late, and overwrite
 * a later write. Rejects if the barrier gets no response, or if the write came first.
 */
export type Barrier = () => Promise<unknown>;

/**
 * One call among the earlier calls that it follows; or a join, which stands for several tickets. A ticket follows only older
 * tickets, so there is no cycle. No walk is recursive, because a line may be very long.
 */
export class Ticket {
  /** `sent`: a later commit can name the commit of this ticket, or the commits of this join. */
  state: 'unsent' | 'sent' | 'over' = 'unsent';
  /** How many of the earlier tickets are not over, and how many of these are not sent. */
  pendingCount = 0;
  unsentCount = 0;
  earlier: Ticket[] | undefined;
  later: Ticket[] | undefined;
  /** The lines that end with this ticket, unless a later ticket has joined them. */
  fingerprints: number[] | undefined;

  isJoin = false;
  /** Of a join: a part that follows the other parts, and so has named them if it is sent. */
  lead: Ticket | undefined;

  hasEnded = false;
  /** A request of the call has failed, so its end is no progress. */
  hasFailed = false;
  /** The commit may be sent while its predecessors are in flight. */
  mayFollow = false;
  /** Later commits may be sent while this commit is in flight. */
  mayLead = false;
  /** The call follows only appends, which an older cluster gets without an order. */
  isLoose = true;
  isInFlight = false;
  name: Predecessor | undefined;
  /** The commits that this commit names, and the length of the longest chain of such names. */
  named: readonly Ticket[] | undefined;
  depth = 0;
  /** Set once the call has had to follow another. */
  deadline: Deadline | undefined;
  progressAt: number | undefined;
  /** For the writes of the call whose outcome is unknown. */
  barriers: readonly Barrier[] | undefined;

  static join(parts: readonly Ticket[], lead?: Ticket): Ticket {
    const join = new Ticket();
    join.isJoin = true;
    join.lead = lead;
    for (const part of parts) join.follow(part);
    join.state = join.#dueState();
    return join;
  }

  follow(earlier: Ticket | undefined, isLoose = false): void {
    if (!earlier || earlier === this || earlier.state === 'over') return;
    this.isLoose &&= isLoose;
    if (earlier.later?.at(-1) === this) return;
    (earlier.later ??= []).push(this);
    (this.earlier ??= []).push(earlier);
    this.pendingCount += 1;
    if (earlier.state === 'unsent') this.unsentCount += 1;
  }

  /** Call this after changing `hasEnded` or `isInFlight`. Returns this ticket, and the later tickets that the change concerns. */
  update(): readonly Ticket[] {
    const tickets: Ticket[] = [this];
    for (const ticket of tickets) {
      // If a predecessor must be sent again, the cluster will refuse this commit too. No other commit should name it.
      if (ticket.unsentCount > 0) ticket.isInFlight = false;
      const [before, state] = [ticket.state, ticket.#dueState()];
      if (state === before) continue;
      ticket.state = state;
      for (const later of ticket.later ?? []) {
        if (state === 'over') later.pendingCount -= 1;
        later.unsentCount += Number(state === 'unsent') - Number(before === 'unsent');
        tickets.push(later);
      }
      if (state === 'over') ticket.earlier = ticket.later = ticket.named = ticket.lead = undefined;
    }
    return tickets;
  }

  /** Returns the commits in flight that this ticket follows, or undefined if it takes more than `stepsMax` to find them. */
  findSent(stepsMax: number): Ticket[] | undefined {
    const found = new Set<Ticket>();
    const visit = (ticket: Ticket): void => {
      if (ticket.state === 'sent') found.add(ticket.lead?.state === 'sent' ? ticket.lead : ticket);
    };
    this.earlier?.forEach(visit);
    for (const ticket of found) {
      if (found.size > stepsMax) return undefined;
      if (ticket.isJoin) ticket.earlier?.forEach(visit);
    }
    return [...found].filter(({ isJoin }) => !isJoin);
  }

  /** Visits the later tickets. The walk goes on past a ticket only if `visit` returns true. */
  walk(visit: (ticket: Ticket) => boolean): void {
    const tickets = new Set(this.later);
    for (const ticket of tickets)
      if (visit(ticket)) ticket.later?.forEach((later) => tickets.add(later));
  }

  #dueState(): Ticket['state'] {
    if (this.isJoin ? this.pendingCount === 0 : this.hasEnded) return 'over';
    return (this.isJoin ? this.unsentCount === 0 : this.isInFlight) ? 'sent' : 'unsent';
  }
}
