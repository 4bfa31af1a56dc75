/**
 * How long a leader may keep an office that it must give up. A node notices only when it runs, so both count: time on its own
 * clock, and turns. All that happens to it at one instant is one turn: after a pause it gets many messages before its timers.
 */
import type { CoreStatus } from '../../raft/index.ts';
import type { Host } from '../world/host.ts';

const graceMs = 250;
const turnsMin = 20;

export class LeaderPatience {
  #overdue:
    | { readonly term: number; readonly since: number; turns: number; turnAt: number }
    | undefined;

  /** To be called when the node has run. True if it has kept its office for too long by now. */
  isExhausted(host: Host, { role, term }: CoreStatus, mustLeave: boolean): boolean {
    if (role !== 'leader' || !mustLeave) {
      this.#overdue = undefined;
      return false;
    }
    const { localMs } = host;
    if (this.#overdue?.term !== term) {
      this.#overdue = { term, since: localMs, turns: 0, turnAt: -Infinity };
    }
    const overdue = this.#overdue;
    if (localMs > overdue.turnAt) overdue.turns += 1;
    overdue.turnAt = localMs;
    return overdue.turns >= turnsMin && localMs - overdue.since >= graceMs;
  }
}
