/** The routes of scheduled messages. */
import { decodeRun, decodeRunRequested, queueMethods } from '../../../api/index.ts';
import { noRunReasons, runOutcomes, type ScheduleRun } from '../../../api/model/index.ts';
import type { Schedule } from '../../../protos/gen/queue.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { backoffSchedule, checkedTopicOf, topic } from './writes.ts';

const reason = output.optional(output.oneOf(noRunReasons));

const run = output.object<ScheduleRun>({
  outcome: output.oneOf(runOutcomes),
  tickMs: output.time,
  isManual: output.flag,
  count: output.integer,
  attempt: output.optional(output.integer),
  startedMs: output.optional(output.time),
  endedMs: output.time,
  error: output.optional(output.text),
  isRetried: output.optional(output.flag),
  reason,
});

const schedule = output.mapped(
  output.object({
    name: output.text,
    cron: output.text,
    timeZone: output.text,
    value: output.message,
    topic: output.text,
    backoffSchedule: output.optional(output.list(output.integer)),
    skipIfQueued: output.flag,
    orderingKey: output.optional(output.text),
    nextTickMs: output.time,
    runs: output.optional(output.list(run)),
  }),
  (found: Schedule) => ({
    ...found,
    value: found.payload,
    orderingKey: found.orderingKey === '' ? undefined : found.orderingKey,
    backoffSchedule: found.backoffSchedule?.intervalsMs,
    runs: found.lastRuns?.runs.map(decodeRun),
  }),
);

export const scheduleRoutes = {
  listSchedules: route({
    verb: 'GET',
    path: 'schedules',
    summary: 'Lists the schedules, each with its last runs, newest first.',
    method: queueMethods.ListSchedules,
    query: {},
    request: () => ({ withRuns: true }),
    output: output.object({ schedules: output.list(schedule) }),
    result: (response) => response,
  }),
  schedule: route({
    verb: 'PUT',
    path: 'schedules',
    summary:
      'Creates or replaces a schedule, which enqueues the value at each tick of the cron expression.',
    method: queueMethods.SetSchedule,
    query: { name: input.text },
    rest: 'name',
    body: input.object({
      cron: input.text,
      value: input.message,
      timeZone: input.optional(input.text),
      topic,
      backoffSchedule,
      skipIfQueued: input.optional(input.flag),
      orderingKey: input.optional(input.text),
    }),
    request: ({ name }, { value, backoffSchedule: intervalsMs, ...others }) => ({
      schedule: {
        name,
        payload: value,
        backoffSchedule: intervalsMs && { intervalsMs },
        ...others,
        topic: checkedTopicOf(others),
      },
    }),
    output: output.object({ nextTickMs: output.time }),
    result: (response) => response,
  }),
  runSchedule: route({
    verb: 'POST',
    path: 'run-schedule',
    summary:
      "Enqueues a schedule's value now, by the same rules as a tick. If `ok` is false, `reason` says why nothing was enqueued.",
    method: queueMethods.RunSchedule,
    query: { name: input.text },
    rest: 'name',
    request: (query) => query,
    output: output.object({
      ok: output.flag,
      tickMs: output.optional(output.time),
      isBehind: output.optional(output.flag),
      reason,
    }),
    result: (response) => ({
      tickMs: undefined,
      isBehind: undefined,
      reason: undefined,
      ...decodeRunRequested(response),
    }),
  }),
  unschedule: route({
    verb: 'DELETE',
    path: 'schedules',
    summary: 'Deletes a schedule.',
    method: queueMethods.DeleteSchedule,
    query: { name: input.text },
    rest: 'name',
    request: (query) => query,
    output: output.object({ existed: output.flag }),
    result: (response) => response,
  }),
};
