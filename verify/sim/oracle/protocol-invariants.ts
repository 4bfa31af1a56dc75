/**
 * Checks the Raft invariants on whole nodes: what they write, send, apply and report, against what their disks hold.
 * The checks are incremental, so each event costs a few comparisons.
 * I-1 election safety                I-8  term and commit index never decrease
 * I-2 leader append-only             I-9  applied entries are committed and locally durable
 * I-3 log matching                   I-10 no vote for a less up-to-date log
 * I-4 leader completeness            I-11 state is durable before it is sent (P-1, P-2, P-3)
 * I-5 state machine safety           I-12 no leader of a later term during a lease
 * I-6 committed entries are durable  I-13 no commit in a later term during a lease
 * I-7 committed entries never change I-17 no vote during a promise
 *
 * A promise is a follower's side of the lease: it grants no vote for an election timeout after a heartbeat (E-10).
 */
import { asTerm } from '../../../base/brand.ts';
import type {
  CoreStatus,
  Entry,
  EntryId,
  Envelope,
  LogWrite,
  Membership,
} from '../../../raft/index.ts';
import type { Applied } from '../../../storage/index.ts';
import type { NodeProbe } from '../node/probe.ts';
import type { Timeouts } from '../timeouts.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { findElectableWithoutEntry } from './electability.ts';
import type { VoterLog } from './electability.ts';
import { findMinority } from './majorities.ts';
import { LogMirror } from './log-mirror.ts';
import type { Stored } from './log-mirror.ts';

/** Tolerance for floating-point deadlines on drifting clocks. */
const clockGrainMs = 1e-3;

type Node = {
  readonly host: Host;
  readonly mirror: LogMirror;
  /** Undefined while the node is down. */
  status: (() => CoreStatus) | undefined;
  /** These four are reset when the node restarts. */
  term: number;
  commitIndex: number;
  appliedUpTo: number;
  ledTerm: number;
  /** The membership at the last check. */
  membership: Membership | undefined;
  issuedVote: { readonly term: number; readonly votedFor: string | undefined };
  /** When the node may vote again, on its clock; then the same before the promise made at `promisedAt`. */
  promisedUntil: number;
  promisedBefore: number;
  promisedAt: number;
};

type Committed = Stored & { readonly committedIn: number };

export type ProtocolOptions = {
  readonly timeouts: Timeouts;
  /** The first log entry of the bootstrap nodes, whose hosts come first. */
  readonly first: Stored;
  readonly bootstrapCount: number;
  readonly numberOf: (nodeId: string) => number;
};

export class ProtocolInvariants implements Omit<
  NodeProbe,
  'onCompacting' | 'onReceived' | 'onDelivered'
