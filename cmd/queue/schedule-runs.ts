/** The commands that list a schedule's runs, and run it now. */
import { decodeRun, describeOutcome, describeWait, noRunTexts } from '../../api/index.ts';
import type { NoRunReason, ScheduleRun } from '../../api/model/index.ts';
import { valueToJson } from '../../api/tagged-json/index.ts';
import { formatSeconds, formatShortTime, formatTime, shellWord } from '../../base/format.ts';
import type { Schedule } from '../../protos/gen/queue.ts';
import type { Context } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { escapeControls } from '../kv/value-display.ts';

export async function listRuns(context: Context, name: string): Promise<ExitCode> {
  const { output, options } = context;
  const { lastRuns } = await findSchedule(context, name);
  if (lastRuns === undefined) {
    throw new CommandError('the cluster keeps no runs until all its nodes run release 0.7.0', {
      exitCode: exitCodes.otherError,
      code: 'UPGRADE_REQUIRED',
    });
  }
  const runs = lastRuns.runs.map(decodeRun);
  const header = ['TICK', 'STARTED', 'DURATION', 'OUTCOME', 'CAUSE'];
  await output.printResult(formatTable(header, runs.map(rowOf), options), runs);
  return exitCodes.done;
}

function rowOf(run: ScheduleRun): readonly string[] {
  const { tickMs, startedMs, endedMs, reason, error = '' } = run;
  const quoted = error === '' ? '–' : escapeControls(JSON.stringify(error));
  return [
    formatShortTime(tickMs),
    formatShortTime(startedMs ?? 0),
    startedMs === undefined ? '–' : formatSeconds(endedMs - startedMs),
    describeOutcome(run),
    reason === undefined ? quoted : noRunTexts[reason],
  ];
}

export async function runNow(context: Context, given: string): Promise<ExitCode> {
  const { client, output, options, onSending } = context;
  const { name, topic } = await findSchedule(context, given);
  // Before the write, so that a failed read does not hide a queued run.
  const hasConsumer = await client.queues.hasConsumer(topic);
  onSending('queues');
  const result = await client.queues.runSchedule(name);
  if (!result.ok) {
    const { reason } = result;
    if (reason === 'notFound') throw notFound(given);
    throw new CommandError(`the run was not started: ${noRunTexts[reason]}`, {
      exitCode: exitCodes.checkFailed,
      code: `NOT_RUN_${reason.replace(/[A-Z]/, '_$&').toUpperCase()}`,
      hint: hintFor(reason, topic, options.database),
    });
  }
  const wait = describeWait(result.isBehind, hasConsumer);
  const queued = `queued a run with the tick ${formatTime(result.tickMs)}`;
  await output.printResult(wait === undefined ? queued : `${queued}; it waits, because ${wait}`, {
    ...result,
    hasConsumer,
  });
  return exitCodes.done;
}

function hintFor(reason: NoRunReason, topic: string, database?: string): string | undefined {
  const db = database === undefined ? '' : ` --db ${shellWord(database)}`;
  if (reason === 'heldBack') return `to let the copy run all its jobs: kvorum queue release${db}`;
  const queue = topic === '' ? '' : ` --topic ${shellWord(topic)}`;
  return reason === 'overlap' ? `to see that run: kvorum queue peek${queue}${db}` : undefined;
}

/** The schedule of a cron job has a hash in its name, and the job's own name as its value. */
async function findSchedule({ client }: Context, name: string): Promise<Schedule> {
  const all = await client.queues.schedules({ withRuns: true });
  const named = all.find((each) => each.name === name);
  if (named !== undefined) return named;
  const jobs = all.filter(
    (each) =>
      each.name.startsWith('cron/') &&
      valueToJson({ encoding: 'v8', bytes: each.payload }) === name,
  );
  if (jobs.length > 1) {
    const names = jobs.map((job) => JSON.stringify(job.name)).join(', ');
    throw new UsageError(`several cron jobs have this name; give one of the schedules ${names}`);
  }
  if (jobs[0] === undefined) throw notFound(name);
  return jobs[0];
}

function notFound(name: string): CommandError {
  return new CommandError(`there is no schedule or cron job ${JSON.stringify(name)}`, {
    exitCode: exitCodes.notFound,
    code: 'NOT_FOUND',
    hint: 'to see the names, run kvorum queue schedule list',
  });
}
