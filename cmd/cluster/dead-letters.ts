/** Finds, for `doctor`, the queues of one database that drop dead letters. */
import { checkDeadLetters, type Diagnosis } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';

/** Each queue costs the node a read. */
const queuesMax = 10_000;

export async function examineDeadLetters(
  { client, clock }: Context,
  database: string,
): Promise<Diagnosis> {
  const queues = await client
    .forDatabase(database)
    .queues.stats(queuesMax + 1, { storedOnly: true });
  const what = `the dead letters of ${database} after the first ${queuesMax} queues`;
  return {
    findings: checkDeadLetters(database, queues.slice(0, queuesMax), clock.wall()),
    unexamined: queues.length > queuesMax ? [{ what, reason: 'see kvorum queue stats' }] : [],
  };
}
