/** How the election timeout relates to leases and to the distances between members. */

export const electionTimeoutMsMax = 60_000;

/** Returns the leader's lease, which must end before the followers' promise (E-10). No read lease is longer. */
export function leaseMsOf(electionTimeoutMs: number): number {
  return Math.floor(electionTimeoutMs * 0.9);
}

/**
 * Returns the smallest workable election timeout, in steps of 100 ms. `roundTripMs` is the longest round trip from a
 * voter to another voter, or to a member that may hold a read lease.
 *
 * A leadership transfer must fit into one timeout: a round trip to catch the target up, one for its campaign, and one
 * to spare. A read lease loses two round trips and two heartbeats before it is renewed, so it takes four to hold one
 * without gaps when a heartbeat is late.
 */
export function electionTimeoutMsMin(cluster: {
  readonly roundTripMs: number;
  readonly hasReadLeases: boolean;
}): number {
  const roundTrips = cluster.hasReadLeases ? 4 : 3;
  return Math.max(1, Math.ceil((roundTrips * cluster.roundTripMs) / 100)) * 100;
}