> {
  readonly #options: ProtocolOptions;
  readonly #findings: Findings;
  /** By host number. */
  readonly #nodes: Node[] = [];
  /** The possible leaders as of the latest election. */
  #leading: readonly Node[] = [];
  readonly #leaderOfTerm = new Map<number, number>();
  /** By index: the term, checksum and preceding term of every entry that any node wrote there. */
  readonly #seen: { readonly term: number; readonly crc: number; readonly before: number }[][] = [];
  /** The term and host of each campaign started by a leadership transfer. */
  readonly #transferVotes = new Set<string>();
  /** Each candidate's last log entry, by term and node id. */
  readonly #candidateLogs = new Map<string, EntryId>();
  /** By index minus one. */
  readonly #committed: Committed[];
  #topCommittedTerm = 0;
  electionCount = 0;
  /** Elections won through a leadership transfer. */
  transferCount = 0;
  snapshotCount = 0;

  constructor(options: ProtocolOptions, hosts: readonly Host[], findings: Findings) {
    this.#options = options;
    this.#findings = findings;
    const { first } = options;
    this.#committed = [{ ...first, committedIn: first.term }];
    for (const [position, host] of hosts.entries()) {
      this.#nodes[host.number] = {
        host,
        mirror:
          position < options.bootstrapCount
            ? new LogMirror([first], { term: first.term, votedFor: undefined })
            : new LogMirror([], { term: asTerm(0), votedFor: undefined }),
        status: undefined,
        term: 0,
        commitIndex: 0,
        appliedUpTo: 0,
        ledTerm: 0,
        membership: undefined,
        issuedVote: { term: 0, votedFor: undefined },
        promisedUntil: -Infinity,
        promisedBefore: -Infinity,
        promisedAt: -Infinity,
      };
    }
  }

  /** The highest commit index of any node so far. */
  get committedIndex(): number {
    return this.#committed.length;
  }

  /** The highest term in which a leader has committed. */
  get topCommittedTerm(): number {
    return this.#topCommittedTerm;
  }

  /** Returns undefined if the node is down. */
  statusOf(host: Host): CoreStatus | undefined {
    return host.isAlive ? this.#node(host).status?.() : undefined;
  }

  /** True if the host's log has the last committed entry, and so all of them. */
  hasCommitted(host: Host): boolean {
    return isSame(this.#node(host).mirror.issuedAt(this.committedIndex), this.#committed.at(-1));
  }

  termAt(host: Host, index: number): number | undefined {
    return this.#node(host).mirror.issuedAt(index)?.term;
  }

  durableVoteOf(host: Host): LogMirror['durableVote'] {
    return this.#node(host).mirror.durableVote;
  }

  /** Returns the last index issued to the host's log. */
  issuedLengthOf(host: Host): number {
    return this.#node(host).mirror.lastIssued;
  }

  onStarted(host: Host, started: Parameters<NodeProbe['onStarted']>[1]): void {
    const node = this.#node(host);
    const committed = this.#committed.slice(0, started.log.base.index);
    const isRuledOut = ({ index, term }: Stored): boolean => {
      const other = this.#committed[index - 1];
      return other === undefined ? (this.#committed.at(-1)?.term ?? 0) > term : other.term !== term;
    };
    const problem = node.mirror.recover(
      started.log,
      committed,
      (entry) => host.hadLogDamage && isRuledOut(entry),
    );
    this.#findings.require(problem === undefined, 'I-6', () => `${host.name} restarts: ${problem}`);
    const { term, votedFor } = node.mirror.durableVote;
    node.status = started.status;
    node.term = term;
    node.issuedVote = { term, votedFor };
    node.commitIndex = 0;
    node.ledTerm = 0;
    node.membership = undefined;
    node.appliedUpTo = started.lastApplied;
    const { voters } = started.status().membership;
    if (voters.length > 1) this.#promise(node);
    this.check(host);
  }

  onDied(host: Host): void {
    this.#node(host).status = undefined;
  }

  onWriteIssued(host: Host, write: LogWrite): void {
    const node = this.#node(host);
    const { mirror } = node;
    const { truncateFrom, entries, hardState } = write;
    if (truncateFrom !== undefined) {
      const truncated = mirror.issuedAt(truncateFrom);
      this.#findings.require(
        truncated === undefined ||
          truncated.term !== node.ledTerm ||
          entries[0]?.term !== truncated.term,
        'I-2',
        () => `${host.name} rewrites its own log in term ${truncated?.term}, which it led`,
      );
    }
    mirror.issue(write);
    for (const entry of entries) {
      this.#checkLogMatching(node, entry);
    }
    if (hardState !== undefined) this.#checkVote(node, hardState);
  }

  onWriteDone(host: Host, write: LogWrite): void {
    this.#node(host).mirror.done(write);
  }

  onRebased(host: Host, last: EntryId): void {
    const committed = this.#committed.slice(0, last.index);
    this.#findings.require(
      committed.at(-1)?.index === last.index && committed.at(-1)?.term === last.term,
      'I-7',
      () =>
        `${host.name} installs a snapshot at ${last.index}/${last.term}, which was never committed`,
    );
    this.#node(host).mirror.rebase(committed);
  }

  onSnapshotInstalled(host: Host, lastApplied: number): void {
    this.snapshotCount += 1;
    const node = this.#node(host);
    node.appliedUpTo = lastApplied;
    node.commitIndex = Math.max(node.commitIndex, lastApplied);
  }

  /** Checks I-11 against the sender's disk at the moment of sending. */
  onSent(host: Host, { from, to, term, message }: Envelope): void {
    const node = this.#node(host);
    const { mirror } = node;
    const vote = mirror.durableVote;
    switch (message.kind) {
      case 'voteResponse':
        this.#findings.require(
          !message.granted || (vote.term === term && vote.votedFor === to),
          'I-11',
          () => `${host.name} grants a vote in term ${term} before it is durable (P-1)`,
        );
        return;
      case 'requestVote': {
        this.#candidateLogs.set(`${term} ${from}`, message.last);
        if (message.transfer) this.#transferVotes.add(`${term} ${host.number}`);
        // The candidate heard from this term's leader in the same turn. Its log may have been replaced, and it ignores
        // the votes.
        const hasSteppedDown = node.status?.().role === 'follower';
        this.#findings.require(
          vote.term === term &&
            vote.votedFor === from &&
            (hasSteppedDown ||
              message.last.index === 0 ||
              mirror.durableAt(message.last.index)?.term === message.last.term),
          'I-11',
          () =>
            `${host.name} requests votes in term ${term} before its vote and log are durable (P-2)`,
        );
        return;
      }
      case 'appendAccepted': {
        const { matchIndex } = message;
        const isDurable = isSame(mirror.durableAt(matchIndex), mirror.issuedAt(matchIndex));
        this.#findings.require(
          matchIndex === 0 || (vote.term === term && isDurable),
          'I-11',
          () =>
            `${host.name} acknowledges ${matchIndex} in term ${term} before it is durable (P-3)`,
        );
        return;
      }
      case 'heartbeatResponse':
        // Round 0 only notifies a stale leader of the new term; it is not a promise.
        if (message.round > 0) this.#promise(node);
        return;
      case 'append':
      case 'heartbeat':
        // Check now: the leader may crash in this turn, and only it knows which membership it counted the majority in.
        if (message.commitIndex > this.committedIndex) this.check(host);
        return;
      case 'spool':
        this.#findings.require(
          (message.entries.at(-1)?.index ?? 0) <= (node.status?.().commitIndex ?? Infinity),
          'S-30',
          () => `${host.name} sends uncommitted entries to a spool`,
        );
        return;
      case 'appendRejected':
      case 'preVote':
      case 'preVoteResponse':
      case 'timeoutNow':
      case 'snapshotRequest':
      case 'readIndexRequest':
      case 'readIndexResponse':
    }
  }

  onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    const node = this.#node(host);
    for (const entry of entries) {
      const isNext = entry.index === node.appliedUpTo + 1;
      this.#findings.require(
        isNext,
        'I-5',
        () => `${host.name} applies ${entry.index} after ${node.appliedUpTo}`,
      );
      node.appliedUpTo = entry.index;
      const isDurable = isSame(node.mirror.durableAt(entry.index), entry);
      this.#findings.require(
        isDurable,
        'I-9',
        () => `${host.name} applies ${nameOf(entry)} before it is locally durable (P-7)`,
      );
      const committed = this.#committed[entry.index - 1];
      this.#findings.require(
        committed === undefined || isSame(committed, entry),
        'I-5',
        () => `${host.name} applies ${nameOf(entry)} where ${nameOf(committed)} was committed`,
      );
    }
    this.#findings.require(
      results.length === entries.length,
      'I-5',
      () => `${host.name} has ${results.length} results for ${entries.length} entries`,
    );
  }

  /** Call it after each event on a node. Returns the node's status unless it is down. */
  check(host: Host): CoreStatus | undefined {
    const node = this.#node(host);
    if (node.status === undefined || !host.isAlive) return undefined;
    const status = node.status();
    if (status.term < node.term) {
      this.#findings.report(
        'I-8',
        `the term of ${host.name} falls from ${node.term} to ${status.term}`,
      );
    }
    node.term = status.term;
    if (status.commitIndex !== node.commitIndex) this.#checkCommit(node, status);
    node.membership = status.membership;
    if (status.role === 'leader' && node.ledTerm !== status.term) this.#checkLeader(node, status);
    if (this.#isLeadershipContested()) this.#checkLeases();
    return status;
  }

  #checkLeader(node: Node, { term }: CoreStatus): void {
    const { host, mirror } = node;
    node.ledTerm = term;
    this.#leading = this.#nodes.filter(isLeading);
    this.electionCount += 1;
    if (this.#transferVotes.has(`${term} ${host.number}`)) this.transferCount += 1;
    const other = this.#leaderOfTerm.get(term) ?? host.number;
    this.#leaderOfTerm.set(term, host.number);
    this.#findings.require(
      other === host.number,
      'I-1',
      () => `${host.name} and n${other} both lead term ${term}`,
    );
    // Log matching (I-3) covers the entries below the last one committed in an earlier term.
    const last = this.#committed.findLast(({ committedIn }) => committedIn < term);
    this.#findings.require(
      last === undefined || isSame(mirror.issuedAt(last.index), last),
      'I-4',
      () => `${host.name} leads term ${term} and lacks the committed entry ${nameOf(last)}`,
    );
  }

  #checkCommit(node: Node, { commitIndex, membership, term }: CoreStatus): void {
    const { host, mirror } = node;
    this.#findings.require(
      commitIndex >= node.commitIndex,
      'I-8',
      () => `the commit index of ${host.name} falls from ${node.commitIndex} to ${commitIndex}`,
    );
    let newest: Stored | undefined;
    for (let index = node.commitIndex + 1; index <= commitIndex; index += 1) {
      const own = mirror.issuedAt(index);
      // In the middle of a turn, the issued log lags behind the core's.
      if (own === undefined) break;
      node.commitIndex = index;
      const known = this.#committed[index - 1];
      if (known === undefined) {
        this.#commit(own, term);
        const before = node.membership;
        this.#checkDurable(host, own, before === undefined ? [membership] : [membership, before]);
        newest = own;
      } else {
        this.#findings.require(
          isSame(known, own),
          'I-7',
          () => `${nameOf(known)} was committed, and ${host.name} commits ${nameOf(own)}`,
        );
      }
    }
    if (newest !== undefined) this.#checkElectable(host, newest, membership);
  }

  /** Checking the newest committed entry is enough: a log that has it has all earlier ones. */
  #checkElectable(host: Host, entry: Stored, { voters, votersOld }: Membership): void {
    const logOf = (id: string): VoterLog => {
      const number = this.#options.numberOf(id);
      const mirror = this.#nodes[number]?.mirror;
      const last = mirror?.lastIssuedId ?? { index: 0, term: 0 };
      return { name: `n${number}`, last, holdsEntry: isSame(mirror?.issuedAt(entry.index), entry) };
    };
    const halves = votersOld === undefined ? [voters] : [voters, votersOld];
    const electable = findElectableWithoutEntry(halves.map((half) => half.map((id) => logOf(id))));
    this.#findings.require(
      electable === undefined,
      'I-4',
      () => `${host.name} commits ${nameOf(entry)}, but ${electable} lacks it and could be elected`,
    );
  }

  #commit(entry: Stored, committedIn: number): void {
    const { index, term, crc } = entry;
    this.#committed.push({ index, term, crc, committedIn });
    this.#topCommittedTerm = Math.max(this.#topCommittedTerm, committedIn);
  }

  #checkDurable(host: Host, entry: Stored, inForce: readonly Membership[]): void {
    const minority = findMinority(inForce, (id) => {
      const holder = this.#nodes[this.#options.numberOf(id)];
      return isSame(holder?.mirror.durableAt(entry.index), entry);
    });
    this.#findings.require(
      minority === undefined,
      'I-6',
      () => `${host.name} commits ${nameOf(entry)}, which is durable on only ${minority} voters`,
    );
  }

  /** Checks that an index and term identify one entry and one predecessor, and so by induction one log (I-3). */
  #checkLogMatching({ host, mirror }: Node, entry: Entry): void {
    const before = mirror.issuedAt(entry.index - 1)?.term ?? 0;
    const atIndex = (this.#seen[entry.index] ??= []);
    const seen = atIndex.find(({ term }) => term === entry.term);
    if (seen === undefined) atIndex.push({ term: entry.term, crc: entry.crc, before });
    else {
      this.#findings.require(
        seen.crc === entry.crc && seen.before === before,
        'I-3',
        () =>
          `${nameOf(entry)} on ${host.name} differs from another node's entry with that index and term`,
      );
    }
  }

  /** Checks that a vote is fixed within a term (I-8), goes to an up-to-date log (I-10) and breaks no promise (I-17). */
  #checkVote(node: Node, { term, votedFor }: NonNullable<LogWrite['hardState']>): void {
    const { host } = node;
    const before = node.issuedVote;
    node.issuedVote = { term, votedFor };
    this.#findings.require(
      term >= before.term,
      'I-8',
      () => `${host.name} stores term ${term} after ${before.term}`,
    );
    if (votedFor === undefined || (term === before.term && votedFor === before.votedFor)) return;
    this.#findings.require(
      term > before.term || before.votedFor === undefined,
      'I-8',
      () => `${host.name} changes its vote in term ${term} (E-7)`,
    );
    if (this.#options.numberOf(votedFor) === host.number) return;
    const [theirs, own] = [this.#candidateLogs.get(`${term} ${votedFor}`), node.mirror.lastKept];
    this.#findings.require(
      theirs !== undefined &&
        (own === undefined ||
          (theirs.term === own.term ? theirs.index >= own.index : theirs.term > own.term)),
      'I-10',
      () =>
        `${host.name} has ${nameOf(own)}, but votes in term ${term} for a log that ends at ${nameOf(theirs)} (E-6)`,
    );
    // A leadership transfer overrides promises (E-10).
    if (this.#transferVotes.has(`${term} ${this.#options.numberOf(votedFor)}`)) return;
    // A turn sends its messages before it issues its write, so a promise made in this turn may have followed the vote.
    const isNew = node.promisedAt === host.localMs;
    const promisedUntil = isNew ? node.promisedBefore : node.promisedUntil;
    this.#findings.require(
      host.localMs + clockGrainMs >= promisedUntil,
      'I-17',
      () => `${host.name} votes in term ${term} before its promise expires (E-10, E-12)`,
    );
  }

  #promise(node: Node): void {
    const { localMs } = node.host;
    if (node.promisedAt !== localMs) node.promisedBefore = node.promisedUntil;
    node.promisedAt = localMs;
    node.promisedUntil = Math.max(
      node.promisedUntil,
      localMs + this.#options.timeouts.of(node.host),
    );
  }

  /** False in the common case, where no lease can be violated: one leader, and no commit in a later term. */
  #isLeadershipContested(): boolean {
    let leaders = 0;
    let isLate = false;
    for (const node of this.#leading) {
      if (!isLeading(node)) continue;
      leaders += 1;
      isLate ||= this.#topCommittedTerm > node.term;
    }
    return leaders > 1 || isLate;
  }

  /** Checks each lease on its holder's clock, including paused nodes. */
  #checkLeases(): void {
    let leading: { readonly node: Node; readonly status: CoreStatus }[] | undefined;
    for (const node of this.#leading) {
      if (node.status === undefined || !isLeading(node)) continue;
      const status = node.status();
      if (status.role === 'leader') (leading ??= []).push({ node, status });
    }
    for (const { node, status } of leading ?? []) {
      // A read compares both clocks first, so a lease reported before that comparison is never used (T-4).
      if (!status.leaseHeld || node.host.isClockInDoubt) continue;
      const later = leading?.find((other) => other.status.term > status.term);
      this.#findings.require(
        later === undefined,
        'I-12',
        () =>
          `${node.host.name} holds the lease of term ${status.term} while ` +
          `${later?.node.host.name} leads term ${later?.status.term}`,
      );
      this.#findings.require(
        this.#topCommittedTerm <= status.term,
        'I-13',
        () =>
          `${node.host.name} holds the lease of term ${status.term} although term ` +
          `${this.#topCommittedTerm} has committed`,
      );
    }
  }

  #node(host: Host): Node {
    const node = this.#nodes[host.number];
    if (node === undefined) throw new Error(`${host.name} is unknown to the invariant checker`);
    return node;
  }
}

/** True if the node was elected in its latest known term. It may have stepped down since. */
function isLeading({ status, ledTerm, term }: Node): boolean {
  return status !== undefined && ledTerm !== 0 && ledTerm === term;
}

function isSame(left: Stored | undefined, expected: Stored | undefined): boolean {
  return (
    left !== undefined &&
    expected !== undefined &&
    left.term === expected.term &&
    left.crc === expected.crc
  );
}

function nameOf(entry: EntryId | undefined): string {
  return entry === undefined ? 'nothing' : `${entry.index}/${entry.term}`;
}
