/** The part of a membership that concerns regions: the members' locations, read replicas, and the placement. */
import { isRegionName, regionsMax, type Placement } from '../../../base/region.ts';
import type { Location, Member, Membership } from '../types.ts';

/** Returns only the location, without undefined fields. */
export function locationOf(node: {
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
}): Location {
  const { region, zone } = node;
  return { ...(region !== undefined && { region }), ...(zone !== undefined && { zone }) };
}

export function isSameLocation(left: Location | undefined, right: Location): boolean {
  return left?.region === right.region && left?.zone === right.zone;
}

export function withLocation(member: Member, location: Location): Member {
  const { region: _region, zone: _zone, ...others } = member;
  return { ...others, ...locationOf(location) };
}

/** Returns the placement with the lists of `change`, or undefined if both lists are then empty. */
export function changePlacement(
  current: Placement | undefined,
  change: Partial<Placement>,
): Placement | undefined {
  const leaderRegions = [...new Set(change.leaderRegions ?? current?.leaderRegions)];
  const readLeaseRegions = [...new Set(change.readLeaseRegions ?? current?.readLeaseRegions)];
  if (leaderRegions.length + readLeaseRegions.length === 0) return undefined;
  return { leaderRegions, readLeaseRegions: readLeaseRegions.toSorted() };
}

export function isSamePlacement(
  left: Placement | undefined,
  right: Placement | undefined,
): boolean {
  return (
    left?.leaderRegions.join() === right?.leaderRegions.join() &&
    left?.readLeaseRegions.join() === right?.readLeaseRegions.join()
  );
}

/** Returns one sentence per problem. */
export function findPlacementProblems(membership: Membership): readonly string[] {
  const { members, learners, placement } = membership;
  const lists = placement ? [placement.leaderRegions, placement.readLeaseRegions] : [];
  const locations = [...members.values()].flatMap(({ region, zone }) => [region, zone]);
  const problems: string[] = [];
  if (![...locations, ...lists.flat()].every((name) => name === undefined || isRegionName(name))) {
    problems.push('a region or zone has an invalid name');
  }
  if (lists.some((list) => list.length > regionsMax)) {
    problems.push(`a list can have at most ${regionsMax} regions`);
  }
  if (!isSamePlacement(placement, changePlacement(placement, {}))) {
    problems.push('the placement must name a region, none twice, and sort readLeaseRegions');
  }
  for (const [id, { isReplica, staysLearner, replaces }] of members) {
    const isPermanent = learners.includes(id) && staysLearner === true && replaces === undefined;
    if (isReplica === true && !isPermanent) problems.push('a replica must be a permanent learner');
  }
  return problems;
}
