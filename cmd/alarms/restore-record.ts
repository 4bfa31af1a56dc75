/** What `backup verify --nightly` leaves on its host. */
import { join } from 'node:path';
import type { NodeStatus } from '../../api/index.ts';
import { backupOf, checkRestore, isVoter } from '../../tools/doctor/index.ts';
import type {
  ClusterView,
  Diagnosis,
  MemberView,
  RestoreRecord,
} from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { dayMs } from '../input/duration.ts';
import { readState, writeState, type Shape } from './state-file.ts';

/** The `StateDirectory` of kvorum-verify.service. */
const defaultDirectory = '/var/lib/kvorum-verify';

type Host = Pick<Context, 'io' | 'clock'>;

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
    return { findings: checkRestore(record, backup.target, host.clock.wall()), unexamined: [] };
  const reason = `only the host of ${checker.name} knows its result`;
  return { findings: [], unexamined: [{ what: 'the nightly restore', reason }] };
}
