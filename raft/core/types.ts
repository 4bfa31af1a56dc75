/** The core's plain, immutable value types (C-3). */
import type { Placement } from '../../base/region.ts';
import type { LogIndex, NodeId, Term, WallMs } from '../../base/brand.ts';

/**
 * - `normal`: a state machine command.
 * - `leaderStart`: the entry with which a leader begins its term (E-18).
 * - `config`: a membership, encoded by `encodeMembership`.
 * - `internal`: a command that the leader itself proposed (sweeps, ticks).
 */
export type EntryKind = 'normal' | 'leaderStart' | 'config' | 'internal';

/** Two logs that contain the same id are identical up to it (Raft §5.3). */
export type EntryId = { readonly index: LogIndex; readonly term: Term };

export type Entry = {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  /** The leader's wall clock, never below the previous entry's (N-2). */
  readonly stampedAt: WallMs;
  /** Opaque to Raft. Must not be mutated. */
  readonly command: Uint8Array;
  /** CRC-32 of all other fields, computed once by the leader (L-1). */
  readonly crc: number;
};

/** Durable state besides the entries. `commitIndex` is a hint that may lag. */
export type HardState = {
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly commitIndex: LogIndex;
};

/** Where a node runs. Without a region, it is in the region `default`. */
export type Location = { readonly region?: string; readonly zone?: string };

export type Member = Location & {
  /** The operator's name for the node, unique in the cluster. */
  readonly name: string;
  /** host:port of the peer listener. */
  readonly peerAddress: string;
  /** host:port of the gRPC listener for clients. */
  readonly grpcAddress: string;
  /** This learner is never promoted automatically. */
  readonly staysLearner?: true;
  /** The voter that this learner replaces, in one change, once it has caught up. */
  readonly replaces?: NodeId;
  /** A read replica, which cannot be promoted even by an operator. Implies `staysLearner`. */
  readonly isReplica?: true;
};

/**
 * A cluster configuration, in force as soon as it is appended (M-1). While `votersOld` is present it is joint and needs
 * a majority of both sets (M-5); a learner that is in `votersOld` still votes there (M-9). Ids are sorted, voters and
 * learners are disjoint, and `members` has exactly the listed ids.
 */
export type Membership = {
  readonly voters: readonly NodeId[];
  readonly votersOld?: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly members: ReadonlyMap<NodeId, Member>;
  /** Names of removed nodes, whose ids cannot return (M-11), oldest first; absent if empty. */
  readonly removed?: ReadonlyMap<NodeId, string>;
  /** Absent if both lists are empty. */
  readonly placement?: Placement;
};

/** Removals that a membership remembers (about 10 KB). Older ones are forgotten; ids are random, so none recurs. */
export const removedMax = 256;

/**
 * CRC-32 of an entry (L-1): a 33-byte header (index u64, term u64, kind u8, stampedAt u64, command length u64, all
 * big-endian), then the command. Injected, because the core does no byte encoding of entries.
 */
export type EntryChecksum = (entry: Omit<Entry, 'crc'>) => number;
