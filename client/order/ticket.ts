/** The graph of a client's pending calls. Only this file changes a ticket. */
import type { Predecessor } from '../../api/model/index.ts';
import { invariant } from '../../base/invariant.ts';
import type { Deadline } from '../internal/deadline.ts';
import type { Barrier } from './barrier.ts';

/** What the order needs of the commit that owns a ticket. */
export type Owner = {
  /** True if the commit may be sent while its predecessors are in flight. */
  readonly mayFollow: boolean;
  /** One for each request of unknown outcome. */
  readonly barriers: readonly Barrier[] | undefined;
  onOver(): void;
};

/** `sent`: a later commit can name the commit of this ticket, or the commits of this join. `over` is final. */
type State = 'unsent' | 'sent' | 'over';

const none: readonly Ticket[] = [];
let ticketCount = 0;

/**
 * One call among the earlier calls that it follows; or a join, which stands for several tickets. A ticket follows only older
 * tickets, so there is no cycle. No walk is recursive, because a line may be very long.
 */
export class Ticket<Own extends Owner | undefined = Owner | undefined> {
  /** Undefined for a read or a join. */
  readonly owner: Own;
  /** Grows with each call. A join has the number of its newest part. */
  #number = (ticketCount += 1);
  #state: State = 'unsent';
  /** How many of the earlier tickets are not over, and how many of these are not sent. */
  #pendingCount = 0;
  #unsentCount = 0;
  #earlier: Ticket[] | undefined;
  #later: Ticket[] | undefined;
  #fingerprints: number[] | undefined;
  #isJoin = false;
  /** Of a join: a part that follows the other parts, and so has named them if it is sent. */
  #lead: Ticket | undefined;
  /** Stays after the state `sent`, because the retries of later commits still name this commit. */
  #name: Predecessor | undefined;
  /** The commits that this commit names, and the length of the longest chain of such names. */
  #named: readonly Ticket[] | undefined;
  #depth = 0;
  #deadline: Deadline | undefined;
  #renewedAt: number | undefined;

  constructor(owner: Own) {
    this.owner = owner;
  }

  static join(parts: readonly Ticket[], lead?: Ticket): Ticket {
    const join = new Ticket(undefined);
    join.#isJoin = true;
    join.#lead = lead;
    join.#number = 0;
    for (const part of parts) {
      join.#number = Math.max(join.#number, part.#number);
      join.follow(part);
    }
    join.#state = join.#dueState();
    return join;
  }

  get isOver(): boolean {
    return this.#state === 'over';
  }

  get isJoin(): boolean {
    return this.#isJoin;
  }

  /** How many of the tickets that this ticket follows are not over. */
  get pendingCount(): number {
    return this.#pendingCount;
  }

  get earlier(): readonly Ticket[] {
    return this.#earlier ?? none;
  }

  get isFollowed(): boolean {
    return this.#later !== undefined;
  }

  /** The lines that end with this ticket, unless a later ticket has joined them. */
  get fingerprints(): readonly number[] | undefined {
    return this.#fingerprints;
  }

  /** Set once the call has had to follow another. */
  get deadline(): Deadline | undefined {
    return this.#deadline;
  }

