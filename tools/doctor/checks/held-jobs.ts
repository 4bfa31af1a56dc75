/** Names the jobs that a restored copy holds back, since a worker that relies on the copy gets none of them. */
import type { Finding } from '../finding.ts';
import { listSome } from '../format.ts';

export type HeldJobs = {
  readonly topics: readonly string[];
  /** By name. */
  readonly schedules: readonly string[];
};

/** Completes "holds back". Empty if there are no such jobs. */
export function describeHeldJobs({ topics, schedules }: HeldJobs): string {
  const queues = topics.map((topic) => (topic === '' ? '(no name)' : topic));
  const names = schedules.map((name) => JSON.stringify(name));
  return [
    ...(queues.length > 0 ? [`the restored messages in ${named('queue', queues)}`] : []),
    ...(names.length > 0 ? [`the ticks of ${named('schedule', names)}`] : []),
  ].join(', and ');
}

function named(noun: string, names: readonly string[]): string {
  return `the ${noun}${names.length > 1 ? 's' : ''} ${listSome(names)}`;
}

export function releaseCommandOf(database: string): string {
  return `kvorum queue release --db ${database}`;
}

/** A note, because a preview should hold these jobs back. */
export function checkHeldJobs(database: string, jobs: HeldJobs): readonly Finding[] {
  const held = describeHeldJobs(jobs);
  if (held === '') return [];
  return [
    {
      code: 'JOBS_HELD_BACK',
      severity: 'note',
      nodes: [],
      problem: `the database ${database} is a restored copy, and holds back ${held}`,
      remedy: 'If the original no longer runs these jobs, and the copy should run them:',
      command: releaseCommandOf(database),
      runbook: 'a-copy-holds-its-jobs-back',
    },
  ];
}
