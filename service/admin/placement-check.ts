/** What the leader checks before it proposes a placement. */
import type { MonotonicMs } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import type { KvorumError } from '../../base/errors.ts';
import { regionOf } from '../../base/region.ts';
import { InvalidRequestError, upgradeWaitMs } from '../../api/index.ts';
import type { PlacementChange } from '../../api/index.ts';
import type { Membership } from '../../raft/index.ts';

const retryMs = 100;

type Deps = {
  readonly clock: Clock;
  /** Throws if this node does not lead. */
  readonly membership: () => Membership;
};

/**
 * Resolves if the change is allowed, and rejects with the reason if not. It waits a moment before it gives up, because
 * a cluster that has just started is about to record its regions.
 */
export async function awaitPlacementAllowed(
  change: PlacementChange,
  deadline: MonotonicMs,
  { clock, membership }: Deps,
): Promise<void> {
  const giveUpAt = Math.min(deadline, clock.monotonic() + upgradeWaitMs);
  for (;;) {
    const error = findUselessRegion(change, membership());
    if (error === undefined) return;
    if (clock.monotonic() + retryMs >= giveUpAt) throw error;
    await pause(clock, retryMs);
  }
}

/**
 * Finds an added region that would have no effect, which is probably a typing error. A region that is already listed
 * may stay, even if its members are gone.
 */
function findUselessRegion(
  change: PlacementChange,
  { members, placement }: Membership,
): KvorumError | undefined {
  const known = new Set([...members.values()].map(regionOf));
  const canLead = new Set([...members.values()].filter((one) => !one.staysLearner).map(regionOf));
  const leaders = added(change.leaderRegions, placement?.leaderRegions);
  const holders = added(change.readLeaseRegions, placement?.readLeaseRegions);
  const unknown = [...leaders, ...holders].find((region) => !known.has(region));
  if (unknown !== undefined) {
    return new InvalidRequestError(
      `No member is in the region ${unknown}; the regions are ${listOf(known)}. --force accepts it anyway.`,
    );
  }
  const voterless = leaders.find((region) => !canLead.has(region));
  if (voterless === undefined) return undefined;
  return new InvalidRequestError(
    `The region ${voterless} has no voter that could lead; the voters are in ${listOf(canLead)}. --force accepts it anyway.`,
  );
}

function added(next: readonly string[] = [], current: readonly string[] = []): readonly string[] {
  return next.filter((region) => !current.includes(region));
}

function listOf(regions: ReadonlySet<string>): string {
  return [...regions].toSorted().join(', ');
}
