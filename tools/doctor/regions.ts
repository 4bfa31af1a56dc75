/** Groups a view's members by region and zone: the distances between them, and whose loss the cluster survives. */
import { defaultRegion, regionOf } from '../../base/region.ts';
import type { NodeStatus } from '../../api/index.ts';
import { countTolerated, isVoter } from './cluster-view.ts';
import type { ClusterView, MemberView } from './cluster-view.ts';

/** A region or a zone: members that may fail together. */
export type FailureDomain = {
  readonly name: string;
  readonly members: readonly MemberView[];
  /** The voters elsewhere form a quorum, if all of them are healthy. */
  readonly isExpendable: boolean;
  /** The voters elsewhere that are healthy now form a quorum. */
  readonly survivesLoss: boolean;
};

type RegionView = FailureDomain & { readonly zones: readonly FailureDomain[] };

export type RoundTrip = { readonly from: string; readonly to: string; readonly ms: number };

export type Geography = {
  /** Those with a member: the preferred ones in their order, then the others by name. */
  readonly regions: readonly RegionView[];
  /** Each pair of regions once, if it was measured. The round trip within a region has it at both ends. */
  readonly roundTrips: readonly RoundTrip[];
  readonly leaderRegions: readonly string[];
  readonly readLeaseRegions: readonly string[];
  /** The region of the current leader. */
  readonly leaderRegion: string | undefined;
  /** Undefined if no node reports it. */
  readonly electionTimeoutMs: number | undefined;
  /** False if no member has a region or zone, and there is no placement. */
  readonly isConfigured: boolean;
};

export function geographyOf(view: ClusterView): Geography {
  const members = view.members.filter(({ standing }) => standing !== undefined);
  const statuses = members.flatMap(({ status }) => status ?? []);
  const newest = view.leader ?? statuses.toSorted((a, b) => b.term - a.term)[0];
  const { leaderRegions = [], readLeaseRegions = [] } = newest?.membership?.placement ?? {};
  const present = distinct(members.map(regionOf));
  const names = [...new Set([...leaderRegions.filter((x) => present.includes(x)), ...present])];
  const regions = names.map((name) => {
    const inRegion = members.filter((member) => regionOf(member) === name);
    const zones = distinct(inRegion.flatMap(({ zone }) => zone ?? [])).map((zone) =>
      domainOf(
        zone,
        inRegion.filter((member) => member.zone === zone),
        view,
      ),
    );
    return { ...domainOf(name, inRegion, view), zones };
  });
  const leader = members.find(({ status }) => status !== undefined && status === view.leader);
  return {
    regions,
    roundTrips: names.flatMap((from, at) =>
      names.slice(at).flatMap((to) => measure(statuses, from, to) ?? []),
    ),
    leaderRegions,
    readLeaseRegions,
    leaderRegion: leader && regionOf(leader),
    electionTimeoutMs: newest?.electionTimeoutMs,
    isConfigured:
      leaderRegions.length + readLeaseRegions.length > 0 ||
      members.some((member) => regionOf(member) !== defaultRegion || member.zone !== undefined),
  };
}

/** Formats as `region` or `region/zone`. */
export function locationOf(member: {
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
}): string {
  return member.zone === undefined ? regionOf(member) : `${regionOf(member)}/${member.zone}`;
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

function domainOf(name: string, members: readonly MemberView[], view: ClusterView): FailureDomain {
  const isLeft = (member: MemberView): boolean => !members.includes(member);
  // A voter that the leader hears from counts, even if the caller cannot reach it.
  const isHealthy = ({ status, impairment }: MemberView): boolean =>
    impairment === undefined && (status !== undefined || view.leader !== undefined);
  return {
    name,
    members,
    isExpendable: countTolerated(view.members, isLeft) >= 0,
    survivesLoss: countTolerated(view.members, (each) => isLeft(each) && isHealthy(each)) >= 0,
  };
}

/**
 * The farthest two members set the distance, because a write may wait for them. Of their two measurements the lesser
 * counts, because a busy node only adds to it.
 */
function measure(statuses: readonly NodeStatus[], from: string, to: string): RoundTrip | undefined {
  const byPair = new Map<string, number>();
  for (const { nodeId, members } of statuses) {
    const own = regionOf(members.find(({ id }) => id === nodeId));
    if (own !== from && own !== to) continue;
    const other = own === from ? to : from;
    for (const peer of members) {
      if (peer.id === nodeId || peer.roundTripMs === undefined || regionOf(peer) !== other)
        continue;
      const pair = [nodeId, peer.id].toSorted().join(' ');
      byPair.set(pair, Math.min(peer.roundTripMs, byPair.get(pair) ?? Infinity));
    }
  }
  return byPair.size === 0 ? undefined : { from, to, ms: Math.max(...byPair.values()) };
}

/** Says which regions' and zones' loss the cluster survives now, in a phrase for each of the two. */
export function describeSurvival({ regions }: Geography): readonly string[] {
  const zones = regions.flatMap((region) =>
    region.zones.map((zone) => ({ ...zone, name: `${region.name}/${zone.name}` })),
  );
  // A voter without a zone is in one too, so nothing can be promised of every zone.
  const isKnown =
    zones.some(({ survivesLoss }) => !survivesLoss) ||
    regions.every(({ members }) => members.filter(isVoter).every(({ zone }) => zone !== undefined));
  return [describeLosses('region', regions), describeLosses('zone', isKnown ? zones : [])].flat();
}

function describeLosses(kind: string, domains: readonly FailureDomain[]): readonly string[] {
  if (domains.length === 0) return [];
  const namesWhere = (survives: boolean): string =>
    domains
      .filter(({ survivesLoss }) => survivesLoss === survives)
      .map(({ name }) => name)
      .join(' or ');
  const [survived, fatal] = [namesWhere(true), namesWhere(false)];
  if (fatal === '') return [`survives the loss of any one ${kind}`];
  if (survived === '') return [`does not survive the loss of ${kind} ${fatal}`];
  return [`survives the loss of ${kind} ${survived}, but not of ${fatal}`];
}
