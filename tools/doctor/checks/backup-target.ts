/** Would the backup go on under another leader, and does it outlast the data's disk? */
import { typedWord } from '../../../base/typed-word.ts';
import type { ClusterView, MemberView } from '../cluster-view.ts';
import type { Finding, Unexamined } from '../finding.ts';
import { namesOf } from '../format.ts';
import { backupOf } from '../health.ts';
import { responding } from './nodes.ts';

export function checkBackupTarget(view: ClusterView): readonly Finding[] {
  const target = backupOf(view)?.target;
  if (target === undefined) return [];
  return [...checkReach(view, target), ...checkDisk(view, target)];
}

function checkReach(view: ClusterView, target: string): readonly Finding[] {
  return successorsOf(view).flatMap(({ name, status }): readonly Finding[] => {
    const problem = status?.backup?.target === target ? status.targetReach?.problem : undefined;
    if (!problem) return [];
    const cure = target.startsWith('s3://')
      ? `Give ${name} the same AWS variables as the other nodes, and restart it.`
      : 'Mount one network file system there on every node, or back up to s3://.';
    return [
      {
        code: 'BACKUP_TARGET_UNUSABLE',
        severity: 'warning',
        nodes: [name],
        problem: `${name} cannot use the backup's target ${target}: ${problem}`,
        remedy: `If ${name} becomes the leader, the backup fails or is split. ${cure} To try the target from every node:`,
        command: `kvorum backup start ${typedWord(target)} --dry-run`,
        runbook: 'a-node-cannot-use-the-backup-target',
      },
    ];
  });
}

/** Only a note, because another program may copy the directory elsewhere. */
function checkDisk(view: ClusterView, target: string): readonly Finding[] {
  const nodes = responding(view).filter(
    ({ status }) => status.backup?.target === target && status.targetReach?.isOnDataDisk === true,
  );
  if (nodes.length === 0) return [];
  return [
    {
      code: 'BACKUP_ON_DATA_DISK',
      severity: 'note',
      nodes: nodes.map(({ name }) => name),
      problem: `the backup's target ${target} is on the same disk as the data of ${namesOf(nodes)}`,
      remedy:
        'The backups fill that disk, and are lost with it. Copy them elsewhere, or choose another target:',
      command: 'kvorum backup start s3://BUCKET/PREFIX',
      runbook: 'the-backup-is-on-the-data-disk',
    },
  ];
}

/** Says why a member has not checked the target. Undefined if it has, or need not. */
export function explainUnchecked(
  member: MemberView,
  view: ClusterView,
): { readonly reason: string; readonly isPending: boolean } | undefined {
  const backup = backupOf(view);
  if (backup === undefined || !isSuccessor(member, view)) return undefined;
  const { status } = member;
  if (status === undefined) return { reason: 'no response', isPending: false };
  if (status.targetReach?.isChecked === true && status.backup?.target === backup.target)
    return undefined;
  if (status.backup !== undefined && status.targetReach === undefined)
    return { reason: 'an older version does not check that', isPending: false };
  if (backup.lastFull === undefined || backup.problem !== undefined)
    return { reason: 'the check waits for a working backup', isPending: false };
  return { reason: 'the check has not finished', isPending: true };
}

export function findUncheckedTargets(view: ClusterView): readonly Unexamined[] {
  const byReason = Map.groupBy(responding(view), (each) => explainUnchecked(each, view)?.reason);
  return [...byReason].flatMap(([reason, members]) =>
    reason === undefined
      ? []
      : [{ what: `whether ${namesOf(members)} can use the backup's target`, reason }],
  );
}

function successorsOf(view: ClusterView): readonly MemberView[] {
  return view.members.filter((member) => isSuccessor(member, view));
}

/** The leader's use of the target shows in the backup's own status. */
function isSuccessor(
  { standing, isReplica, status }: MemberView,
  { leader }: ClusterView,
): boolean {
  return standing !== undefined && !isReplica && (status === undefined || status !== leader);
}
