/**
 * Checks every node that would serve under a read lease at this instant, on its own clock, even if it is paused:
 *
 * I-25 its log has every entry that is committed anywhere
 * G-2  the leader of its term, while it leads, counts the lease
 * G-3  no node leads a later term
 */
import type { CoreCluster } from './core-cluster.ts';

/** `committed`: the highest commit index that any node has had, and the latest term in which one advanced. */
export function checkHolders(
  cluster: CoreCluster,
  committed: { readonly index: number; readonly term: number },
): void {
  for (const holder of cluster.nodes) {
    const ticket = holder.core?.holderTicket(cluster.localTime(holder));
    if (ticket === undefined) continue;
    const serves = `node ${holder.number} serves at ${ticket.readIndex} in term ${ticket.term}`;
    if (ticket.readIndex < committed.index || ticket.term < committed.term) {
      throw new Error(`I-25: ${serves}, but term ${committed.term} committed ${committed.index}`);
    }
    for (const leader of cluster.nodes) {
      const { core, number } = leader;
      if (core?.role !== 'leader' || core.term < ticket.term) continue;
      if (core.term > ticket.term)
        throw new Error(`G-3: ${serves}, but node ${number} leads a later one`);
      const { peers } = core.status(cluster.localTime(leader));
      if (peers.some(({ peer, holdsReadLease }) => peer === holder.id && holdsReadLease)) continue;
      throw new Error(`G-2: ${serves}, but node ${number} does not count its lease`);
    }
  }
}