  /**
   * Returns the names for each attempt of a commit that has started. They leave out predecessors that are over: the cluster
   * may have dropped their results by the time of a retry, and would then refuse the commit as out of order.
   */
  get predecessors(): (() => readonly Predecessor[]) | undefined {
    const named = this.#named;
    return named && (() => named.flatMap((each) => each.#pendingName() ?? []));
  }

  follow(earlier: Ticket | undefined): void {
    if (!earlier || earlier === this || earlier.#state === 'over') return;
    const isOlder = earlier.#number < this.#number;
    invariant(isOlder || this.#isJoin, 'a ticket follows only older tickets');
    if (earlier.#later?.at(-1) === this) return;
    (earlier.#later ??= []).push(this);
    (this.#earlier ??= []).push(earlier);
    this.#pendingCount += 1;
    if (earlier.#state === 'unsent') this.#unsentCount += 1;
  }

  endLine(fingerprint: number): void {
    if (this.#fingerprints) this.#fingerprints.push(fingerprint);
    else this.#fingerprints = [fingerprint];
  }

  waitUntil(deadline: Deadline): void {
    this.#deadline = deadline;
  }

  /** Gives the call its default timeout anew. Returns false if the last renewal was less than `pauseMs` ago. */
  renew(now: number, pauseMs: number): boolean {
    if (now < (this.#renewedAt ?? -Infinity) + pauseMs) return false;
    this.#renewedAt = now;
    this.#deadline?.onProgress(now);
    return true;
  }

  /** Like `onUnsent` and `end`, returns the later tickets that the change concerns. */
  onSent(name: Predecessor): readonly Ticket[] {
    this.#name = name;
    return this.#change(this.#unsentCount === 0 ? 'sent' : 'unsent');
  }

  onUnsent(): readonly Ticket[] {
    return this.#change('unsent');
  }

  end(): readonly Ticket[] {
    return this.#change('over');
  }

  nameNothing(): void {
    this.#named = undefined;
    this.#depth = 0;
  }

  /** Names the commits in flight that this ticket follows. Returns false if one is unsent, or if a limit is exceeded. */
  nameSent(stepsMax: number, depthMax: number): boolean {
    if (this.#unsentCount > 0) return false;
    const found = new Set<Ticket>();
    const visit = (ticket: Ticket): void => {
      const lead = ticket.#lead;
      if (ticket.#state === 'sent') found.add(lead && lead.#state === 'sent' ? lead : ticket);
    };
    this.#earlier?.forEach(visit);
    for (const ticket of found) {
      if (found.size > stepsMax) return false;
      if (ticket.#isJoin) ticket.#earlier?.forEach(visit);
    }
    this.#named = [...found].filter((ticket) => !ticket.#isJoin);
    for (const ticket of this.#named) this.#depth = Math.max(this.#depth, ticket.#depth + 1);
    return this.#depth <= depthMax;
  }

  /** Visits the later tickets. The walk goes on past a ticket only if `visit` returns true. */
  walk(visit: (ticket: Ticket) => boolean): void {
    const tickets = new Set(this.#later);
    for (const ticket of tickets)
      if (visit(ticket)) ticket.#later?.forEach((later) => tickets.add(later));
  }

  /**
   * A commit that has failed may be over before its own predecessors. Its successor names only this commit, and would
   * overtake those predecessors if the name were left out.
   */
  #pendingName(): Predecessor | undefined {
    return this.#state !== 'over' || this.#pendingCount > 0 ? this.#name : undefined;
  }

  #change(state: State): readonly Ticket[] {
    const concerned: Ticket[] = [];
    this.#enter(state, concerned);
    for (const ticket of concerned) ticket.#enter(ticket.#dueState(), concerned);
    return concerned;
  }

  #enter(state: State, concerned: Ticket[]): void {
    const before = this.#state;
    if (state === before || before === 'over') return;
    this.#state = state;
    for (const later of this.#later ?? none) {
      if (state === 'over') later.#pendingCount -= 1;
      later.#unsentCount += Number(state === 'unsent') - Number(before === 'unsent');
      invariant(
        later.#unsentCount >= 0 && later.#unsentCount <= later.#pendingCount,
        'every unsent ticket is pending',
      );
      concerned.push(later);
    }
    if (state === 'over') this.#earlier = this.#later = this.#named = this.#lead = undefined;
  }

  /** Returns the state that follows from the earlier tickets. */
  #dueState(): State {
    // If a predecessor must be sent again, the cluster will refuse this commit too. No other commit should name it.
    if (this.#unsentCount > 0) return 'unsent';
    if (!this.#isJoin) return this.#state;
    return this.#pendingCount === 0 ? 'over' : 'sent';
  }
}
