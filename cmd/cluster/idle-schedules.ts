/** Examines the schedules and queues for `doctor`. No node's status has them, so it asks each database. */
import { decodeRun } from '../../api/index.ts';
import { KvorumError } from '../../base/errors.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import {
  bySeverity,
  checkHeldJobs,
  checkSchedules,
  type Diagnosis,
  type Finding,
} from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { readHeldJobs } from '../common/held-jobs.ts';
import { examineDeadLetters } from './dead-letters.ts';

/** Each database takes a connection and a few reads. */
const databasesMax = 100;
const atOnceMax = 8;

export async function findIdleSchedules(context: Context): Promise<Diagnosis> {
  const { client, options } = context;
  const findings: Finding[] = [];
  const unexamined: Diagnosis['unexamined'][number][] = [];
  try {
    const names =
      options.database === undefined
        ? (await client.catalog.databases({ limit: databasesMax + 1 })).map(({ name }) => name)
        : [options.database];
    if (names.length > databasesMax) {
      const what = `the schedules and queues of the databases after the first ${databasesMax}`;
      unexamined.push({ what, reason: 'name one with --db' });
    }
    await mapConcurrently(names.slice(0, databasesMax), atOnceMax, async (name) => {
      const found = await examineDatabase(context, name);
      findings.push(...found.findings);
      unexamined.push(...found.unexamined);
    });
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
    unexamined.push({ what: 'some schedules and queues', reason: error.message });
  }
  return {
    findings: findings.toSorted((a, b) => bySeverity(a, b) || a.problem.localeCompare(b.problem)),
    unexamined,
  };
}

async function examineDatabase(context: Context, database: string): Promise<Diagnosis> {
  const { client, clock } = context;
  const own = client.forDatabase(database);
  const { queues } = own;
  const held = await readHeldJobs(own);
  const all = await queues.schedules({ withRuns: true });
  const schedules = all.filter(({ isHeldBack }) => isHeldBack !== true);
  const topics = [...new Set(schedules.map(({ topic }) => topic))];
  const pages = await mapConcurrently(topics, atOnceMax, (topic) => queues.statsPage({ topic }));
  const idle = checkSchedules({ database, schedules, queues: pages.flat() }, clock.wall());
  const jobs = all.map(({ name, topic, isHeldBack, lastRuns }) => ({
    name,
    topic,
    isHeldBack,
    runs: lastRuns?.runs.map(decodeRun),
  }));
  const { findings, unexamined } = await examineDeadLetters(context, database, jobs);
  return { findings: [...findings, ...checkHeldJobs(database, held), ...idle], unexamined };
}
