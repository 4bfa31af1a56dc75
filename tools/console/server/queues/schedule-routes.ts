/** The routes of the schedules on the Queues page. The node checks the fields. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { decodeRun, describeOutcome, describeWait, noRunTexts } from '../../../../api/index.ts';
import type { ScheduleRun } from '../../../../api/model/index.ts';
import type { QueueCalls } from '../../../../client/core/index.ts';
import type { Backend } from '../backend.ts';
import { ApiError } from '../errors.ts';
import { readBody } from '../input.ts';
import { describePayload, readPayload } from './routes.ts';
import type { Run, RunResult, Schedule } from './types.ts';

const trimmed = v.pipe(v.string(), v.trim());
const setBody = v.object({
  name: trimmed,
  cron: v.string(),
  timeZone: v.string(),
  topic: trimmed,
  text: v.string(),
  skipIfQueued: v.boolean(),
  replaces: v.optional(v.boolean(), false),
});
const nameBody = v.object({ name: v.string() });

function describeRun(run: ScheduleRun): Run {
  const { outcome, tickMs, startedMs, endedMs, reason, error = '' } = run;
  const note = reason === undefined ? error : noRunTexts[reason];
  return { outcome, tickMs, startedMs, endedMs, label: describeOutcome(run), note };
}

async function runNow(queues: QueueCalls, name: string): Promise<RunResult> {
  const schedule = (await queues.schedules()).find((each) => each.name === name);
  // Before the write, so that a failed read does not hide a queued run.
  const hasConsumer = schedule === undefined ? null : await queues.hasConsumer(schedule.topic);
  const result = await queues.runSchedule(name);
  const cause = result.ok ? describeWait(result.isBehind, hasConsumer) : noRunTexts[result.reason];
  return { isQueued: result.ok, cause };
}

export function scheduleRoutes(backend: Backend): Hono {
  const queuesOf = (c: Context): QueueCalls => backend.database(c.req.query('db')).queues;
  return new Hono()
    .get('/', async (c) => {
      const all = await queuesOf(c).schedules({ withRuns: true });
      const schedules = all.map(
        ({ name, cron, timeZone, topic, nextTickMs, payload, lastRuns }): Schedule => ({
          name,
          cron,
          timeZone,
          topic,
          nextTickMs,
          value: describePayload(payload),
          runs: lastRuns?.runs.map((run) => describeRun(decodeRun(run))) ?? null,
        }),
      );
      return c.json(schedules);
    })
    .post('/', async (c) => {
      const { text, replaces, ...schedule } = await readBody(c, setBody);
      const queues = queuesOf(c);
      // The page's list may be old, or may have failed to load.
      if (!replaces && (await queues.schedules()).some(({ name }) => name === schedule.name))
        throw new ApiError(
          409,
          'ALREADY_EXISTS',
          'a schedule of that name exists; nothing was changed',
        );
      await queues.setSchedule({ ...schedule, payload: readPayload(text) });
      return c.json({});
    })
    .post('/run', async (c) => {
      const { name } = await readBody(c, nameBody);
      return c.json(await runNow(queuesOf(c), name));
    })
    .post('/delete', async (c) => {
      const { name } = await readBody(c, nameBody);
      await queuesOf(c).deleteSchedule(name);
      return c.json({});
    });
}
