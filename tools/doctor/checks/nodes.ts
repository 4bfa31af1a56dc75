/** The checks of each node that responds: its state, disk, clock and version. */
import { describeSnapshot } from '../../../api/index.ts';
import type { NodeStatus } from '../../../api/index.ts';
import { olderUpgradeAdvice } from '../../../api/model/index.ts';
import { formatBytes, formatSeconds } from '../../../base/format.ts';
import { isVoter, lagEntriesMax } from '../cluster-view.ts';
import type { ClusterView, MemberView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { formatAge, namesOf } from '../format.ts';
import { describeOldMembers, describeUpgrade, hasDiverged, hasSlowDisk, lagOf } from '../health.ts';

/** A fifth of the default election timeout. */
const fsyncP99MsMax = 100;
/** Kvorum is tested and tuned on this version. */
const runtimeMin = 26;

type Responding = MemberView & { readonly status: NodeStatus };
type NodeCheck = (member: Responding, view: ClusterView) => Omit<Finding, 'nodes'> | undefined;

export function checkNodes(view: ClusterView): readonly Finding[] {
  return [checkState, checkDiskStall, checkDiskSpace, checkClock, checkDiskSpeed, checkLag].flatMap(
    (check: NodeCheck) =>
      responding(view).flatMap((member) => {
        const finding = check(member, view);
        return finding === undefined ? [] : [{ ...finding, nodes: [member.name] }];
      }),
  );
}

export function responding({ members }: ClusterView): readonly Responding[] {
  return members.filter((member): member is Responding => member.status !== undefined);
}

const checkState: NodeCheck = (member, view) => {
  if (!hasDiverged(member, view)) return undefined;
  return {
    code: 'DIVERGED',
    severity: 'critical',
    problem: `the state of ${member.name} differs from the quorum's, so it serves nothing`,
    remedy: 'On its host, set the state aside as evidence. The node then rebuilds it.',
    command: 'systemctl stop kvorum && mv DATA_DIR/state EVIDENCE_DIR && systemctl start kvorum',
    runbook: 'a-node-has-diverged',
  };
};

const checkDiskStall: NodeCheck = ({ name, voter, status: { health } }) => {
  if (health?.disk.state !== 'stalled') return undefined;
  const { stalledMs } = health.disk;
  const detail =
    stalledMs < 1000
      ? 'until a moment ago, no write succeeded'
      : `no write has succeeded for ${formatAge(stalledMs)}`;
  return {
    code: 'DISK_STALLED',
    severity: voter ? 'critical' : 'warning',
    problem: `the disk of ${name} is stalled: ${detail}`,
    remedy: 'On its host, look for errors of the device. If it does not recover, replace the node.',
    command: 'dmesg --level err,warn',
    runbook: 'the-disk-is-stalled',
  };
};

const checkDiskSpace: NodeCheck = ({ name, status: { diskRoom, diskBytes, health } }) => {
  if (diskRoom?.freeBytes === undefined) return undefined;
  const { freeBytes, isLow } = diskRoom;
  // A snapshot or a repair needs room for a second copy.
  if (!isLow && freeBytes >= diskBytes) return undefined;
  const free = formatBytes(freeBytes);
  return {
    code: isLow ? 'DISK_FULL' : 'DISK_FILLING',
    severity: isLow ? 'critical' : 'warning',
    problem: isLow
      ? `the disk of ${name} is nearly full, with ${free} free; writes fail once a majority's are`
      : `${name} has ${free} free, too little for a second copy of its ${formatBytes(diskBytes)} of data`,
    ...(health?.unready?.cause === 'catching up'
      ? {
          remedy:
            'It may lack the room for a snapshot. Grow the volume, or set auto-heal: the node then deletes its outdated state first, and keeps its log and vote.',
          command: 'kvorum status',
        }
      : {
          remedy:
            'Grow the volume or free space on it, but delete nothing in the data directory. If you have deleted entries, give their space back now.',
          command: 'kvorum compact',
        }),
    runbook: 'the-disk-is-full',
  };
};

const checkClock: NodeCheck = ({ name, status: { clock } }) => {
  const common = { severity: 'warning', command: 'chronyc makestep', runbook: 'clocks' } as const;
  if (clock.kind === 'disputed') {
    return {
      ...common,
      code: 'CLOCKS_DISAGREE',
      problem: `the voters' clocks differ by ${formatSeconds(clock.spreadMs)}, and no majority agrees`,
      remedy:
        "Entries expire by the leader's clock. Check NTP on every host, and step the clocks that are wrong.",
    };
  }
  if (clock.kind !== 'off') return undefined;
  const direction = clock.skewMs < 0 ? 'behind' : 'ahead';
  return {
    ...common,
    code: 'CLOCK_SKEW',
    problem: `the clock of ${name} is ${formatSeconds(Math.abs(clock.skewMs))} ${direction}, so it avoids leadership`,
    remedy: 'Check NTP on its host, and step the clock.',
  };
};

function isDiskSlow(member: Responding, view: ClusterView): boolean {
  return hasSlowDisk(member, view) || Math.round(member.status.fsyncP99Us / 1000) > fsyncP99MsMax;
}

const checkDiskSpeed: NodeCheck = (member, view) => {
  const { name, status } = member;
  const ms = Math.round(status.fsyncP99Us / 1000);
  if (!isDiskSlow(member, view)) return undefined;
  const detail = hasSlowDisk(member, view)
    ? `a sync takes ${Math.round(status.health?.disk.syncMs ?? 0)} ms`
    : `the 99th percentile of fsync is ${ms} ms`;
  const canTransfer =
    status.role === 'leader' &&
    responding(view).some(
      (other) => isVoter(other) && other.impairment === undefined && !isDiskSlow(other, view),
    );
  // A lone voter has no election to lose, and with few writes one slow sync stays the 99th percentile for hours.
  const isHarmless = !hasSlowDisk(member, view) && view.members.filter(isVoter).length === 1;
  return {
    code: 'SLOW_DISK',
    severity: isHarmless ? 'note' : 'warning',
    problem: `the disk of ${name} is slow: ${detail}`,
    remedy: canTransfer
      ? 'Give it a faster disk, or one of its own. Meanwhile, let another node lead.'
      : 'Give it a faster disk, or one of its own. On its host, see what else uses the disk.',
    command: canTransfer ? 'kvorum cluster transfer-leader' : 'pidstat -d 1',
    runbook: 'the-disk-is-slow',
  };
};

const checkLag: NodeCheck = (member, view) => {
  const { name, status, impairment, standing } = member;
  const seen = view.leader?.members.find(({ id }) => id === status.nodeId);
  if (seen === undefined || impairment === 'cut off') return undefined;
  if (seen.outrun === true) {
    return {
      code: 'NODE_OUTRUN',
      severity: 'warning',
      problem: `${name} cannot catch up: the writes come faster than it receives and stores them`,
      remedy:
        'Reduce the writes until it has caught up, or give it a faster link. Check that its disk has free space.',
      command: 'kvorum members',
      runbook: 'a-node-lags',
    };
  }
  const cause = status.health?.unready?.cause;
  // Under load, thousands of entries are a few milliseconds.
  const isCurrent = status.health !== undefined && cause === undefined;
  const lag = lagOf(member, view) ?? 0;
  const isJoining = standing === 'learner' && seen.staysLearner !== true;
  // A node that has applied nothing awaits a snapshot, and its indexes are no counts.
  const unapplied = status.appliedIndex === 0 ? 0 : status.commitIndex - status.appliedIndex;
  const reason = [
    status.health?.snapshot && describeSnapshot(status.health.snapshot),
    seen.isReceivingSnapshot === true && 'is receiving a snapshot',
    !isCurrent && lag > lagEntriesMax && `is ${lag} entries behind`,
    !isCurrent && unapplied > lagEntriesMax && `has ${unapplied} entries left to apply`,
    isJoining && seen.learner?.obstacle,
    (impairment ?? cause) === 'catching up' && 'is catching up',
    cause === 'no leader' && 'hears from no leader',
  ].find((each) => typeof each === 'string');
  if (reason === undefined) return undefined;
  // Replicas come and go, so one that has yet to get its first snapshot is routine.
  const isNew = isJoining || (member.isReplica && status.appliedIndex === 0);
  const awaited = isJoining ? 'does not vote yet' : 'is not ready yet';
  return {
    code: isNew ? 'NODE_JOINING' : 'NODE_LAGS',
    severity: isNew ? 'note' : 'warning',
    problem: isNew ? `${name} ${awaited}: it ${reason}` : `${name} ${reason}`,
    remedy: `Watch ${status.health?.snapshot ? 'the time left' : 'its LAG'}. If that does not shrink, its disk, CPU or network is slower than the writes: reduce the load, or use a faster machine.`,
    command: status.health?.snapshot ? 'kvorum status' : 'kvorum members',
    runbook: 'a-node-lags',
  };
};

export function checkTimeouts(view: ClusterView): readonly Finding[] {
  const voters = responding(view).filter(isVoter);
  const timeouts = new Set(voters.flatMap(({ status }) => status.electionTimeoutMs ?? []));
  if (timeouts.size <= 1) return [];
  const groups = [...timeouts].map(
    (ms) =>
      `${ms} ms on ${namesOf(voters.filter(({ status }) => status.electionTimeoutMs === ms))}`,
  );
  return [
    {
      code: 'MIXED_ELECTION_TIMEOUTS',
      severity: 'note',
      nodes: [],
      problem: `the voters have different election timeouts: ${groups.join('; ')}`,
      remedy:
        'That is safe. To finish the change, set the same election-timeout on all, and restart them one at a time.',
      command: 'systemctl restart kvorum',
      runbook: 'frequent-elections',
    },
  ];
}

export function checkVersions(view: ClusterView): readonly Finding[] {
  const nodes = responding(view);
  const versions = [...new Set(nodes.map(({ status }) => status.version))];
  const common = { severity: 'warning', runbook: 'mixed-versions' } as const;
  const old = describeOldMembers(view);
  if (old !== undefined)
    return [
      {
        ...common,
        code: 'UPGRADE_UNFINISHED',
        nodes: [],
        problem: old,
        remedy: `${olderUpgradeAdvice}.`,
        command: 'kvorum help upgrade',
      },
    ];
  if (versions.length > 1) {
    const running = (version: string): readonly MemberView[] =>
      nodes.filter(({ status }) => status.version === version);
    const [newest] = versions.toSorted((a, b) =>
      sortKeyOf(b).localeCompare(sortKeyOf(a), 'en', { numeric: true }),
    );
    return [
      {
        ...common,
        code: 'MIXED_VERSIONS',
        nodes: nodes.filter(({ status }) => status.version !== newest).map(({ name }) => name),
        problem: `the nodes run different versions: ${versions.map((each) => `${each} on ${namesOf(running(each))}`).join('; ')}`,
        remedy: `Install ${newest} on the others, and restart them one at a time.`,
        command: 'systemctl restart kvorum',
      },
    ];
  }
  // A member that does not respond has a finding of its own, and its version is unknown.
  return describeUpgrade({ ...view, members: nodes }).map((problem) => ({
    ...common,
    code: 'UPGRADE_UNFINISHED',
    nodes: [],
    problem,
    remedy: 'Upgrade them or remove their max-cluster-version, and restart them one at a time.',
    command: 'systemctl restart kvorum',
  }));
}

/** Only a note, because scripts act on the exit code of a warning. */
export function checkRuntimes(view: ClusterView): readonly Finding[] {
  const slow = responding(view).filter(
    ({ status }) => Number(status.details?.runtimeVersion?.split('.')[0]) < runtimeMin,
  );
  if (slow.length === 0) return [];
  const versions = new Set(slow.map(({ status }) => status.details?.runtimeVersion));
  return [
    {
      code: 'SLOW_RUNTIME',
      severity: 'note',
      nodes: slow.map(({ name }) => name),
      problem: `Node.js ${[...versions].join(' or ')} on ${namesOf(slow)} is too old: Kvorum is tested and tuned on Node.js ${runtimeMin}`,
      remedy: `Install Kvorum's archive, which includes a current Node.js, or use Node.js ${runtimeMin} or later.`,
      command: null,
      runbook: 'a-slow-runtime',
    },
  ];
}

/** A release follows its pre-releases, such as 1.0.0-rc.1. */
function sortKeyOf(version: string): string {
  return version.includes('-') ? version : `${version}-z`;
}
