/** Does the cluster serve, and how many more failures does it survive? */
import type { MemberStatus } from '../../../api/index.ts';
import { countOf } from '../../../base/format.ts';
import { typedWord } from '../../../base/typed-word.ts';
import {
  countTolerated,
  explainMissingLeader,
  findUnreachedLeader,
  isCutOff,
  isSameNode,
  isVoter,
  waitingNodesOf,
} from '../cluster-view.ts';
import type { ClusterView, MemberView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { namesOf } from '../format.ts';
import { describePendingChanges, isBlocked } from '../health.ts';
import { describeWait } from '../waiting.ts';

const electionsMax = 3;
const electionWindowMs = 15 * 60_000;

export function checkLeader(view: ClusterView): readonly Finding[] {
  if (view.leader !== undefined) return [];
  const unreached = findUnreachedLeader(view);
  if (unreached !== undefined) {
    const { follower, leader } = unreached;
    return [
      {
        code: 'LEADER_UNREACHABLE',
        severity: 'warning',
        nodes: [leader.name],
        problem: `${follower} follows ${leader.name}, which does not respond at ${leader.grpcAddress}`,
        remedy:
          'If it has just failed, another node is about to lead. Otherwise give an address that reaches it.',
        command: 'kvorum doctor --endpoint LEADER_ADDRESS',
        runbook: 'a-node-is-down',
      },
    ];
  }
  const voters = view.members.filter(isVoter);
  const silent = voters.filter(({ status }) => status === undefined);
  const finding = { code: 'NO_LEADER', severity: 'critical', runbook: 'no-leader' } as const;
  if (countTolerated(view.members, ({ status }) => status !== undefined) >= 0) {
    return [
      {
        ...finding,
        nodes: [],
        problem: `the cluster has no leader, although ${voters.length - silent.length} of ${countOf(voters.length, 'voter')} respond`,
        remedy:
          "An election takes a second or two. If this lasts, the nodes do not reach each other's peer ports, or reject each other: their logs say why.",
        command: "journalctl -u kvorum --since -10min | grep -E 'peer|role changed'",
      },
    ];
  }
  return [
    {
      ...finding,
      nodes: silent.map(({ name }) => name),
      problem:
        silent.length === 0
          ? explainMissingLeader(view)
          : `the cluster has no quorum without ${namesOf(silent)}: writes and strong reads fail`,
      ...adviseOnQuorum(silent),
    },
  ];
}

function adviseOnQuorum(silent: readonly MemberView[]): Pick<Finding, 'remedy' | 'command'> {
  const running = silent.filter(({ waitsFor, isDisplaced }) => waitsFor ?? isDisplaced);
  const stopped = silent.filter((each) => !running.includes(each));
  const recover =
    'Only if their data is gone for good, run kvorum cluster recover on the survivors, or restore a backup if that is newer.';
  const command = 'systemctl start kvorum';
  if (running.length === 0)
    return { remedy: `Start the voters that are down. ${recover}`, command };
  const remedy = `See the findings on ${namesOf(running)}. ${recover}`;
  return stopped.length === 0
    ? { remedy, command: null }
    : { remedy: `Start ${namesOf(stopped)}. ${remedy}`, command };
}

export function checkWaiting(view: ClusterView): readonly Finding[] {
  return waitingNodesOf(view).map((node) => {
    const member = view.members.find(({ name }) => name === node.name);
    // The cluster does not depend on a replica, or on a node that has yet to join.
    const isNeeded = view.leader === undefined || member?.isReplica === false;
    return {
      code: 'NODE_WAITING',
      severity: isNeeded ? 'warning' : 'note',
      nodes: [node.name],
      problem: describeWait(node),
      remedy: 'If this lasts, provide what it waits for. Its log has the details.',
      command: 'journalctl -u kvorum --since -10min',
      runbook: 'a-node-waits',
    };
  });
}

export function checkMargin(view: ClusterView): readonly Finding[] {
  const { leader, members } = view;
  if (leader === undefined) return [];
  const voters = members.filter(isVoter);
  const common = { nodes: [], runbook: 'no-failure-is-tolerated' };
  const lasting = leader.members.filter(({ isReplica }) => isReplica !== true);
  const peers = lasting.map(({ peerAddress }) => peerAddress).join(',');
  const command = `kvorum start --config NEW_NODE.yaml --join ${typedWord(peers)}`;
  const impaired = voters.filter((member) => !isHealthy(member));
  if (isBlocked(view)) {
    return [
      {
        ...common,
        code: 'NO_QUORUM',
        severity: 'critical',
        nodes: impaired.map(({ name }) => name),
        problem: `${leader.name} leads, but cannot commit: writes fail`,
        remedy: 'Repair the voters that are not ok, and stop no other.',
        command: 'kvorum status',
      },
    ];
  }
  if (voters.length < 3) {
    const problem = `with ${countOf(voters.length, 'voter')}, the cluster stops when a single node fails`;
    const few = { ...common, code: 'TOO_FEW_VOTERS', problem };
    if (voters.length === 1 && leader.expectsPeers !== true) {
      const remedy = 'If it must keep serving while this host is down, add two hosts.';
      return [{ ...few, severity: 'note', remedy, command: null }];
    }
    const remedy =
      voters.length === 1
        ? `The settings of ${leader.name} name other nodes. To stay with one, remove its join and initial-cluster, and restart it. Otherwise add nodes until three vote.`
        : 'Add nodes until three vote.';
    return [{ ...few, severity: 'warning', remedy, command }];
  }
  if (countTolerated(members, isHealthy) <= 0) {
    return [
      {
        ...common,
        code: 'NO_FAILURE_TOLERATED',
        severity: 'critical',
        nodes: impaired.map(({ name }) => name),
        problem: `without ${namesOf(impaired)}, one more failure stops the cluster`,
        remedy: 'Stop no node until every voter is ok again.',
        command: 'kvorum status',
      },
    ];
  }
  if (voters.length % 2 === 1 || leader.membership?.isJoint === true) return [];
  const problem = `${voters.length} voters tolerate no more failures than ${voters.length - 1}`;
  const remedy = 'Add a voter, or demote one.';
  return [{ ...common, code: 'EVEN_VOTERS', severity: 'note', problem, remedy, command }];
}

export function checkReachability(view: ClusterView): readonly Finding[] {
  const unreached = view.leader === undefined ? findUnreachedLeader(view) : undefined;
  return view.members.flatMap((member): readonly Finding[] => {
    const { name, status, impairment, problem = 'no response' } = member;
    const common = { severity: 'warning', nodes: [name], runbook: 'a-node-is-down' } as const;
    if (status === undefined) {
      if (member.waitsFor !== undefined) return [];
      if (needsOwnDirectory(member, view)) return [{ ...common, ...displaced(member, view) }];
      if (name === unreached?.leader.name) return [];
      const seen = view.leader?.members.find((each) => each.name === name);
      const cause = isHeard(seen) ? unreachable(member) : down(member, view);
      const finding = { ...common, ...cause, problem: `${cause.problem}: ${problem}` };
      return [member.isReplica ? { ...finding, severity: 'note' } : finding];
    }
    if (member.standing === undefined) {
      // One finding covers both, or the operator would be told to start and to stop the same node.
      if (view.members.some((each) => needsOwnDirectory(each, view) && isSameNode(each, member)))
        return [];
      return [
        {
          ...common,
          code: 'NOT_A_MEMBER',
          problem: `${name} responds at ${member.grpcAddress}, but is not a member`,
          remedy: 'If it was removed, take it out of the endpoints and stop it.',
          command: 'systemctl disable --now kvorum',
          runbook: 'membership',
        },
      ];
    }
    if (impairment !== 'cut off') return [];
    const [silence, advice] = member.silence ?? [problem, ''];
    return [
      {
        ...common,
        code: 'NODE_CUT_OFF',
        problem: `${name} runs, but ${silence}`,
        remedy: `${advice.charAt(0).toUpperCase()}${advice.slice(1)}. Its log says if a peer rejects it.`,
        command: 'journalctl -u kvorum --since -10min | grep peer',
      },
    ];
  });
}

type Cause = Pick<Finding, 'code' | 'problem' | 'remedy' | 'command'> & Partial<Finding>;

function unreachable({ name }: MemberView): Cause {
  return {
    code: 'NODE_UNREACHABLE',
    problem: `the leader hears from ${name}, but it does not respond here`,
    remedy: 'Check the firewall and its advertised address, or give an address that reaches it.',
    command: 'kvorum doctor --endpoint NODE_ADDRESS',
  };
}

/** If the leader hears from a displaced member, only the caller's address for that member is wrong. */
function needsOwnDirectory(
  { name, isDisplaced, isReplica }: MemberView,
  { leader }: ClusterView,
): boolean {
  const seen = leader?.members.find((each) => each.name === name);
  return isDisplaced === true && !isReplica && !isHeard(seen);
}

function displaced({ name, grpcAddress }: MemberView, { leader }: ClusterView): Cause {
  const replace = ` If that is lost, use an empty directory with --join and --replace ${typedWord(name)}.`;
  return {
    code: 'NOT_A_MEMBER',
    problem: `the member ${name} is silent, and the node that responds in its place has another data directory`,
    remedy: `Run ${name} at ${grpcAddress} on the directory that the member last used.${leader === undefined ? '' : replace}`,
    command: null,
    runbook: 'membership',
  };
}

function down({ name, standing, isReplica }: MemberView, { leader }: ClusterView): Cause {
  if (isReplica) {
    return {
      code: 'REPLICA_DOWN',
      problem: `the replica ${name} is down`,
      remedy:
        'The leader removes it after a while. If you need its capacity for reads, start another.',
      command: null,
      runbook: 'a-replica-is-down',
    };
  }
  const replace =
    standing === 'learner'
      ? `remove it with kvorum cluster remove ${typedWord(name)}`
      : `start a new node with --join and --replace ${typedWord(name)}`;
  return {
    code: 'NODE_DOWN',
    problem: `${name} is down`,
    // The membership cannot change without a leader.
    remedy: `Start it on its host.${leader === undefined ? '' : ` If its data is lost, ${replace}.`}`,
    command: 'systemctl start kvorum',
  };
}

function isHeard(member: MemberStatus | undefined): boolean {
  return member !== undefined && !isCutOff({ ...member, standing: 'voter' });
}

/** A node's first event is no election: it learns of the leader after its start. */
export function checkElections({ members }: ClusterView): readonly Finding[] {
  const counts = members.map(({ status }) => {
    const { events = [], wallTimeMs = 0 } = status?.details ?? {};
    return events
      .filter(({ kind }) => kind === 'election')
      .slice(1)
      .filter(({ timeMs }) => wallTimeMs - timeMs <= electionWindowMs).length;
  });
  const count = Math.max(0, ...counts);
  if (count <= electionsMax) return [];
  return [
    {
      code: 'FREQUENT_ELECTIONS',
      severity: 'warning',
      nodes: [],
      problem: `the leader has changed ${count} times in 15 minutes`,
      remedy:
        'Unless you restarted nodes, a disk, a CPU or the network stalls for longer than the election timeout. The logs give the reason for each change.',
      command: "journalctl -u kvorum --since -15min | grep 'role changed'",
      runbook: 'frequent-elections',
    },
  ];
}

export function checkChanges(view: ClusterView): readonly Finding[] {
  return describePendingChanges(view).map((change) => ({
    code: 'CHANGE_IN_PROGRESS',
    severity: 'note',
    nodes: [],
    problem: `a change is in progress: ${change}`,
    remedy: 'It takes seconds. If it lasts, start the voters that are down.',
    command: 'kvorum members',
    runbook: 'membership',
  }));
}

export function checkEndpoints({ foreign = [] }: ClusterView): readonly Finding[] {
  return foreign.map((problem) => ({
    code: 'WRONG_CLUSTER',
    severity: 'warning',
    nodes: [],
    problem,
    remedy: "Correct the endpoints, or that node's data directory.",
    command: null,
    runbook: 'rejected-nodes',
  }));
}

/** A voter that only the caller cannot reach still counts. */
function isHealthy({ impairment }: MemberView): boolean {
  return impairment === undefined;
}
