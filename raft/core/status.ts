/** A read-only view of the core. */
import type { LogIndex, MonotonicMs, NodeId, Term } from '../../base/brand.ts';
import type { RoleState } from './election/election.ts';
import type { ClockStatus, DivergenceStatus, Role } from '../../base/node-state.ts';
import type { DiskSpeed } from './health/own-disk.ts';
import type { Leader } from './leader.ts';
import type { SpoolReport } from './message.ts';
import type { ProgressState } from './replication/progress.ts';
import type { LearnerStatus } from './membership/reconfiguration.ts';
import type { Shared } from './shared.ts';
import type { Membership } from './types.ts';

export type PeerStatus = {
  readonly peer: NodeId;
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  readonly state: ProgressState;
  /** It awaits a snapshot although the log has what it lacks (S-17). */
  readonly isSkippingLog?: true;
  readonly spool?: SpoolReport;
  /** Entries are committed faster than the peer receives them, so it cannot catch up (S-33). */
  readonly isOutrun?: true;
  /** Time since the peer last responded; undefined if it has not in this term. */
  readonly silentMs: number | undefined;
  /** How long ago the leader committed the oldest entry that the peer has not acknowledged; 0 if there is none. */
  readonly lagMs: number;
  /** From its last heartbeat response in this term. Older builds report none. */
  readonly disk: DiskSpeed | undefined;
  /** Its free space is below the reserve (W-13). */
  readonly isDiskLow?: true;
  /** By the leader's count, so commits wait for this peer (G-4). */
  readonly holdsReadLease: boolean;
  /** Present for learners. */
  readonly learner: LearnerStatus | undefined;
};

export type CoreStatus = {
  readonly role: Role;
  readonly term: Term;
  readonly leader: NodeId | undefined;
  readonly commitIndex: LogIndex;
  readonly lastApplied: LogIndex;
  readonly lastIndex: LogIndex;
  readonly durableIndex: LogIndex;
  readonly leaseHeld: boolean;
  /** This follower or learner can serve strong reads by itself. Never true on a leader, which has `leaseHeld`. */
  readonly holdsReadLease: boolean;
  /** Sorted by id; empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
  readonly membership: Membership;
  /** The `basedOn` for the next membership change (M-7). */
  readonly membershipIndex: LogIndex;
  readonly isMembershipCommitted: boolean;
  readonly transferTarget: NodeId | undefined;
  /** A transfer began in this term, so strong reads use ReadIndex until the next. */
  readonly isLeaseRevoked: boolean;
  readonly divergence: DivergenceStatus;
  readonly clock: ClockStatus;
  readonly disk: DiskSpeed;
  /** The election timeout of the current or last leader; at first, this node's. */
  readonly leaderTimeoutMs: number;
};

export function statusOf(shared: Shared, role: RoleState, now: MonotonicMs): CoreStatus {
  const { nodeId, persistence, apply, memberships, divergence, clock } = shared;
  const { log } = persistence;
  const { index: membershipIndex, membership } = memberships.latest;
  const leading = role.kind === 'leader' ? role : undefined;
  const leader = role.kind === 'follower' ? role.leader : undefined;
  return {
    role: role.kind,
    term: persistence.term,
    leader: leading === undefined ? leader : nodeId,
    commitIndex: persistence.commitIndex,
    lastApplied: apply.lastApplied,
    lastIndex: log.last.index,
    durableIndex: log.durableIndex,
    leaseHeld: leading?.reads.isLeaseValid(now) ?? false,
    holdsReadLease: role.kind === 'follower' && role.holder.ticket(now) !== undefined,
    peers: leading === undefined ? [] : peersOf(shared, leading, now),
    membership,
    membershipIndex,
    isMembershipCommitted: membershipIndex <= persistence.commitIndex,
    transferTarget: leading?.transferTarget,
    isLeaseRevoked: leading?.isLeaseRevoked ?? false,
    divergence: divergence.status,
    clock: clock.status,
    disk: shared.disk.speed,
    leaderTimeoutMs: shared.lastLeader.timeoutMs,
  };
}

function peersOf(shared: Shared, leader: Leader, now: MonotonicMs): readonly PeerStatus[] {
  const peers: PeerStatus[] = [];
  for (const [peer, progress] of leader.progress) {
    const { matchIndex, nextIndex, state, lastContact } = progress;
    const silentMs = lastContact === undefined ? undefined : now - lastContact;
    const learner = leader.reconfiguration.statusOf(peer, now);
    const holdsReadLease = leader.grantor.isHolder(peer);
    const lagMs = leader.commitTimes.lagMs(matchIndex, now);
    const disk = leader.speeds.of(peer);
    peers.push({
      peer,
      matchIndex,
      nextIndex,
      state,
      ...(progress.isSkippingLog && { isSkippingLog: true }),
      ...(progress.spool.report && { spool: progress.spool.report }),
      ...(progress.spool.trend.isOutrun && { isOutrun: true }),
      silentMs,
      lagMs,
      disk,
      ...(shared.peerDisks.isLow(peer) && { isDiskLow: true }),
      holdsReadLease,
      learner,
    });
  }
  return peers;
}
