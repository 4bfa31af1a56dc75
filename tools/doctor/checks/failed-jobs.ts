/**
 * Finds the cron jobs whose last run has failed, and the queues with new dead letters. A finding goes to a webhook, so it
 * quotes nothing of a message or its error.
 */
import type { ScheduleRun } from '../../../api/model/index.ts';
import { shellWord } from '../../../base/format.ts';
import type { Diagnosis, Finding } from '../finding.ts';
import { describeQueue, listCommandOf } from './dead-letters.ts';

/** A dead letter that the operator has seen, and chose to keep, must not hide the next for weeks. */
const newMs = 86_400_000;
/** Per database. Each finding is a message to someone. */
const queueFindingsMax = 10;

type Jobs = {
  readonly database: string;
  readonly schedules: readonly {
    readonly name: string;
    readonly topic: string;
    readonly isHeldBack?: boolean | undefined;
    readonly runs?: readonly ScheduleRun[] | undefined;
  }[];
  readonly queues: readonly {
    readonly topic: string;
    readonly deadLetters?: number | undefined;
    readonly lastDeadLetterMs?: number | undefined;
  }[];
};

/** True for the attempt that decided a tick. */
function isFinal({ outcome, isRetried }: ScheduleRun): boolean {
  return outcome === 'succeeded' || (outcome === 'failed' && isRetried !== true);
}

/** A copy has the runs of its original, and no run of its own could end the warning. */
function hasFailed({ isHeldBack, runs = [] }: Jobs['schedules'][number]): boolean {
  const isCopy = isHeldBack === true || runs[0]?.reason === 'paused';
  return !isCopy && runs.find(isFinal)?.outcome === 'failed';
}

export function checkFailedJobs({ database, schedules, queues }: Jobs, nowMs: number): Diagnosis {
  // Other messages may share the queue of any other schedule. Without a recorded run, only the dead letters tell.
  const cronJobs = schedules.filter(
    ({ name, topic, runs }) =>
      name.startsWith('cron/') && topic === name && runs?.some(isFinal) === true,
  );
  // A run that succeeds ends the warning of a cron job, although its dead letters stay.
  const withLetters = queues.filter(
    ({ topic, deadLetters = 0 }) => deadLetters > 0 && !cronJobs.some((job) => job.topic === topic),
  );
  const recent = withLetters.filter(
    ({ lastDeadLetterMs = -Infinity }) => nowMs - lastDeadLetterMs < newMs,
  );
  const isOlder = withLetters.some(({ lastDeadLetterMs }) => lastDeadLetterMs === undefined);
  const common = { severity: 'warning', nodes: [], runbook: 'a-job-has-failed' } as const;
  const ofJobs = cronJobs
    .filter(hasFailed)
    // Purging is how an operator dismisses the failure of a rare job.
    .filter((job) =>
      queues.some(({ topic, deadLetters = 0 }) => topic === job.topic && deadLetters > 0),
    )
    .map(({ name }): Finding => ({
      ...common,
      code: 'CRON_JOB_FAILED',
      problem: `the last run of the cron job ${JSON.stringify(name)} of the database ${database} has failed`,
      remedy: 'This warning ends when a run succeeds. To read the error:',
      command: `kvorum queue schedule runs ${shellWord(name)} --db ${database}`,
    }));
  const ofQueues = recent.slice(0, queueFindingsMax).map(({ topic }): Finding => ({
    ...common,
    code: 'NEW_DEAD_LETTERS',
    problem: `${describeQueue(topic)} of the database ${database} has new dead letters`,
    remedy:
      'This warning ends when you retry or purge them, or a day after the last. To read the errors:',
    command: listCommandOf(database, topic),
  }));
  return {
    findings: [...ofJobs, ...ofQueues],
    unexamined: [
      isOlder && {
        what: `the failed cron jobs and new dead letters of ${database}`,
        reason: 'an older version does not report them',
      },
      recent.length > queueFindingsMax && {
        what: `the new dead letters of ${database} after the first ${queueFindingsMax} queues that have some`,
        reason: 'see kvorum queue stats',
      },
    ].filter((each) => each !== false),
  };
}
