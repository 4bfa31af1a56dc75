/** Does the cluster survive the loss of a region or zone, and is its placement in effect? */
import { typedWord } from '../../../base/typed-word.ts';
import { isVoter } from '../cluster-view.ts';
import type { ClusterView, MemberView } from '../cluster-view.ts';
import { findUnworkableTimeout } from '../distances.ts';
import type { Finding } from '../finding.ts';
import { namesOf } from '../format.ts';
import { stateOf } from '../health.ts';
import { geographyOf } from '../regions.ts';
import type { FailureDomain, Geography } from '../regions.ts';

type RegionCheck = (geography: Geography, view: ClusterView) => readonly Finding[];

export function checkRegions(view: ClusterView): readonly Finding[] {
  const geography = geographyOf(view);
  if (!geography.isConfigured) return [];
  return [checkTimeout, checkSpread, checkEmptyRegions, checkLeaderRegion, checkLeases].flatMap(
    (check: RegionCheck) => check(geography, view),
  );
}

const checkTimeout: RegionCheck = (geography) => {
  const found = findUnworkableTimeout(geography);
  if (found === undefined) return [];
  return [
    {
      code: 'ELECTION_TIMEOUT_TOO_SHORT',
      severity: 'warning',
      nodes: [],
      problem: found.problem,
      remedy: `Leases lapse, and elections may fail. Restart the nodes one at a time with a timeout of at least ${found.workableMs} ms.`,
      command: `kvorum start --config NODE.yaml --election-timeout ${found.workableMs}ms`,
      runbook: 'the-election-timeout-is-too-short',
    },
  ];
};

const votersIn = (domain: FailureDomain): number => domain.members.filter(isVoter).length;

/** Judges the layout alone: a voter that is down has a finding of its own, and so have too few voters. */
const checkSpread: RegionCheck = ({ regions }, { members }) => {
  const voterCount = members.filter(isVoter).length;
  if (voterCount < 3) return [];
  const describe = (kind: string, name: string, domain: FailureDomain): Omit<Finding, 'code'> => {
    const voters = domain.members.filter(isVoter);
    return {
      severity: 'warning',
      nodes: voters.map((voter) => voter.name),
      problem: `the loss of ${kind} ${name} loses the quorum: it has ${voters.length} of the ${voterCount} voters`,
      remedy: `Spread the voters over three or more ${kind}s, with fewer than half of them in each.`,
      command: 'kvorum cluster regions',
      runbook: 'a-region-or-zone-holds-the-quorum',
    };
  };
  return regions.flatMap((region): readonly Finding[] => {
    if (region.isExpendable) return [];
    const isHome = votersIn(region) === voterCount;
    const ofZones = region.zones
      .filter((zone) => !zone.isExpendable && (isHome || votersIn(zone) < votersIn(region)))
      .map((zone) => ({
        code: 'ZONE_HOLDS_QUORUM',
        ...describe('zone', `${region.name}/${zone.name}`, zone),
      }));
    if (regions.length === 1) return ofZones;
    const ofRegion = { code: 'REGION_HOLDS_QUORUM', ...describe('region', region.name, region) };
    // Keeping all voters in one region is a choice, which makes writes fast.
    return [isHome ? { ...ofRegion, severity: 'note' } : ofRegion, ...ofZones];
  });
};

const checkEmptyRegions: RegionCheck = ({ regions, leaderRegions, readLeaseRegions }) => {
  const membersOf = (region: string): readonly MemberView[] =>
    regions.find(({ name }) => name === region)?.members ?? [];
  const common = {
    code: 'EMPTY_REGION',
    severity: 'warning',
    nodes: [],
    runbook: 'a-region-is-empty',
  } as const;
  const able = leaderRegions.filter((region) => membersOf(region).some(isVoter));
  return [
    ...leaderRegions
      .filter((region) => !able.includes(region))
      .map((region) => ({
        ...common,
        problem: `${region} is a preferred leader region, but has no voter`,
        remedy: 'Add a voter there, or correct the list.',
        command: `kvorum cluster prefer-leader ${typedWord(able.join(',') || 'none')}`,
      })),
    ...readLeaseRegions
      .filter((region) => membersOf(region).length === 0)
      .map((region) => ({
        ...common,
        problem: `read leases are on in ${region}, which has no member`,
        remedy: 'Start a replica there, or turn them off.',
        command: `kvorum cluster read-leases off ${typedWord(region)}`,
      })),
  ];
};

const checkLeaderRegion: RegionCheck = ({ regions, leaderRegions, leaderRegion }, view) => {
  if (view.leader === undefined) return [];
  const own = regions.findIndex(({ name }) => name === leaderRegion);
  // The regions are in the order of preference.
  const better = regions
    .slice(0, own)
    .filter(({ name, members }) => leaderRegions.includes(name) && members.some(isVoter));
  const canLead = (member: MemberView): boolean =>
    isVoter(member) && member.status !== undefined && stateOf(member, view) === 'ok';
  const ready = better.find(({ members }) => members.some(canLead));
  const wanted = ready ?? better[0];
  if (wanted === undefined) return [];
  const successor = ready?.members.find(canLead);
  return [
    {
      code: 'LEADER_NOT_PREFERRED',
      severity: successor ? 'warning' : 'note',
      nodes: [view.leader.name],
      problem: `the leader ${view.leader.name} is in ${leaderRegion}, although ${wanted.name} is preferred`,
      remedy: successor
        ? 'Leadership returns by itself, after a back-off if it has moved recently. To move it now:'
        : `No voter in ${wanted.name} is ok. Leadership returns by itself when one is.`,
      command: successor
        ? `kvorum cluster transfer-leader ${typedWord(successor.name)}`
        : 'kvorum status',
      runbook: 'the-leader-is-outside-its-region',
    },
  ];
};

/** A member that is down or catching up has a finding of its own, and the leader has its own lease. */
const checkLeases: RegionCheck = ({ regions, readLeaseRegions }, view) => {
  if (view.leader === undefined) return [];
  return regions.flatMap(({ name, members }): readonly Finding[] => {
    const lacking = members.filter(
      (member) =>
        member.status !== undefined &&
        member.status !== view.leader &&
        !member.holdsReadLease &&
        stateOf(member, view) === 'ok',
    );
    if (!readLeaseRegions.includes(name) || lacking.length === 0) return [];
    return [
      {
        code: 'NO_READ_LEASE',
        severity: 'warning',
        nodes: lacking.map((member) => member.name),
        problem: `read leases are on in ${name}, but ${namesOf(lacking)} ${lacking.length === 1 ? 'holds' : 'hold'} none, so strong reads there ask the leader`,
        remedy:
          'That passes within seconds of an election or a restart. If it lasts, the node or its link to the leader is too slow.',
        command: 'kvorum cluster regions',
        runbook: 'a-node-has-no-read-lease',
      },
    ];
  });
};
