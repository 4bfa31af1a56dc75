/** All checkers of one Raft group that need no model of its data. */
import { decodeMembership } from '../../../raft/index.ts';
import type { CoreConfig, Entry, EntryId, Envelope, LogWrite } from '../../../raft/index.ts';
import type { Applied } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import type { NodeProbe } from '../node/probe.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { BacklogChecker } from './backlog-checker.ts';
import { LogTimeChecker } from './log-time-checker.ts';
import { MembershipInvariants } from './membership-invariants.ts';
import { ProgressChecker } from './progress-checker.ts';
import { ProtocolInvariants } from './protocol-invariants.ts';
import { QuorumChecker } from './quorum-checker.ts';
import { ReadLeaseChecker } from './read-lease-checker.ts';
import { RiseChecker } from './rise-checker.ts';
import { StallChecker } from './stall-checker.ts';

type RaftGroup = {
  /** The initial members come first. */
  readonly hosts: readonly Host[];
  /** The entry that the bootstrap has written. */
  readonly first: Entry;
  readonly core: CoreConfig;
  readonly hasReadLeases: boolean;
};

export class RaftCheckers implements Omit<NodeProbe, 'onCompacting' | 'onDelivered'> {
  readonly protocol: ProtocolInvariants;
  readonly progress: ProgressChecker;
  readonly #cluster: Cluster;
  readonly #memberships: MembershipInvariants;
  readonly #stalls: StallChecker;
  readonly #quorums: QuorumChecker;
  readonly #logTimes: LogTimeChecker;
  readonly #rise: RiseChecker;
  readonly #readLeases: ReadLeaseChecker | undefined;
  readonly #backlogs: BacklogChecker | undefined;
  #membershipIndex: number;

  constructor(group: RaftGroup, cluster: Cluster, findings: Findings) {
    const { hosts, first } = group;
    const { timeouts, view } = cluster;
    const numberOf = (id: string): number => view.numberOf(id);
    const membership = decodeMembership(first.command);
    const protocol = new ProtocolInvariants(
      { timeouts, first, bootstrapCount: membership.voters.length, numberOf },
      hosts,
      findings,
    );
    this.protocol = protocol;
    this.progress = new ProgressChecker(group.core.inflightMessagesMax, findings);
    this.#cluster = cluster;
    this.#stalls = new StallChecker(timeouts, findings);
    this.#quorums = new QuorumChecker(timeouts, findings);
    this.#logTimes = new LogTimeChecker(findings);
    this.#rise = new RiseChecker(findings);
    if (group.hasReadLeases) this.#readLeases = new ReadLeaseChecker(timeouts, protocol, findings);
    if (cluster.hasSlowApply) this.#backlogs = new BacklogChecker(group.core, findings);
    this.#memberships = new MembershipInvariants(
      {
        numberOf,
        committedIndex: () => protocol.committedIndex,
        durableVoteOf: (host) => protocol.durableVoteOf(host),
      },
      findings,
    );
    this.#membershipIndex = first.index;
    this.#memberships.onCommitted(first.index, membership);
  }

  onStarted(host: Host, started: Parameters<NodeProbe['onStarted']>[1]): void {
    this.protocol.onStarted(host, started);
    this.#memberships.onStarted(host, started.log);
    this.#backlogs?.onStarted(host, started.log.lastIndex);
  }

  onDied(host: Host): void {
    this.protocol.onDied(host);
    this.#stalls.onDied(host);
    this.#quorums.onDied(host);
  }

  onWriteIssued(host: Host, write: LogWrite): void {
    this.protocol.onWriteIssued(host, write);
    this.#memberships.onWriteIssued(host, write);
    this.#stalls.onWriteIssued(host);
    this.#rise.onWriteIssued(host, write);
  }

  onWriteDone(host: Host, write: LogWrite): void {
    this.protocol.onWriteDone(host, write);
    this.#memberships.onWriteDone(host, write);
    this.#stalls.onWriteDone(host);
  }

  onRebased(host: Host, last: EntryId): void {
    this.protocol.onRebased(host, last);
    this.#memberships.onRebased(host);
  }

  onSnapshotInstalled(host: Host, lastApplied: number): void {
    this.protocol.onSnapshotInstalled(host, lastApplied);
  }

  onSent(host: Host, envelope: Envelope): void {
    this.protocol.onSent(host, envelope);
    this.progress.onSent(envelope);
    this.#readLeases?.onSent(host, envelope);
  }

  onReceived(host: Host, envelope: Envelope): void {
    this.#quorums.onReceived(host, envelope);
    this.#backlogs?.onReceived(host, envelope);
  }

  onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    this.protocol.onApplied(host, entries, results);
    for (const entry of entries) {
      this.#logTimes.onApplied(entry);
      this.#rise.onApplied(entry);
      if (entry.kind !== 'config' || entry.index <= this.#membershipIndex) continue;
      this.#membershipIndex = entry.index;
      this.#memberships.onCommitted(entry.index, decodeMembership(entry.command));
    }
  }

  /** Call it after each event on a node. */
  check(host: Host): void {
    const status = this.protocol.check(host);
    // A listener may crash the leader, so its election is checked first.
    this.#cluster.notifyLeading(host);
    if (status === undefined) return;
    const isWritten = this.protocol.issuedLengthOf(host) === status.lastIndex;
    this.#memberships.check(host, status, isWritten);
    this.progress.check(host.name, status);
    this.#readLeases?.check(host, status);
    const process = this.#cluster.processOn(host.number);
    if (process !== undefined) this.#logTimes.check(host.name, process.stateMachine);
    if (status.lastApplied + 1 >= (process?.firstIndex ?? Infinity))
      this.#backlogs?.check(host, status);
    // A node that is shutting down only waits for its disk; it no longer acts as leader.
    if (process?.isClosing === true) return;
    this.#stalls.check(host, status);
    this.#quorums.check(host, status);
  }
}
