import { asLogIndex } from '../../../base/brand.ts';
import type { LogIndex, NodeId } from '../../../base/brand.ts';
import { entryBytes } from '../log.ts';
import type { RaftLog } from '../log.ts';
import type { MessageOf } from '../message.ts';
import type { LogPosition, Progress } from './progress.ts';
import { send } from '../shared.ts';
import type { Shared } from '../shared.ts';

type Target = {
  readonly peer: NodeId;
  readonly progress: Progress;
  readonly position: LogPosition;
  readonly round: number;
};

/** Sends a peer as many appends as its window allows, or requests a snapshot if the entries are compacted. */
export function sendAppends(shared: Shared, { peer, progress, position, round }: Target): void {
  const { persistence, config, snapshots } = shared;
  const { log, commitIndex } = persistence;
  for (let due = progress.due(position); due !== undefined; due = progress.due(position)) {
    const prevIndex = asLogIndex(progress.nextIndex - 1);
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === undefined || (prevIndex === 0 && isReplica(shared, peer))) {
      progress.awaitSnapshot();
      snapshots.push(peer);
      return;
    }
    const entries =
      due === 'empty'
        ? []
        : log.slice({
            start: progress.nextIndex,
            end: asLogIndex(position.lastIndex + 1),
            bytesMax: config.appendBytesMax,
          });
    send(shared, peer, {
      kind: 'append',
      prev: { index: prevIndex, term: prevTerm },
      entries,
      commitIndex,
      round,
    });
    progress.onSent({
      lastIndex: asLogIndex(prevIndex + entries.length),
      bytes: entries.reduce((sum, entry) => sum + entryBytes(entry), 0),
      commitIndex,
    });
  }
}

/** A new replica starts from a snapshot, which it can get nearby, instead of the whole log from here (S-13). */
function isReplica({ memberships }: Shared, peer: NodeId): boolean {
  return memberships.latest.membership.members.get(peer)?.isReplica === true;
}

/** Returns where to probe after a rejection: just past the highest entry that the follower may also have (L-4). */
export function nextProbeIndex(
  log: RaftLog,
  { hint, rejectedIndex }: MessageOf<'appendRejected'>,
  matchIndex: LogIndex,
): LogIndex {
  const agreed = log.lastAtOrBelowTerm({
    index: asLogIndex(Math.min(hint.index, rejectedIndex, log.last.index)),
    term: hint.term,
    floor: matchIndex,
  });
  return asLogIndex(Math.min(agreed.index + 1, Math.max(1, rejectedIndex)));
}
