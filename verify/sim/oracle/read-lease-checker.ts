/**
 * Checks read leases directly, so that a violation needs no read at the right moment:
 * - G-3: while a holder serves, its leader names no successor, and no leader of a later term commits.
 * - I-25: a holder that serves has every committed entry. G-2, G-4 and G-5 exist for that.
 * - G-9: a dead holder delays a commit by at most one lease, and a slow one by at most two.
 */
import type { CoreStatus, Envelope } from '../../../raft/index.ts';
import type { Timeouts } from '../timeouts.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { findMinority } from './majorities.ts';

/** What the checker needs of `ProtocolInvariants`. */
export type CommittedLog = {
  readonly committedIndex: number;
  /** The highest term in which a leader has committed. */
  readonly topCommittedTerm: number;
  /** Returns undefined if the node is down. */
  statusOf(host: Host): CoreStatus | undefined;
  hasCommitted(host: Host): boolean;
  /** Returns the term of the entry in the host's log. */
  termAt(host: Host, index: number): number | undefined;
};

/** An entry that a quorum has, and since when on the leader's clock. */
type HeldEntry = { readonly term: number; readonly index: number; readonly since: number };

export class ReadLeaseChecker {
  readonly #log: CommittedLog;
  readonly #findings: Findings;
  readonly #timeouts: Timeouts;
  /** The nodes that held a lease after their last event. Only an event can begin one. */
  readonly #holders = new Set<Host>();
  readonly #held = new Map<Host, HeldEntry>();
  /** The leader that has sent a heartbeat in this event, and so has handled its timers. */
  #ticked: Host | undefined;
  #checkedIndex = 0;
  /** The term of a leader that has sent TimeoutNow in this event. */
  #handedOverTerm: number | undefined;

  constructor(timeouts: Timeouts, log: CommittedLog, findings: Findings) {
    this.#log = log;
    this.#findings = findings;
    this.#timeouts = timeouts;
  }

  onSent(host: Host, { term, message }: Envelope): void {
    if (message.kind === 'heartbeat') this.#ticked = host;
    if (message.kind === 'timeoutNow') this.#handedOverTerm = term;
  }

  /** Call it after each event on a node. */
  check(host: Host, status: CoreStatus): void {
    if (status.holdsReadLease) this.#holders.add(host);
    this.#checkHolder(host, status);
    if (this.#log.committedIndex > this.#checkedIndex || this.#handedOverTerm !== undefined) {
      this.#checkedIndex = this.#log.committedIndex;
      for (const holder of this.#holders) this.#checkHolder(holder, this.#log.statusOf(holder));
    }
    if (this.#ticked === host) this.#checkDelay(host, status);
    this.#ticked = undefined;
    this.#handedOverTerm = undefined;
  }

  #checkHolder(host: Host, status: CoreStatus | undefined): void {
    if (status?.holdsReadLease !== true) {
      this.#holders.delete(host);
      return;
    }
    // A read compares both clocks, so a lease reported before that comparison is never used (T-4).
    if (host.isClockInDoubt) return;
    const { committedIndex, topCommittedTerm } = this.#log;
    if (topCommittedTerm > status.term) {
      this.#findings.report(
        'G-3',
        `${host.name} holds a read lease of term ${status.term} although term ${topCommittedTerm} has committed`,
      );
    } else if (status.term === this.#handedOverTerm) {
      this.#findings.report(
        'G-3',
        `${host.name} holds a read lease of term ${status.term} although its leader has named a successor`,
      );
    } else if (!this.#log.hasCommitted(host)) {
      this.#findings.report(
        'I-25',
        `${host.name} holds a read lease, but lacks the committed entry ${committedIndex}`,
      );
    }
  }

  #checkDelay(host: Host, status: CoreStatus): void {
    const { role, term, commitIndex, lastIndex, peers } = status;
    let held = this.#held.get(host);
    if (role !== 'leader' || held?.term !== term || held.index <= commitIndex) held = undefined;
    if (role === 'leader' && held === undefined) {
      for (let index = commitIndex + 1; index <= lastIndex && held === undefined; index += 1) {
        if (this.#log.termAt(host, index) === term) held = { term, index, since: host.localMs };
      }
    }
    if (held === undefined || !hasQuorum(status, held.index)) {
      this.#held.delete(host);
      return;
    }
    this.#held.set(host, held);
    const { index, since } = held;
    const heldMs = host.localMs - since;
    const isDead = peers.every(
      ({ matchIndex, silentMs = Infinity }) => matchIndex >= index || silentMs >= heldMs,
    );
    // The longest that a leader counts a lease, and the heartbeat interval that it may take to notice the end.
    const { electionTimeoutMs, heartbeatMs } = this.#timeouts.configOf(host);
    if (heldMs <= (isDead ? 1 : 2) * (electionTimeoutMs + heartbeatMs)) return;
    this.#findings.report(
      'G-9',
      `${host.name} has delayed the commit of ${index} by ${heldMs.toFixed(0)} ms for a ${isDead ? 'dead' : 'slow'} holder`,
    );
  }
}

function hasQuorum(
  { leader, durableIndex, membership, peers }: CoreStatus,
  index: number,
): boolean {
  const matchOf = (id: string): number =>
    id === leader ? durableIndex : (peers.find(({ peer }) => peer === id)?.matchIndex ?? 0);
  return findMinority([membership], (id) => matchOf(id) >= index) === undefined;
}
