/** Did the nightly restore of the backup succeed? */
import { formatTime } from '../../../base/format.ts';
import type { Finding } from '../finding.ts';

/** One or two nights may be lost to a reboot or an outage that had its own alarm. */
const overdueMs = 3 * 86_400_000;

export type RestoreRecord = {
  /** This host's node. A record of another node is from before a restore, or about another cluster. */
  readonly nodeId: string;
  /** When the check last passed or had nothing to do, or else when it was first expected. */
  readonly settledAtMs: number;
  readonly target?: string | undefined;
  /** Why the last check failed. */
  readonly failure?: string | undefined;
  /** Why the last check restored nothing, and how to change that. */
  readonly limit?: string | undefined;
  readonly remedy?: string | undefined;
};

export function checkRestore(
  record: RestoreRecord,
  target: string,
  nowMs: number,
): readonly Finding[] {
  const { failure, limit, remedy = '' } = record.target === target ? record : {};
  const subject = `the nightly restore of the backup in ${target}`;
  const common = {
    severity: 'warning',
    nodes: [],
    command: 'systemctl start kvorum-verify',
    runbook: 'the-backup-fails',
  } as const;
  if (failure !== undefined)
    return [
      {
        ...common,
        code: 'RESTORE_CHECK_FAILED',
        problem: `${subject} failed: ${failure}`,
        remedy:
          'If the backup is damaged, save the data elsewhere with kvorum backup save, and begin a backup to a new target. Then repeat the check:',
      },
    ];
  if (nowMs - record.settledAtMs > overdueMs)
    return [
      {
        ...common,
        code: 'RESTORE_CHECK_OVERDUE',
        problem: `${subject} has not succeeded since ${formatTime(record.settledAtMs)}`,
        remedy:
          'Check that kvorum-verify.timer is enabled, and read journalctl -u kvorum-verify. Then run the check:',
      },
    ];
  if (limit === undefined) return [];
  const problem = `${subject} is only a partial check: ${limit}`;
  return [{ ...common, code: 'RESTORE_CHECK_PARTIAL', severity: 'note', problem, remedy }];
}
