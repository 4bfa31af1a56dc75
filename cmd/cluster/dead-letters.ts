/** Finds, for `doctor`, the failed jobs of one database, and its queues that drop dead letters. */
import { checkDeadLetters, checkFailedJobs, type Diagnosis } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';

/** Each queue costs the node a read, or two if it has dead letters. */
const queuesMax = 10_000;

export async function examineDeadLetters(
  { client, clock }: Context,
  database: string,
  schedules: Parameters<typeof checkFailedJobs>[0]['schedules'],
): Promise<Diagnosis> {
  const all = await client
    .forDatabase(database)
    .queues.stats(queuesMax + 1, { storedOnly: true, withFailures: true });
  const queues = all.slice(0, queuesMax);
  const failed = checkFailedJobs({ database, schedules, queues }, clock.wall());
  const what = `the dead letters of ${database} after the first ${queuesMax} queues`;
  return {
    findings: [...failed.findings, ...checkDeadLetters(database, queues, clock.wall())],
    unexamined: [
      ...failed.unexamined,
      ...(all.length > queuesMax ? [{ what, reason: 'see kvorum queue stats' }] : []),
    ],
  };
}
