/** What the leader checks before it proposes a placement. */
import { InvalidRequestError, UpgradeRequiredError, regionOf } from '../../api/index.ts';
import type { PlacementChange } from '../../api/index.ts';
import type { Membership } from '../../raft/index.ts';

/** Older nodes reject a membership with locations, replicas or a placement (N-6). */
export const regionsClusterVersion = 2;

export function requireRegionsVersion(current: number): void {
  if (current >= regionsClusterVersion) return;
  throw new UpgradeRequiredError(regionsClusterVersion, current, 'placement by region');
}

/**
 * Throws if the change adds a region where it would have no effect, which is probably a typing error. A region that is
 * already listed may stay, even if its members are gone.
 */
export function requireKnownRegions(change: PlacementChange, membership: Membership): void {
  const { members, placement } = membership;
  const known = new Set([...members.values()].map(regionOf));
  const canLead = new Set([...members.values()].filter((one) => !one.staysLearner).map(regionOf));
  const leaders = added(change.leaderRegions, placement?.leaderRegions);
  const holders = added(change.readLeaseRegions, placement?.readLeaseRegions);
  const unknown = [...leaders, ...holders].find((region) => !known.has(region));
  if (unknown !== undefined) {
    throw new InvalidRequestError(
      `No member is in the region ${unknown}; the regions are ${listOf(known)}. --force accepts it anyway.`,
    );
  }
  const voterless = leaders.find((region) => !canLead.has(region));
  if (voterless !== undefined) {
    throw new InvalidRequestError(
      `The region ${voterless} has no voter that could lead; the voters are in ${listOf(canLead)}. --force accepts it anyway.`,
    );
  }
}

function added(next: readonly string[] = [], current: readonly string[] = []): readonly string[] {
  return next.filter((region) => !current.includes(region));
}

function listOf(regions: ReadonlySet<string>): string {
  return [...regions].toSorted().join(', ');
}
