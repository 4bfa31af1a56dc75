/** Finds the part of the continuous backup that leads from before a span to the present, or says why there is none. */
import { formatTime } from '../../base/format.ts';
import { findHistories, findIntervals, readRepository } from '../../storage/backup/index.ts';
import type { Interval, RepositoryObject, Store } from '../../storage/backup/index.ts';
import { findClockLead, planGoal, sourceOfPlan } from '../../storage/backup/restore/index.ts';
import type { RestoreSource, SourceOptions } from '../../storage/backup/restore/index.ts';
import type { BackupContext } from '../backup/context.ts';
import { awaitLastCommits, waitMsDefault } from '../backup/continuous/last-commits.ts';
import { findNodes } from '../backup/continuous/nodes.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';

/** After a longer round of the replay, the backup is listed again: the nodes' change logs may not reach back that far. */
const briefRoundMs = 30_000;
const roundsMax = 4;

export type ShippedBackup = {
  readonly target: string;
  readonly clusterId: string;
  /** The target has the log up to here, with every commit from before the command. */
  readonly index: number;
};

/** `group` is the name of the database's group, if there are several. */
export async function awaitBackup(
  context: BackupContext,
  group: string | undefined,
): Promise<ShippedBackup> {
  const groups = await findNodes(context);
  const own = groups.find(({ name }) => name === group) ?? groups[0];
  const clusterId = own?.newest?.clusterId;
  if (own === undefined || clusterId === undefined)
    throw new CommandError("no node of the database's group responds; run kvorum doctor", {
      exitCode: exitCodes.unavailable,
      code: 'UNREACHABLE',
    });
  if (own.backup === undefined)
    throw new CommandError(
      'continuous backup is off, so the earlier values are not known. "kvorum backup start TARGET" turns it on for later mistakes',
      { exitCode: exitCodes.notFound, code: 'NO_BACKUP' },
    );
  const { backup = own.backup, missing } = await awaitLastCommits(context, own, waitMsDefault);
  if (missing !== undefined)
    throw lags(`${backup.target} lacks the latest commits (${missing.reason}); see kvorum status`);
  const { target, restorable } = backup;
  return { target, clusterId, index: restorable?.index ?? 0 };
}

export async function findLogSince(
  fromMs: number,
  { clusterId, index }: ShippedBackup,
  reading: SourceOptions & { readonly store: Store },
  { clock, io }: BackupContext,
): Promise<RestoreSource> {
  const list = async (): Promise<readonly RepositoryObject[]> => {
    const { objects, starts } = await readRepository(reading.store);
    const own = objects.filter((object) => object.clusterId === clusterId);
    return findHistories(own, starts).current.objects;
  };
  const objects = await list();
  const intervals = findIntervals(objects);
  const last = intervals.at(-1);
  const place = reading.store.locate('');
  if (last === undefined)
    throw new CommandError(
      `${place} has no backup of this cluster. If the nodes reach their target under another name, pass --source`,
      { exitCode: exitCodes.notFound, code: 'NO_BACKUP' },
    );
  if (last.last.index < index)
    throw lags(`${place} ends at ${formatTime(last.last.time)}, before the latest commits`);
  // A full backup cannot be taken back into its last entry.
  const { plan } = planGoal(objects, { kind: 'time', time: Math.min(fromMs - 1, last.last.time) });
  if (plan === undefined || !last.fulls.includes(plan.full)) throw uncovered(last, intervals);
  const lead = await findClockLead(objects, fromMs, reading);
  if (lead !== undefined)
    io.writeError(
      `warning: a node's clock was ahead, so the span's commits may carry times up to ${formatTime(lead)}; kvorum kv history shows their times\n`,
    );
  const { full } = plan;
  const sourceAfter = (reached: number, { segments }: Interval): RestoreSource =>
    sourceOfPlan({ full, segments: segments.filter((each) => each.last.index > reached) }, reading);
  const first = sourceAfter(full.last.index, last);
  let startedAt = clock.monotonic();
  return {
    openFull: async () => await first.openFull(),
    async *openSegments(machine) {
      yield* first.openSegments(machine);
      for (let round = 1; round < roundsMax; round += 1) {
        if (clock.monotonic() - startedAt < briefRoundMs) return;
        startedAt = clock.monotonic();
        const latest = findIntervals(await list()).at(-1);
        if (latest === undefined || latest.first.index > machine.lastApplied) return;
        yield* sourceAfter(machine.lastApplied, latest).openSegments(machine);
      }
    },
  };
}

function lags(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.unavailable, code: 'BACKUP_LAGS' });
}

function uncovered({ first }: Interval, all: readonly Interval[]): CommandError {
  const gapAfter = all.at(-2)?.last.time;
  const problem =
    gapAfter === undefined
      ? 'the backup does not reach back to --from'
      : `the backup has a gap after ${formatTime(gapAfter)}, so later writes could be overlooked`;
  return new CommandError(
    `${problem}. The earliest possible --from is ${formatTime(first.time + 1)}`,
    { exitCode: exitCodes.notFound, code: 'BACKUP_GAP' },
  );
}
