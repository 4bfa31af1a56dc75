/** What `backup verify --nightly` leaves on its host, and what `doctor` makes of that. */
import { join } from 'node:path';
import type { NodeStatus } from '../../api/index.ts';
import { formatTime } from '../../base/format.ts';
import { backupOf, isVoter } from '../../tools/doctor/index.ts';
import type { ClusterView, Diagnosis, Finding, MemberView } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { dayMs } from '../input/duration.ts';
import { readState, writeState, type Shape } from './state-file.ts';

/** The `StateDirectory` of kvorum-verify.service. */
const defaultDirectory = '/var/lib/kvorum-verify';
/** One or two nights may be lost to a reboot or an outage that had its own alarm. */
const overdueMs = 3 * 86_400_000;

type Host = Pick<Context, 'io' | 'clock'>;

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

const shape: Shape<RestoreRecord> = {
  nodeId: 'string',
  settledAtMs: 'number',
  target: 'string?',
  failure: 'string?',
  limit: 'string?',
  remedy: 'string?',
};

function pathOf({ io }: Host): string {
  return join(io.environment['KVORUM_VERIFY_DIRECTORY'] || defaultDirectory, 'result.json');
}

export async function saveRecord(record: RestoreRecord, host: Host): Promise<void> {
  await writeState(pathOf(host), record);
}

/** Begins a record if this node has none, so that a check which never runs or is always killed becomes overdue. */
export async function expectCheck({ nodeId }: NodeStatus, host: Host): Promise<RestoreRecord> {
  const found = await readState(pathOf(host), shape, host.io);
  if (found?.nodeId === nodeId && found.settledAtMs <= host.clock.wall() + dayMs) return found;
  const record = { nodeId, settledAtMs: host.clock.wall() };
  await saveRecord(record, host);
  return record;
}

/** The first voter by name, whether it runs or not: only a host that is always the one can tell that a check is overdue. */
export function checkerOf({ members }: ClusterView): MemberView | undefined {
  return members.find(isVoter);
}

export async function examineRestoreCheck(view: ClusterView, host: Host): Promise<Diagnosis> {
  const record = await readState(pathOf(host), shape, host.io);
  const [backup, checker] = [backupOf(view), checkerOf(view)];
  const isOwn = view.members.some(({ status }) => status && status.nodeId === record?.nodeId);
  if (record === undefined || !isOwn || backup === undefined || checker === undefined)
    return { findings: [], unexamined: [] };
  if (checker.status?.nodeId === record.nodeId)
    return { findings: judge(record, backup.target, host.clock.wall()), unexamined: [] };
  const reason = `only the host of ${checker.name} knows its result`;
  return { findings: [], unexamined: [{ what: 'the nightly restore', reason }] };
}

function judge(record: RestoreRecord, target: string, nowMs: number): readonly Finding[] {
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
