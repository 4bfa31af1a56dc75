/**
 * Read leases: the right of a follower or learner to serve linearizable reads without contacting anyone. They rest on
 * one invariant: while a member serves under a lease, its log has every entry that is committed anywhere.
 *
 *   holder   --- heartbeat response: stamp s, wants a lease, sent at a ---->   leader, received at b >= a
 *   holder   <-- heartbeat: grant of s, duration D, floor F ----------------   leader, holding its own lease
 *
 * With clock drift at most r (T-5):
 *
 * 1. The holder serves for D (1 - r) from a on its clock, so at most until a + D in real time. The leader counts the
 *    lease for D (1 + r) from b on its clock, so at least until b + D. The holder gives up first (G-2).
 * 2. The leader's count ends within its own lease, so no other leader commits meanwhile (G-3). A quorum promised that,
 *    and the leader is part of it: it keeps its promise when it steps down, and after a restart (E-12). It sends
 *    TimeoutNow, which overrides promises, only when no lease is left.
 * 3. What was committed before the grant is at or below F, and the holder serves only with F in its log (G-5).
 * 4. What is committed later, while the leader counts the lease, waits for the holder's acknowledgement (G-4).
 *
 * A response that wants no lease is a release: its sender has dropped its lease and forgotten its requests, so a
 * delayed grant names a stamp that it no longer knows. The leader believes a release only if it echoes the round of the
 * last grant, because an earlier one may have been followed by the request that was granted.
 */
import type { LogIndex, NodeId } from '../../../base/brand.ts';
import { regionOf } from '../../../base/region.ts';
import type { Membership } from '../types.ts';

export type ReadLeaseGrant = {
  /** The stamp of the heartbeat response that asked for it. */
  readonly stamp: number;
  /** In real time, from when that response was sent. */
  readonly durationMs: number;
  /** The leader's commit index when it granted, which is always an entry of its own term. */
  readonly floor: LogIndex;
};

/** What a heartbeat says about the receiver's read lease. `revoked` asks for a release. */
export type ReadLeaseOrder = ReadLeaseGrant | 'revoked';

/** True for a member in a region that has read leases turned on. */
export function mayHoldReadLease({ placement, members }: Membership, node: NodeId): boolean {
  if (placement === undefined) return false;
  const member = members.get(node);
  return member !== undefined && placement.readLeaseRegions.includes(regionOf(member));
}

/** True if `leader` may have granted a read lease under this membership. */
export function mayHaveHolders(membership: Membership, leader: NodeId): boolean {
  const ids = [...membership.members.keys()];
  return ids.some((id) => id !== leader && mayHoldReadLease(membership, id));
}
