/** Reads committed entries from the other voters, for a leader that got them only as a snapshot. */
import type { Entry } from '../raft/index.ts';
import { fetchLogPart } from '../rpc/index.ts';
import { otherVoters } from '../storage/index.ts';
import type { CoreParts, NodePorts } from './ports.ts';

/** Returns some entries from `index` on; none if no voter has them, and undefined if a voter may have them later. */
export async function readPeerLog(
  index: number,
  { clock, dialer: { callPeer } }: NodePorts,
  { self: { clusterId, nodeId }, membership }: CoreParts,
): Promise<readonly Entry[] | undefined> {
  let isFinal = true;
  for (const address of otherVoters(membership(), nodeId)) {
    const part = await fetchLogPart({ address, clusterId, nodeId, index }, { clock, callPeer });
    if (part === 'declined') continue;
    const committed = part?.entries.filter((entry) => entry.index <= part.committed.index) ?? [];
    if (committed.length > 0) return committed;
    isFinal &&= part?.entries.length === 0;
  }
  return isFinal ? [] : undefined;
}
