/** Could the data be restored if the whole cluster were lost? */
import { hardwareKeysProblem, hasOnlyHardwareKeys, type BackupStatus } from '../../../api/index.ts';
import { typedWord } from '../../../base/typed-word.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Finding } from '../finding.ts';
import { dayMs, formatAge, hourMs } from '../format.ts';
import { backupOf } from '../health.ts';
import { responding } from './nodes.ts';

/** A daily job, with some slack. */
const savedAgeMsMax = dayMs + 2 * hourMs;
/** A backup that has failed for longer is critical. */
const failingMsMax = hourMs;

export function checkBackup(view: ClusterView): readonly Finding[] {
  const backup = backupOf(view);
  if (backup === undefined) return checkSaved(view);
  return [...checkKeys(backup), ...checkContinuous(backup, view)];
}

/** A setting from release 0.6.0 or earlier may have only such keys. */
function checkKeys({ target, recipients }: BackupStatus): readonly Finding[] {
  if (!hasOnlyHardwareKeys(recipients)) return [];
  return [
    {
      code: 'BACKUP_UNREADABLE',
      severity: 'critical',
      nodes: [],
      problem: `${hardwareKeysProblem}, as the backup to ${target} is`,
      remedy: 'Make a key with kvorum backup keygen. The leader takes a full backup for that key:',
      command: `kvorum backup start ${typedWord(target)} --encrypt-to KEY`,
      runbook: 'the-backup-is-unreadable',
    },
  ];
}

/** Nodes remember `kvorum backup save` only until they restart. */
function checkSaved(view: ClusterView): readonly Finding[] {
  const nodes = responding(view);
  const ageMs = Math.min(
    ...nodes.map(({ status: { details } }) =>
      details?.backupSavedAtMs === undefined
        ? Infinity
        : details.wallTimeMs - details.backupSavedAtMs,
    ),
  );
  if (ageMs <= savedAgeMsMax) return [];
  const saved =
    ageMs === Infinity
      ? 'no node that responds has served kvorum backup save since it started'
      : `the last kvorum backup save was ${formatAge(ageMs)} ago`;
  return [
    {
      code: 'NO_RECENT_BACKUP',
      severity: 'warning',
      nodes: [],
      problem: `continuous backup is off, and ${saved}`,
      remedy: 'Turn continuous backup on.',
      command: 'kvorum backup start s3://BUCKET/PREFIX',
      runbook: 'no-recent-backup',
    },
  ];
}

function checkContinuous(backup: BackupStatus, view: ClusterView): readonly Finding[] {
  const { target, problem, restorable, gaps } = backup;
  if (problem !== undefined) {
    const times = responding(view).map(({ status }) => status.details?.wallTimeMs ?? 0);
    const failingMs = Math.max(problem.sinceMs, ...times) - problem.sinceMs;
    return [
      {
        code: 'BACKUP_FAILS',
        severity: failingMs > failingMsMax ? 'critical' : 'warning',
        nodes: [],
        problem: `the backup to ${target} has failed for ${formatAge(failingMs)}: ${problem.message}`,
        remedy: 'The leader retries by itself. To see which nodes cannot use the target:',
        command: `kvorum backup start ${typedWord(target)} --dry-run`,
        runbook: 'the-backup-fails',
      },
    ];
  }
  const waiting = { nodes: [], command: 'kvorum status', runbook: 'no-recent-backup' };
  if (restorable === undefined || gaps.some(({ until }) => until === undefined)) {
    const what =
      restorable === undefined
        ? 'nothing'
        : `nothing after ${new Date(restorable.timeMs).toISOString()}`;
    return [
      {
        ...waiting,
        code: 'NO_RECENT_BACKUP',
        severity: 'warning',
        problem: `${what} can be restored from ${target} until a full backup has finished`,
        remedy: 'The leader takes one by itself. Wait for it.',
      },
    ];
  }
  if (gaps.length === 0) return [];
  return [
    {
      ...waiting,
      code: 'BACKUP_GAP',
      severity: 'note',
      problem: `some past moments cannot be restored from ${target}`,
      remedy: 'The present is covered. To list the gaps:',
    },
  ];
}
