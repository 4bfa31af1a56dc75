/** The nodes and the health of a cluster, as the UI shows them. Pure. */
import { regionOf } from '../../../../base/region.ts';
import type { NodeStatus } from '../../../../api/index.ts';
import {
  describeHealth,
  describeSurvival,
  describeWaits,
  diagnose,
  explainMissingLeader,
  geographyOf,
  isBlocked,
  lagOf,
  stateOf,
} from '../../../doctor/index.ts';
import type {
  ClusterView,
  Examination,
  Finding,
  GroupView,
  MemberView,
} from '../../../doctor/index.ts';
import { explain } from '../errors.ts';
import type {
  ClusterFinding,
  ClusterSnapshot,
  ControlsState,
  GeographyView,
  NodeStats,
  NodeView,
} from './types.ts';

export type Overview = Omit<ClusterSnapshot, 'atMs' | 'events' | 'controls'>;

export const connecting: Overview = {
  health: 'connecting',
  problem: null,
  clusterId: null,
  leader: null,
  term: null,
  toleratedFailures: -1,
  nodes: [],
  geography: null,
  findings: null,
};

/** If no node responds, the members are those of `previous`. */
export function overviewOf(
  view: ClusterView,
  previous: Overview,
  endpoints: readonly string[],
): Overview {
  const statuses = view.members.flatMap(({ status }) => status ?? []);
  const [first] = statuses;
  if (first === undefined && view.waiting !== undefined && view.refusal === undefined)
    return whileWaiting(view, previous);
  if (first === undefined) return withoutStatus(view, previous, endpoints);
  const { leader, toleratedFailures } = view;
  // A leader with a lease has a quorum, even if the console cannot reach its followers.
  const hasQuorum =
    leader !== undefined && !isBlocked(view) && (toleratedFailures >= 0 || leader.leaseHeld);
  const noQuorum =
    leader === undefined
      ? explainMissingLeader(view)
      : isBlocked(view)
        ? 'the leader cannot commit'
        : 'the leader is not in contact with a quorum';
  return {
    health: hasQuorum
      ? describeHealth(view) === 'healthy'
        ? 'healthy'
        : 'degraded'
      : 'unavailable',
    problem: hasQuorum ? null : noQuorum,
    clusterId: first.clusterId ?? null,
    leader: leader?.name ?? null,
    term: Math.max(...statuses.map(({ term }) => term)),
    toleratedFailures,
    nodes: view.members.map((member) => nodeOf(member, view)),
    geography: geographyViewOf(view),
    findings: diagnose(view).findings.map(findingOf),
  };
}

export function overviewOfGroup(
  shown: GroupView,
  { groups, diagnosis }: Examination,
  previous: Overview,
): Overview {
  return {
    ...overviewOf(shown.view, previous, shown.endpoints),
    findings: diagnosis.findings.map(findingOf),
    groups: groups.map(({ name, view, endpoints }) => ({
      name,
      health: overviewOf(view, connecting, endpoints).health,
      isShown: name === shown.name,
    })),
  };
}

/** No node has a status, but some run. */
function whileWaiting(view: ClusterView, previous: Overview): Overview {
  const { waiting = [] } = view;
  const silent = withoutStatus(view, previous, []);
  const nodes = silent.nodes.map((node): NodeView => {
    const wait = waiting.find(
      ({ name, grpcAddress }) => name === node.name || grpcAddress === node.address,
    );
    return wait ? { ...node, health: 'waiting', problem: `it waits for ${wait.waitsFor}` } : node;
  });
  const findings = diagnose(view).findings.map(findingOf);
  return { ...silent, health: 'unavailable', problem: describeWaits(waiting), nodes, findings };
}

