/** Checks what another node has sent, before it is proposed (N-9). No function here throws for its input. */
import { mutationTraits, validateIndex, versionstampBytes } from '../../../api/model/index.ts';
import type * as wire from '../../../protos/gen/groups.ts';
import { isUuid } from '../catalog/catalog-codec.ts';
import { isMoved } from '../groups/database-records.ts';
import { groupNumbersMax } from '../groups/group-ids.ts';
import { fromStoredRecords, isDirectoryKey } from '../directory/group-records.ts';
import { findImportRecordProblem } from '../import-records.ts';
import { findLoadProblem } from '../load/load-checks.ts';
import { versionOfRecords } from '../load/load-version.ts';
import type { AtomicCommand, ClientCommand } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { kindOf } from '../records/kinds.ts';
import { findScheduleProblem } from '../schedule/cron.ts';
import { decodeAccount } from '../usage/account.ts';
import { hasSafeNumbers, isName, numberMax } from '../validation/bounds.ts';
import { isValidRecord, passes } from '../validation/record-checks.ts';

/** Returns what is wrong with a decoded command, if anything. `clusterVersionOf` takes only a command that has passed. */
export function findCommandProblem(command: ClientCommand): string | undefined {
  if (command.kind === 'atomic') return findCommitProblem(command);
  if (command.kind === 'loadDatabase') return findLoadProblem(command.action);
  if (command.kind === 'createIndex') return validateIndex(command);
  if (command.kind === 'setSchedule') return findScheduleProblem(command, 0);
  if (command.kind === 'setImportRecord')
    return findImportRecordProblem(command.id, command.record);
  if (command.kind === 'createDatabase') return findDatabaseProblem(command);
  if (command.kind !== 'replaceDatabase') return undefined;
  return findDatabaseProblem({ id: command.keptId, name: command.keptName });
}

/** Returns what is wrong with a change of groups, if anything. */
export function findChangeProblem(change: wire.GroupChange): string | undefined {
  const { kind, step, swap, create, enlist, mirror, merge } = change;
  if (kind === undefined) return 'its kind is unknown';
  if (!hasSafeNumbers(change) || (enlist?.number ?? 0) >= groupNumbersMax)
    return 'a number is too large';
  if (step !== undefined) return findStepProblem(step);
  if (change.listLoaded !== undefined) return findDatabaseProblem(change.listLoaded);
  if (create !== undefined) return findDatabaseProblem(create);
  if (swap !== undefined && new Set([swap.database, swap.copy, swap.kept]).size < 3)
    return 'the three databases of a swap must differ';
  return findDirectoryProblem((mirror ?? merge)?.records ?? []);
}

/** Apply passes over other records, such as those that a later release adds to the directory. */
export function findDirectoryProblem(records: readonly wire.StoredRecord[]): string | undefined {
  for (const [key, record] of fromStoredRecords(records))
    if (isDirectoryKey(key) && !isValidRecord(key, record)) return describeInvalid(key);
  return undefined;
}

/** Returns the lowest cluster version at which a valid change may be proposed. */
export function versionOfChange({ step }: wire.GroupChange): number {
  return versionOfRecords(fromStoredRecords(step?.copy?.records ?? []));
}

/** Every forwarded write passes here, so this checks only what would stop apply. */
function findCommitProblem({
  checks,
  mutations,
  enqueues,
  areSeparate,
}: AtomicCommand): string | undefined {
  for (const { range } of checks)
    if ((range?.untouchedSince?.length ?? versionstampBytes) !== versionstampBytes)
      return 'a check has a malformed versionstamp';
  if (areSeparate === true && !mutations.every(({ kind }) => mutationTraits[kind].isSeparable))
    return 'a separate commit must be a set or a deletion';
  return enqueues?.some(
    ({ delayMs = 0, deduplication }) => delayMs + (deduplication?.windowMs ?? 0) >= numberMax,
  ) === true
    ? 'a time of a message is too large'
    : undefined;
}

function findStepProblem({ database, action, copy, activate }: wire.MoveStep): string | undefined {
  if (action === undefined) return 'the step of the move is unknown';
  if (activate !== undefined && !passes(() => isAccount(database, activate.account)))
    return 'the usage of the database is malformed';
  for (const [key, record] of fromStoredRecords(copy?.records ?? []))
    if (!isMoved(kindOf(key)) || !isValidRecord(key, record)) return describeInvalid(key);
  return undefined;
}

function isAccount(database: number, record: string): boolean {
  const { quota, ...counts } = decodeAccount(database, record);
  return (
    counts.committedMs === undefined &&
    hasSafeNumbers(counts) &&
    Object.values(quota).every((limit) => Number.isSafeInteger(limit))
  );
}

function findDatabaseProblem({ id, name }: Record<'id' | 'name', string>): string | undefined {
  return isUuid(id) && isName(name) ? undefined : 'the id or the name of a database is invalid';
}

function describeInvalid(key: KeyText): string {
  return `a record of the kind "${kindOf(key)?.name ?? 'unknown'}" is malformed, misplaced, or from a later release`;
}
