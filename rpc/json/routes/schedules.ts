/** The routes of scheduled messages. */
import { queueMethods } from '../../../api/index.ts';
import type { Schedule } from '../../../protos/gen/queue.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { backoffSchedule, checkedTopicOf, topic } from './writes.ts';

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
  }),
  (found: Schedule) => ({
    ...found,
    value: found.payload,
    orderingKey: found.orderingKey === '' ? undefined : found.orderingKey,
    backoffSchedule: found.backoffSchedule?.intervalsMs,
  }),
);

export const scheduleRoutes = {
  listSchedules: route({
    verb: 'GET',
    path: 'schedules',
    summary: 'Lists the schedules.',
    method: queueMethods.ListSchedules,
    query: {},
    request: () => ({}),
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
