/** Sets the placement of a cluster with regions, and waits until it is in effect. */
import { regionOf, type Placement } from '../../base/region.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { AdminClient } from '../../client/core/index.ts';
import type { ClusterView } from '../../tools/doctor/index.ts';

const settleTimeoutMs = 20_000;
const pollMs = 100;
/** Retrying cannot cure these. */
const finalCodes: ReadonlySet<string> = new Set(['UNAUTHENTICATED', 'PERMISSION_DENIED']);

type PlacementDeps = {
  readonly admin: Pick<AdminClient, 'setPlacement'>;
  readonly view: () => Promise<ClusterView>;
  readonly clock: Clock;
  readonly isStopping: () => boolean;
};

/**
 * Sets `wanted`, if given. Then waits until the leader is where it is preferred and the read leases are held, but not
 * forever, since the cluster works without. Returns the error if the placement could not be set.
 */
export async function settlePlacement(
  wanted: Partial<Placement> | undefined,
  { admin, view, clock, isStopping }: PlacementDeps,
): Promise<KvorumError | undefined> {
  const deadline = clock.monotonic() + settleTimeoutMs;
  let pending = wanted;
  let failure: KvorumError | undefined;
  while (!isStopping() && clock.monotonic() < deadline) {
    try {
      // Forced, because the leader may not have recorded the regions of all nodes yet.
      if (pending !== undefined) await admin.setPlacement({ ...pending, force: true });
      [pending, failure] = [undefined, undefined];
      if (isSettled(await view())) break;
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      failure = error;
      if (finalCodes.has(error.code)) break;
    }
    await pause(clock, pollMs);
  }
  return failure;
}

/** Only the voters that respond count. */
export function isSettled({ leader, members }: ClusterView): boolean {
  if (leader === undefined) return false;
  const { leaderRegions = [], readLeaseRegions = [] } = leader.membership?.placement ?? {};
  const nodes = members.flatMap(({ voter, status }) => (voter ? (status ?? []) : []));
  const best = leaderRegions.find((region) => nodes.some((node) => regionOf(node) === region));
  if (best !== undefined && best !== regionOf(leader)) return false;
  return nodes.every(
    (node) =>
      node.nodeId === leader.nodeId ||
      (node.holdsReadLease ?? false) === readLeaseRegions.includes(regionOf(node)),
  );
}
