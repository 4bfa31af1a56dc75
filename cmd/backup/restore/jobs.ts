/** Decides and reports what a restore of one database does with its queued messages and schedules. */
import { featureVersions } from '../../../api/model/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import { longCountOf } from '../../../base/format.ts';
import { emptyHold, type Hold, type QueuedJobs } from '../../../storage/index.ts';
import { CommandError } from '../../common/errors.ts';
import { describeHold, hasHold } from '../../common/held-jobs.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { BackupContext } from '../context.ts';
import type { LoadPlan } from './groups.ts';
import type { DatabaseTarget } from './target.ts';

/** Returns the hold that keeps a copy from running the original's jobs (N-11). `from` names the database in the backup. */
export async function chooseHold(
  { client }: BackupContext,
  jobs: QueuedJobs,
  { name, from, replaces, withQueues }: DatabaseTarget & { readonly from: string },
  { clusterVersion, isLost }: LoadPlan,
): Promise<Hold | undefined> {
  // A backup's queue records include its hold, so only a replacement without them could unmark a copy.
  if (from === (replaces?.name ?? name) && (withQueues || replaces === undefined)) return undefined;
  const { stamp, schedules } = jobs.ownHold;
  const hold = withQueues ? { ...jobs.hold, origin: { name: from, stamp, schedules } } : emptyHold;
  const canHold = clusterVersion >= featureVersions.heldCopies;
  if (replaces !== undefined) {
    if (isLost) return undefined;
    // If the database cannot be read, the swap decides: it keeps the hold only in a copy.
    const isCopy = await hasHold(client.forDatabase(replaces.name)).catch(ignoreFailure);
    if (!(isCopy ?? canHold)) return undefined;
  }
  if (canHold) return hold;
  if (!withQueues || isEmpty(jobs)) return undefined;
  throw new CommandError(
    `the copy would run the jobs of "${from}" again: it has ${countsOf(jobs)}, which the cluster can hold back only from cluster version ${featureVersions.heldCopies}, and it is at ${clusterVersion}. Finish the upgrade, or leave these jobs out with --no-queues`,
    { exitCode: exitCodes.otherError, code: 'UPGRADE_REQUIRED' },
  );
}

export function describeJobs(
  jobs: QueuedJobs,
  hold: Hold | undefined,
  { name, replaces, withQueues, isDryRun }: DatabaseTarget & { readonly isDryRun: boolean },
): { readonly line: string | undefined; readonly json: Readonly<Record<string, unknown>> } {
  const counts = { messages: jobs.messages, schedules: jobs.hold.schedules.length };
  if (!withQueues) {
    const line = `${isDryRun ? 'would leave' : 'left'} out ${countsOf(jobs)}`;
    const json = { messages: 0, schedules: 0, leftOut: counts };
    return { line: isEmpty(jobs) ? undefined : line, json };
  }
  if (hold === undefined || replaces !== undefined || isEmpty(jobs))
    return { line: isEmpty(jobs) ? undefined : `with ${countsOf(jobs)}`, json: counts };
  const held = { topics: jobs.topics, schedules: hold.schedules };
  const line = `with ${countsOf(jobs)}\n${describeHold(name, held, isDryRun)}`;
  return { line, json: { ...counts, isHeldBack: true } };
}

function isEmpty({ messages, hold }: QueuedJobs): boolean {
  return messages + hold.schedules.length === 0;
}

function countsOf({ messages, hold }: QueuedJobs): string {
  return `${longCountOf(messages, 'queued message')} and ${longCountOf(hold.schedules.length, 'schedule')}`;
}
