/** Checks at startup that a node's log and state machine are consistent, and decides how to align them. */
import type { LogIndex, NodeId, Term } from '../base/brand.ts';
import { asLogIndex, asTerm } from '../base/brand.ts';
import type { EntryId, HardState, IndexedMembership, SnapshotMeta } from '../raft/index.ts';
import { UnrepairableError } from './errors.ts';

/**
 * What the node must do before it takes part in the cluster.
 * - `ready`: nothing. The log holds every unapplied entry. Applied entries are committed, even if the stored commit
 *   index lags.
 * - `finishInstall`: rebase the log, because a crash came between a snapshot install and the rebase.
 * - `needsSnapshot`: the state is behind the log's base (S-12). The node may vote and follow, but may neither lead nor
 *   serve until it installs a snapshot.
 */
export type Reconciliation =
  | { readonly kind: 'ready' }
  | {
      readonly kind: 'finishInstall';
      readonly to: {
        readonly last: EntryId;
        readonly membership: IndexedMembership;
        readonly hardState: HardState;
      };
    }
  | { readonly kind: 'needsSnapshot' };

/**
 * Throws `CorruptionError` if the last applied entry is not in the log with the same term and did not come from a
 * snapshot. Then the log lost entries, or the log or the state was replaced (W-9).
 */
export function reconcile(stores: {
  readonly log: {
    readonly base: EntryId;
    readonly lastIndex: LogIndex;
    readonly stored: { readonly hardState: HardState | undefined };
    termAt(index: LogIndex): Term | undefined;
  };
  readonly stateMachine: {
    readonly lastApplied: LogIndex;
    readonly lastAppliedTerm: Term;
    readonly installedSnapshot: SnapshotMeta | undefined;
  };
}): Reconciliation {
  const { log, stateMachine } = stores;
  const { lastApplied, lastAppliedTerm } = stateMachine;
  if (lastApplied < log.base.index) return { kind: 'needsSnapshot' };
  const term = lastApplied === 0 ? asTerm(0) : log.termAt(lastApplied);
  if (term === lastAppliedTerm) return { kind: 'ready' };

  const installed = stateMachine.installedSnapshot;
  const commitIndex = log.stored.hardState?.commitIndex ?? 0;
  if (installed !== undefined && commitIndex < lastApplied) {
    return { kind: 'finishInstall', to: rebaseTo(installed, log.stored.hardState) };
  }
  const advice =
    'Do not start the node on this data directory: restore it from a copy, or replace the node with a new member.';
  if (term === undefined) {
    throw new UnrepairableError(
      `the state machine has applied entry ${lastApplied}, but the log ends at ${log.lastIndex}: the log lost entries. ${advice}`,
    );
  }
  throw new UnrepairableError(
    `entry ${lastApplied} has term ${term} in the log, but was applied with term ${lastAppliedTerm}. ${advice}`,
  );
}

/** Returns true if a lost state can be rebuilt: the log begins at entry 1, or another voter can send a snapshot. */
export function canRebuildState(
  log: {
    readonly base: EntryId;
    readonly stored: { readonly memberships: readonly IndexedMembership[] };
  },
  self: NodeId,
): boolean {
  if (log.base.index === 0) return true;
  return otherVoters(log.stored.memberships.at(-1)?.membership, self).length > 0;
}

/** Returns their peer addresses. */
export function otherVoters(
  membership: IndexedMembership['membership'] | undefined,
  self: NodeId,
): readonly string[] {
  if (membership === undefined) return [];
  const { voters, votersOld = [], members } = membership;
  const others = [...new Set([...voters, ...votersOld])].filter((id) => id !== self);
  return others.map((id) => members.get(id)?.peerAddress ?? '');
}

/** Returns the rebase target for `snapshot`. Keeps the term and vote unless the snapshot's term is higher. */
function rebaseTo(
  snapshot: SnapshotMeta,
  hardState: HardState | undefined,
): Extract<Reconciliation, { kind: 'finishInstall' }>['to'] {
  const { last, membership } = snapshot;
  const before = hardState ?? { term: last.term, votedFor: undefined };
  return {
    last,
    membership,
    hardState: {
      // The snapshot came from a leader whose term was at least that of its last entry.
      ...(before.term < last.term ? { term: last.term, votedFor: undefined } : before),
      commitIndex: asLogIndex(last.index),
    },
  };
}
