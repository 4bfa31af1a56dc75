/** Turns a view of a cluster into findings. It reads no clock: each node's times are judged by its own. */
import { checkBacklogs } from './checks/backlogs.ts';
import { checkBackupTarget, findUncheckedTargets } from './checks/backup-target.ts';
import { checkBackup } from './checks/backup.ts';
import {
  checkNodes,
  checkRuntimes,
  checkTimeouts,
  checkVersions,
  responding,
} from './checks/nodes.ts';
import { checkMainThreads, checkOverload } from './checks/overload.ts';
import {
  checkChanges,
  checkElections,
  checkEndpoints,
  checkLeader,
  checkMargin,
  checkReachability,
  checkWaiting,
} from './checks/quorum.ts';
import { checkRegions } from './checks/regions.ts';
import { checkCertificates, checkWarnings } from './checks/security.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Diagnosis, Finding, Severity, Unexamined } from './finding.ts';
import { namesOf } from './format.ts';
import { adviseLocally, isLocal } from './local-advice.ts';

const severities: readonly Severity[] = ['critical', 'warning', 'note'];

/** Among findings of one severity, those of an earlier check are more urgent. */
const checks = [
  checkLeader,
  checkMargin,
  checkReachability,
  checkWaiting,
  checkNodes,
  checkOverload,
  checkMainThreads,
  checkBacklogs,
  checkWarnings,
  checkCertificates,
  checkBackup,
  checkBackupTarget,
  checkRegions,
  checkElections,
  checkVersions,
  checkTimeouts,
  checkEndpoints,
  checkChanges,
  checkRuntimes,
];

/** `servesReads` is the result of a strong read, which is all that a caller without an admin token can try. */
export function diagnose(view: ClusterView, servesReads?: boolean): Diagnosis {
  if (responding(view).length === 0) return diagnoseUnseen(view, servesReads);
  const findings = checks.flatMap((check) => check(view)).toSorted(bySeverity);
  return {
    findings: isLocal(view) ? findings.map(adviseLocally) : findings,
    unexamined: [...findUnexamined(view), ...findUncheckedTargets(view)],
  };
}

export function bySeverity(a: Finding, b: Finding): number {
  return severities.indexOf(a.severity) - severities.indexOf(b.severity);
}

function diagnoseUnseen(view: ClusterView, servesReads: boolean | undefined): Diagnosis {
  const { refusal, connectionError } = view;
  const what = 'the quorum, lag, disks, clocks, versions, ports, backups and certificates';
  if (refusal === undefined && view.waiting !== undefined)
    return { findings: checkWaiting(view), unexamined: [{ what, reason: 'no node serves yet' }] };
  const reason = refusal
    ? "the nodes' status needs an admin token"
    : (connectionError?.message ?? 'no node responds');
  const outage: Finding = {
    code: refusal ? 'NO_LEADER' : 'NO_RESPONSE',
    severity: 'critical',
    nodes: [],
    problem: refusal ? 'a strong read fails: the cluster has no leader' : reason,
    remedy: refusal
      ? 'Start the voters that are down. An admin token shows which they are:'
      : 'Check the endpoints, and start the nodes on their hosts.',
    command: refusal ? 'kvorum doctor --token-file ADMIN_TOKEN_FILE' : 'systemctl start kvorum',
    runbook: refusal ? 'no-leader' : 'a-node-is-down',
  };
  const isOut = refusal === undefined || servesReads === false;
  return { findings: isOut ? [outage] : [], unexamined: [{ what, reason }] };
}

function findUnexamined(view: ClusterView): readonly Unexamined[] {
  const silent = view.members.filter(({ status }) => status === undefined);
  const older = responding(view).filter(({ status }) => status.details === undefined);
  const unprobed = responding(view).filter(({ status }) => status.health === undefined);
  return [
    view.leader === undefined && {
      what: 'lag and the quorum margin',
      reason: 'only a leader knows them',
    },
    silent.length > 0 && {
      what: `the disk, clock, version, ports and certificates of ${namesOf(silent)}`,
      reason: silent.some(({ waitsFor }) => waitsFor) ? 'no status' : 'no response',
    },
    older.length > 0 && {
      what: `the ports, certificates and recent elections of ${namesOf(older)}`,
      reason: 'an older version does not report them',
    },
    unprobed.length > 0 && {
      what: `the readiness and disk stalls of ${namesOf(unprobed)}`,
      reason: 'an older version does not report them',
    },
  ].filter((each) => each !== false);
}
