/**
 * What a node does about regions, once a second: it announces its location, measures its round trips and, as the
 * leader, compares them with the election timeout. While neither the node nor any member has a region or zone, nothing
 * runs.
 */
import type { NodeId } from '../base/brand.ts';
import type { Clock } from '../base/clock.ts';
import { electionTimeoutMsMin } from '../base/election-timeout.ts';
import type { Logger } from '../base/logger.ts';
import { regionOf } from '../base/region.ts';
import { repeat, type Loop } from '../base/loop.ts';
import type { Location, Membership } from '../raft/index.ts';
import type { RoundTrips } from '../rpc/index.ts';
import type { LocationKeeper } from '../service/index.ts';

const intervalMs = 1000;
/** Checks in a row that must find the election timeout too short. The first samples may come from a busy start. */
const checksBeforeWarning = 10;
const warningIntervalMs = 10 * 60_000;

type RegionsOptions = {
  readonly nodeId: NodeId;
  readonly location: Location;
  readonly electionTimeoutMs: number;
};

type RegionsDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The latest membership. */
  readonly membership: () => Membership;
  readonly isLeader: () => boolean;
  readonly roundTrips: Pick<RoundTrips, 'measure' | 'of'>;
  readonly locations: Pick<LocationKeeper, 'onAnnounced'>;
  readonly onFatal: (error: unknown) => void;
};

export class Regions {
  readonly #options: RegionsOptions;
  readonly #deps: RegionsDeps;
  readonly #loop: Loop;
  #isIdle = true;
  #failedChecks = 0;
  #nextWarningAt = -Infinity;

  constructor(options: RegionsOptions, deps: RegionsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#loop = repeat(deps, () => this.#run(), Infinity);
  }

  /** Call at the start, and when the membership changes. */
  wake(): void {
    if (this.#isIdle && this.#isInUse) this.#loop.wake();
  }

  /** Idempotent. */
  close(): void {
    void this.#loop.stop();
    this.#deps.roundTrips.measure([]);
  }

  get #isInUse(): boolean {
    const all = [this.#options.location, ...this.#deps.membership().members.values()];
    return all.some(({ region, zone }) => region !== undefined || zone !== undefined);
  }

  #run(): number {
    const { nodeId, location } = this.#options;
    const { membership, isLeader, roundTrips, locations } = this.#deps;
    this.#isIdle = !this.#isInUse;
    if (this.#isIdle) {
      roundTrips.measure([]);
      return Infinity;
    }
    roundTrips.measure(peersToMeasure(membership(), nodeId, isLeader()));
    locations.onAnnounced(nodeId, location);
    this.#checkElectionTimeout();
    return intervalMs;
  }

  #checkElectionTimeout(): void {
    const { electionTimeoutMs } = this.#options;
    const { clock, logger, membership, isLeader, roundTrips } = this.#deps;
    const { voters, members, placement } = membership();
    const leaseRegions = placement?.readLeaseRegions ?? [];
    const awaited = [...members].filter(
      ([id, member]) => voters.includes(id) || leaseRegions.includes(regionOf(member)),
    );
    const roundTripMs = Math.round(Math.max(0, ...awaited.map(([id]) => roundTrips.of(id) ?? 0)));
    const neededMs = electionTimeoutMsMin({ roundTripMs, hasReadLeases: leaseRegions.length > 0 });
    this.#failedChecks = isLeader() && neededMs > electionTimeoutMs ? this.#failedChecks + 1 : 0;
    if (this.#failedChecks < checksBeforeWarning || clock.monotonic() < this.#nextWarningAt) return;
    this.#nextWarningAt = clock.monotonic() + warningIntervalMs;
    logger.warn(
      { roundTripMs, electionTimeoutMs, neededMs },
      `the election timeout is too short for the distances between the members; give every node --election-timeout ${neededMs}ms or more`,
    );
  }
}

/**
 * The leader measures every member. The others measure the voters, one of which leads, and one learner of each region
 * without a voter. So every pair of regions is measured, and a further replica adds only a few streams.
 */
function peersToMeasure(membership: Membership, self: NodeId, isLeader: boolean): NodeId[] {
  const { voters, votersOld = [], members } = membership;
  if (!members.has(self)) return [];
  const chosen = new Set([...voters, ...votersOld]);
  const covered = new Set([...chosen].map((id) => regionOf(members.get(id))));
  for (const [id, member] of members) {
    if (isLeader || !covered.has(regionOf(member))) chosen.add(id);
    covered.add(regionOf(member));
  }
  chosen.delete(self);
  return [...chosen];
}
