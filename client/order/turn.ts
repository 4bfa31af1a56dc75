import type { Predecessor } from '../../api/model/index.ts';
import type { Deadline } from '../internal/deadline.ts';

/** Makes sure that a write of unknown outcome cannot take effect any more. Rejects if it could not. */
export type Fence = () => Promise<unknown>;

/**
 * One call among the earlier calls that it follows; or a join, which stands for several turns. A turn follows only older
 * turns, so there is no cycle. No walk is recursive, because a line may be very long.
 */
export class Turn {
  /** `sent`: a later commit can name the commit of this turn, or the commits of this join. */
  state: 'unsent' | 'sent' | 'over' = 'unsent';
  /** How many of the earlier turns are not over, and how many of these are not sent. */
  pendingCount = 0;
  unsentCount = 0;
  earlier: Turn[] | undefined;
  later: Turn[] | undefined;
  /** The lines that end with this turn, unless a later turn has joined them. */
  fingerprints: number[] | undefined;

  isJoin = false;
  /** Of a join: a part that follows the other parts, and so has named them if it is sent. */
  lead: Turn | undefined;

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
  named: readonly Turn[] | undefined;
  depth = 0;
  /** Set once the call has had to follow another. */
  deadline: Deadline | undefined;
  progressAt: number | undefined;
  /** For the writes of the call whose outcome is unknown. */
  fences: readonly Fence[] | undefined;

  static join(parts: readonly Turn[], lead?: Turn): Turn {
    const join = new Turn();
    join.isJoin = true;
    join.lead = lead;
    for (const part of parts) join.follow(part);
    join.state = join.#dueState();
    return join;
  }

  follow(earlier: Turn | undefined, isLoose = false): void {
    if (!earlier || earlier === this || earlier.state === 'over') return;
    this.isLoose &&= isLoose;
    if (earlier.later?.at(-1) === this) return;
    (earlier.later ??= []).push(this);
    (this.earlier ??= []).push(earlier);
    this.pendingCount += 1;
    if (earlier.state === 'unsent') this.unsentCount += 1;
  }

  /** Call this after changing `hasEnded` or `isInFlight`. Returns this turn, and the later turns that the change concerns. */
  update(): readonly Turn[] {
    const turns: Turn[] = [this];
    for (const turn of turns) {
      // If a predecessor must be sent again, the cluster will refuse this commit too. No other commit should name it.
      if (turn.unsentCount > 0) turn.isInFlight = false;
      const [before, state] = [turn.state, turn.#dueState()];
      if (state === before) continue;
      turn.state = state;
      for (const later of turn.later ?? []) {
        if (state === 'over') later.pendingCount -= 1;
        later.unsentCount += Number(state === 'unsent') - Number(before === 'unsent');
        turns.push(later);
      }
      if (state === 'over') turn.earlier = turn.later = turn.named = turn.lead = undefined;
    }
    return turns;
  }

  /** Returns the commits in flight that this turn follows, or undefined if it takes more than `stepsMax` to find them. */
  findSent(stepsMax: number): Turn[] | undefined {
    const found = new Set<Turn>();
    const visit = (turn: Turn): void => {
      if (turn.state === 'sent') found.add(turn.lead?.state === 'sent' ? turn.lead : turn);
    };
    this.earlier?.forEach(visit);
    for (const turn of found) {
      if (found.size > stepsMax) return undefined;
      if (turn.isJoin) turn.earlier?.forEach(visit);
    }
    return [...found].filter(({ isJoin }) => !isJoin);
  }

  /** Visits the later turns. The walk goes on past a turn only if `visit` returns true. */
  walk(visit: (turn: Turn) => boolean): void {
    const turns = new Set(this.later);
    for (const turn of turns) if (visit(turn)) turn.later?.forEach((later) => turns.add(later));
  }

  #dueState(): Turn['state'] {
    if (this.isJoin ? this.pendingCount === 0 : this.hasEnded) return 'over';
    return (this.isJoin ? this.unsentCount === 0 : this.isInFlight) ? 'sent' : 'unsent';
  }
}
