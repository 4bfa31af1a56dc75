/** Builds the core's initial state from what the node recovered from disk. */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { ApplyFeed } from './apply.ts';
import { ClockSkew } from './health/clock-skew.ts';
import { validateCoreConfig } from './config.ts';
import type { CoreConfig } from './config.ts';
import { Divergence } from './health/divergence.ts';
import type { HashMismatch } from '../../base/node-state.ts';
import { Freshness } from './reads/freshness.ts';
import type { LogReader } from './log-reader.ts';
import { RaftLog } from './log.ts';
import { MembershipHistory } from './membership/membership.ts';
import type { IndexedMembership } from './membership/membership.ts';
import { Outbox } from './outbox.ts';
import { OwnDisk } from './health/own-disk.ts';
import { TransferBackoff } from './health/transfer-backoff.ts';
import { HolderBackoffs } from './reads/holder-backoffs.ts';
import { PeerClocks } from './health/peer-clocks.ts';
import { PeerDisks } from './health/peer-disks.ts';
import { PreferredLeader } from './health/preferred-leader.ts';
import { emptyHardState, Persistence } from './persistence.ts';
import type { CoreEvent } from './ready.ts';
import { createIdSource } from './shared.ts';
import type { CoreDeps, Shared } from './shared.ts';
import type { HardState } from './types.ts';

export type CoreOptions = { readonly nodeId: NodeId; readonly config: CoreConfig };

export type BootState = {
  readonly hardState: HardState | undefined;
  readonly log: LogReader;
  /** Every stored membership, oldest first. */
  readonly memberships: readonly IndexedMembership[];
  readonly lastApplied: LogIndex;
  /** Set if the state machine was stored to have diverged and has not been replaced since (H-2). */
  readonly mismatch?: HashMismatch | undefined;
  /** The election timeout before this start, if it is known (E-12). */
  readonly promisedMs?: number | undefined;
};

/** Throws `InvariantError` if the config or the stored state is inconsistent. */
export function boot({ nodeId, config }: CoreOptions, stored: BootState, deps: CoreDeps): Shared {
  const problems = validateCoreConfig(config);
  invariant(problems.length === 0, () => problems.join('; '));
  const hardState = stored.hardState ?? emptyHardState(stored.lastApplied);
  const { lastIndex, base } = stored.log;
  // The stored commit index may lag, but compacted and applied entries were committed.
  const commitIndex = asLogIndex(Math.max(hardState.commitIndex, stored.lastApplied, base.index));
  invariant(
    commitIndex <= lastIndex,
    () => `the log ends at ${lastIndex}, although ${commitIndex} was committed: entries were lost`,
  );
  const log = new RaftLog(stored.log, commitIndex);
  invariant(log.last.term <= hardState.term, 'the term was made durable before its entries (P-4)');
  const events: CoreEvent[] = [];
  const clock = new ClockSkew(config, events);
  const disk = new OwnDisk();
  return {
    nodeId,
    config,
    deps,
    persistence: new Persistence({ ...hardState, commitIndex }, log),
    apply: new ApplyFeed(stored.lastApplied, {
      logBase: base.index,
      aheadBytesMax: config.applyAheadBytesMax,
      aheadEntriesMax: config.applyLagEntriesMax,
      batchBytesMax: config.applyBatchBytesMax,
    }),
    memberships: new MembershipHistory(stored.memberships),
    outbox: new Outbox(),
    freshness: new Freshness(config, stored.lastApplied),
    divergence: new Divergence(nodeId, events, stored.mismatch),
    clock,
    disk,
    shutdown: { hasBegun: false },
    peerClocks: new PeerClocks({ nodeId, config, clock }),
    peerDisks: new PeerDisks({ nodeId, config, disk }),
    preferredLeader: new PreferredLeader(nodeId, config),
    slowLeaderBackoff: new TransferBackoff(config),
    holderBackoffs: new HolderBackoffs(config),
    lastLeader: { timeoutMs: config.electionTimeoutMs },
    spools: { notices: undefined, areKnown: false },
    lostPeers: new Set(),
    nextId: createIdSource(deps),
    events,
    reads: [],
    snapshots: [],
  };
}
