/** Which entries the receivers of snapshots need from this node's log, given their spools (S-3). */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex, NodeId } from '../../base/brand.ts';
import type { SpoolNotice } from '../core/message.ts';
import type { PeerStatus } from '../core/status.ts';

export type Receivers = {
  /** The log begins after this index. */
  readonly base: LogIndex;
  readonly peers: readonly Pick<PeerStatus, 'peer' | 'state' | 'spool'>[];
  readonly spools: readonly SpoolNotice[];
  /** The last index of the snapshot that each peer was offered. */
  readonly offered: ReadonlyMap<NodeId, LogIndex>;
};

/** Returns the index after which the log should stay. A receiver without a spool needs all that follows its snapshot. */
export function findPinnedIndex(
  { base, spools, offered }: Receivers,
  except: ReadonlySet<NodeId>,
): LogIndex | undefined {
  const needs = new Map(offered);
  // A follower that has restarted may be past a spool, and waits for the spool to reach its log.
  for (const { peer, index } of spools) needs.set(peer, asLogIndex(Math.max(index, base)));
  for (const peer of except) needs.delete(peer);
  return [...needs.values()].filter((index) => index >= base).toSorted((a, b) => a - b)[0];
}

/** Returns the lowest index of a snapshot from which the peer can reach the log. */
export function minSnapshotIndex(peer: NodeId, { base, peers, spools }: Receivers): LogIndex {
  if (!spools.some((it) => it.peer === peer)) return base;
  return asLogIndex(Math.min(base, peers.find((it) => it.peer === peer)?.spool?.after ?? base));
}

/** Returns the receiving peers whose spool no longer leads from their snapshot to the log. */
export function findStranded(receivers: Receivers): readonly NodeId[] {
  return receivers.peers
    .filter(({ state, spool }) => state === 'snapshot' && spool?.isReplaying === false)
    .map(({ peer }) => peer)
    .filter(
      (peer) => (receivers.offered.get(peer) ?? Infinity) < minSnapshotIndex(peer, receivers),
    );
}
