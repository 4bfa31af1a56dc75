/** Reads and reports the jobs that a restored copy holds back. */
import { queueMethods } from '../../api/index.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { describeHeldJobs, releaseCommandOf, type HeldJobs } from '../../tools/doctor/index.ts';
import type { Context } from './context.ts';

type Client = Pick<Context['client'], 'call' | 'queues'>;

export async function hasHold(client: Client): Promise<boolean> {
  const request = { limit: 1, storedOnly: true };
  return (await client.call(queueMethods.Stats, request)).hasHold === true;
}

/** Looks at the first 1000 queues. */
export async function readHeldJobs(client: Client): Promise<HeldJobs> {
  if (!(await hasHold(client))) return { topics: [], schedules: [] };
  const queues = await client.queues.statsPage({ storedOnly: true });
  const schedules = await client.queues.schedules();
  return {
    topics: queues.filter(({ isHeldBack }) => isHeldBack).map(({ topic }) => topic),
    schedules: schedules.filter(({ isHeldBack }) => isHeldBack).map(({ name }) => name),
  };
}

export function describeHold(database: string, jobs: HeldJobs, isDryRun = false): string {
  return `${database} is a copy, and ${isDryRun ? 'would hold' : 'holds'} back ${describeHeldJobs(jobs)}. To run these jobs: ${releaseCommandOf(database)}`;
}

/** Call after a replacement, which a failed read must not fail. */
export async function noteHold({ client, output }: Context, database: string): Promise<void> {
  const jobs = await readHeldJobs(client.forDatabase(database)).catch(ignoreFailure);
  if (jobs !== undefined && describeHeldJobs(jobs) !== '')
    output.note(describeHold(database, jobs));
}