function withoutStatus(
  { refusal, connectionError, foreign }: ClusterView,
  { clusterId, nodes, geography }: Overview,
  endpoints: readonly string[],
): Overview {
  const problem =
    refusal === undefined
      ? (connectionError?.message ?? foreign?.[0] ?? `no node responds at ${endpoints.join(', ')}`)
      : explain(refusal);
  const unknown = { role: null, health: 'unreachable', lagEntries: null, stats: null } as const;
  return {
    ...connecting,
    health: refusal === undefined ? 'unreachable' : 'refused',
    problem,
    clusterId,
    nodes: nodes.map((node) => ({ ...node, ...unknown, problem: null, holdsReadLease: false })),
    geography: geography && { ...geography, roundTrips: [], survival: [] },
  };
}

function geographyViewOf(view: ClusterView): GeographyView | null {
  const geography = geographyOf(view);
  if (!geography.isConfigured) return null;
  return {
    regions: geography.regions.map(({ name }) => ({
      name,
      leaderPreference: geography.leaderRegions.indexOf(name) + 1 || null,
    })),
    roundTrips: geography.roundTrips,
    survival: view.leader === undefined ? [] : describeSurvival(geography),
  };
}

function nodeOf(member: MemberView, view: ClusterView): NodeView {
  const { name, grpcAddress, voter, status } = member;
  const isLeader = status !== undefined && status.nodeId === view.leader?.nodeId;
  return {
    name,
    address: grpcAddress,
    isVoter: voter,
    region: member.standing === undefined ? null : regionOf(member),
    zone: member.zone ?? null,
    holdsReadLease: member.holdsReadLease,
    role: isLeader ? 'leader' : roleOf(member),
    ...healthOf(member, view),
    lagEntries: isLeader ? 0 : (lagOf(member, view) ?? null),
    stats: status === undefined ? null : statsOf(status),
  };
}

function roleOf({ status, voter, isReplica }: MemberView): NodeView['role'] {
  if (status === undefined) return null;
  if (!voter) return isReplica ? 'replica' : 'learner';
  return status.role === 'candidate' || status.role === 'preCandidate' ? 'candidate' : 'follower';
}

function healthOf(member: MemberView, view: ClusterView): Pick<NodeView, 'health' | 'problem'> {
  const { status, problem = null } = member;
  if (member.waitsFor !== undefined) return { health: 'waiting', problem };
  if (status === undefined) return { health: 'unreachable', problem };
  const state = stateOf(member, view);
  if (state === 'cut off') return { health: 'cut-off', problem };
  if (state === 'catching up') return { health: 'catching-up', problem };
  if (!['ok', 'incoming', 'outgoing', 'no leader'].includes(state)) {
    return { health: 'impaired', problem: state };
  }
  if (status.leaderId === undefined) return { health: 'cut-off', problem: 'it knows no leader' };
  return { health: 'healthy', problem: null };
}

function statsOf(status: NodeStatus): NodeStats {
  const { version, term, commitIndex, appliedIndex, uptimeMs, diskBytes, memoryBytes } = status;
  const fsyncP99Ms = status.fsyncP99Us / 1000;
  return { version, term, commitIndex, appliedIndex, uptimeMs, diskBytes, memoryBytes, fsyncP99Ms };
}

function findingOf({ code, severity, problem, remedy, command }: Finding): ClusterFinding {
  const level = severity === 'note' ? 'info' : severity;
  return { code, severity: level, message: problem, advice: remedy, command };
}

/** What a fault of `kvorum up` causes. */
const faultCodes = new Set([
  'NO_LEADER',
  'LEADER_UNREACHABLE',
  'NODE_DOWN',
  'NODE_CUT_OFF',
  'GROUP_DOWN',
]);

/** Unlike the doctor, the console knows that `kvorum up` runs the cluster, and which faults it has injected. */
export function adviseUnderUp(finding: ClusterFinding, controls: ControlsState): ClusterFinding {
  const { nodes, isolatedRegions = [] } = controls;
  const hasFault =
    isolatedRegions.length > 0 ||
    nodes.some((node) => node.process !== 'running' || node.isPartitioned);
  if (hasFault && faultCodes.has(finding.code)) {
    return { ...finding, advice: 'Press Heal to undo the faults.', command: null };
  }
  return /^(?:systemctl|journalctl) /.test(finding.command ?? '')
    ? { ...finding, command: null }
    : finding;
}
