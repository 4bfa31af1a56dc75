/** Lets `backup stop` wait for the commits that are not shipped yet, and names those that stay behind. */
import type { BackupStatus } from '../../../api/index.ts';
import type { BackupPoint } from '../../../api/model/index.ts';
import { KvorumError } from '../../../base/errors.ts';
import { pauseUntilAborted } from '../../../base/waits.ts';
import { CommandError } from '../../common/errors.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { BackupContext } from '../context.ts';
import type { GroupNodes } from './nodes.ts';
import { describePoint, pointToJson } from './status.ts';

/** Longer than the leader's longest pause between two attempts, so a store that is back gets the commits. */
export const waitMsDefault = 20_000;
/** A working store has a commit by then. */
const usualMs = 3000;
const pollMs = 100;

/** `until` is undefined if no node could tell whether anything is missing. */
type Missing = { readonly until: BackupPoint | undefined; readonly reason: string };

export type ShippedGroup = GroupNodes & { readonly missing?: Missing };

/**
 * Waits for the commits that were acknowledged before the call, until shipping has not advanced for `waitMs`. Returns the
 * group with its newest status.
 */
export async function awaitLastCommits(
  context: BackupContext,
  group: GroupNodes,
  waitMs: number,
): Promise<ShippedGroup> {
  const { clock, signal, output } = context;
  const startedAt = clock.monotonic();
  const last = await findUnshipped(context, group);
  if (typeof last === 'string') return { ...group, missing: { until: undefined, reason: last } };
  let { backup } = group;
  let progress = { index: backup?.restorable?.index ?? 0, at: startedAt };
  for (let hasTold = false; ;) {
    signal.throwIfAborted();
    backup = (await readNewest(context, group)) ?? backup;
    const index = backup?.restorable?.index ?? 0;
    if (index > progress.index) progress = { index, at: clock.monotonic() };
    if (last === undefined || index >= last.index) return { ...group, backup };
    if (clock.monotonic() - progress.at >= waitMs)
      return { ...group, backup, missing: { until: last, reason: explain(backup) } };
    if (!hasTold && clock.monotonic() - startedAt >= usualMs) {
      hasTold = true;
      output.note(`waiting for the last commits${ofGroup(group)}; Ctrl-C leaves the backup on`);
    }
    await pauseUntilAborted(clock, pollMs, signal);
  }
}

/** Returns the reason if no node can tell. */
async function findUnshipped(
  { client: { continuousBackup } }: BackupContext,
  { nodes }: GroupNodes,
): Promise<BackupPoint | string | undefined> {
  try {
    return await Promise.any(
      nodes.map(async ({ endpoint }) => await continuousBackup.findUnshipped(endpoint)),
    );
  } catch (error) {
    const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
    if (cause === undefined) return 'no node responds';
    if (cause instanceof KvorumError) return cause.message;
    throw error;
  }
}

async function readNewest(
  { client }: BackupContext,
  { nodes }: GroupNodes,
): Promise<BackupStatus | undefined> {
  const found = await Promise.allSettled(
    nodes.map(async ({ endpoint }) => await client.status(endpoint)),
  );
  return found
    .flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))
    .toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]?.backup;
}

function explain(backup: BackupStatus | undefined): string {
  if (backup?.problem !== undefined) return backup.problem.message;
  const needsFull = backup?.restorable === undefined || backup.gaps.some(({ until }) => !until);
  return `${needsFull ? 'the full backup did not finish' : 'the store did not take them'} within --wait`;
}

function ofGroup({ name }: GroupNodes): string {
  return name === '' ? '' : ` of group ${name}`;
}

/** Throws unless the target is known to have every group's last commits. */
export function requireShipped(groups: readonly ShippedGroup[]): void {
  const lacks = groups.flatMap(describeMissing);
  if (lacks.length === 0) return;
  throw new CommandError(
    `the backup stays on, because ${lacks.join('; ')}. Try again, or pass --wait 0 to give these commits up`,
    { exitCode: exitCodes.otherError, code: 'BACKUP_TARGET' },
  );
}

/** Names the commits that `--wait 0` has given up, and returns them as fields of the JSON result. */
export function reportMissing({ io }: BackupContext, groups: readonly ShippedGroup[]): object {
  for (const line of groups.flatMap(describeMissing)) io.writeError(`warning: ${line}\n`);
  const missing = groups.flatMap(({ name, backup, missing: own }) =>
    own === undefined
      ? []
      : {
          group: name || null,
          after: pointToJson(backup?.restorable),
          until: pointToJson(own.until),
          reason: own.reason,
        },
  );
  return { complete: missing.length === 0, missing };
}

function describeMissing(group: ShippedGroup): readonly string[] {
  if (group.missing === undefined) return [];
  const { until, reason } = group.missing;
  const { target = 'the backup', restorable: after } = group.backup ?? {};
  const range = [
    ...(after === undefined ? [] : [` after ${describePoint(after)}`]),
    ...(until === undefined ? [] : [` up to ${describePoint(until)}`]),
  ];
  const verb = until === undefined ? 'may lack' : 'lacks';
  return [`${target} ${verb} the commits${ofGroup(group)}${range.join(',')}: ${reason}`];
}
