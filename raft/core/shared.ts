/** The core's state that outlives a role: log, term, vote, commit index and pending output. */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { Random } from '../../base/random.ts';
import type { ApplyFeed } from './apply.ts';
import type { ClockSkew } from './health/clock-skew.ts';
import type { CoreConfig } from './config.ts';
import type { Divergence } from './health/divergence.ts';
import type { Freshness } from './reads/freshness.ts';
import type { MembershipHistory } from './membership/membership.ts';
import type { RaftMessage, SpoolNotice, SpoolReport } from './message.ts';
import type { Outbox } from './outbox.ts';
import type { OwnDisk } from './health/own-disk.ts';
import type { TransferBackoff } from './health/transfer-backoff.ts';
import type { HolderBackoffs } from './reads/holder-backoffs.ts';
import type { PeerClocks } from './health/peer-clocks.ts';
import type { PeerDisks } from './health/peer-disks.ts';
import type { PreferredLeader } from './health/preferred-leader.ts';
import type { Persistence } from './persistence.ts';
import type { CoreEvent, ReadResult } from './ready.ts';
import type { EntryChecksum } from './types.ts';

export type CoreDeps = {
  /** For election timeouts and nonces. Must differ between nodes and between restarts. */
  readonly random: Random;
  readonly checksum: EntryChecksum;
  /** See `StateMachine.termPayload`. */
  readonly termPayload?: () => Uint8Array | undefined;
  /** True if a peer with this match index catches up sooner from a snapshot than from the log (S-17). */
  readonly prefersSnapshot?: (matchIndex: LogIndex) => boolean;
  /** Describes this node's spool, if it has one (S-30). */
  readonly spoolReport?: () => SpoolReport | undefined;
  /** A peer's spool that lacks more is behind (S-32). */
  readonly spoolLagBytesMax?: () => number;
};

export type Shared = {
  readonly nodeId: NodeId;
  readonly config: CoreConfig;
  readonly deps: CoreDeps;
  readonly persistence: Persistence;
  readonly apply: ApplyFeed;
  readonly memberships: MembershipHistory;
  readonly outbox: Outbox;
  readonly freshness: Freshness;
  readonly divergence: Divergence;
  readonly clock: ClockSkew;
  readonly disk: OwnDisk;
  /** The election timeout of the current or last leader; at first, this node's. */
  readonly lastLeader: { timeoutMs: number };
  /** From the latest heartbeat that this node sent or received. `areKnown`: the node has followed a leader since its start. */
  readonly spools: { notices: readonly SpoolNotice[] | undefined; areKnown: boolean };
  /** `hasBegun`: the node is about to stop, and takes no more read leases. Set by the driver. */
  readonly shutdown: { hasBegun: boolean };
  /** Used only by a leader, but kept here because the same node may lead the next term. */
  readonly peerClocks: PeerClocks;
  readonly peerDisks: PeerDisks;
  readonly preferredLeader: PreferredLeader;
  readonly slowLeaderBackoff: TransferBackoff;
  readonly holderBackoffs: HolderBackoffs;
  /** Peers that this node, as leader, found to have lost acknowledged entries. */
  readonly lostPeers: Set<NodeId>;
  /** Returns increasing ids for reads and heartbeat stamps, unique even across restarts. */
  readonly nextId: () => number;
  /** Output for the next `Ready`. */
  readonly events: CoreEvent[];
  readonly reads: ReadResult[];
  /** Peers that need a snapshot. */
  readonly snapshots: NodeId[];
};

/**
 * Counts up from a random start below 2^40. Ids from before a restart matter only while their messages are in flight,
 * so a collision is less likely than a checksum miss.
 */
export function createIdSource({ random }: { readonly random: Random }): () => number {
  let latest = Math.floor(random.next() * 2 ** 40);
  return () => {
    latest += 1;
    return latest;
  };
}

/** Sends at once, in the current term. */
export function send(shared: Shared, to: NodeId, message: RaftMessage): void {
  const { nodeId, outbox, persistence, config } = shared;
  const timeoutMs = config.electionTimeoutMs;
  outbox.send({ from: nodeId, to, term: persistence.term, message, timeoutMs });
}

/** The nonce distinguishes responses to this campaign from delayed ones (P-2). */
export function drawNonce(shared: Shared): number {
  return Math.floor(shared.deps.random.next() * 2 ** 32);
}

/** From 1 on, this node has more committed entries than it may hand out to apply (K-12). */
export function applyBacklog({ apply, persistence }: Shared): number {
  return apply.backlog(persistence.log, persistence.commitIndex);
}

/** Returns the last index that may be applied: committed and locally durable (P-7). */
export function applyLimit({ persistence }: Shared): LogIndex {
  return asLogIndex(Math.min(persistence.commitIndex, persistence.log.durableIndex));
}
