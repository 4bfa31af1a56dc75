/** The routes of the schedules on the Queues page. The node checks the fields. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import type { QueueCalls } from '../../../../client/core/index.ts';
import type { Backend } from '../backend.ts';
import { readBody } from '../input.ts';
import { describePayload, readPayload } from './routes.ts';
import type { Schedule } from './types.ts';

const trimmed = v.pipe(v.string(), v.trim());
const setBody = v.object({
  name: trimmed,
  cron: v.string(),
  timeZone: v.string(),
  topic: trimmed,
  text: v.string(),
  skipIfQueued: v.boolean(),
});
const deleteBody = v.object({ name: v.string() });

export function scheduleRoutes(backend: Backend): Hono {
  const queuesOf = (c: Context): QueueCalls => backend.database(c.req.query('db')).queues;
  return new Hono()
    .get('/', async (c) => {
      const all = await queuesOf(c).schedules();
      const schedules = all.map(
        ({ name, cron, timeZone, topic, nextTickMs, payload }): Schedule => ({
          name,
          cron,
          timeZone,
          topic,
          nextTickMs,
          value: describePayload(payload),
        }),
      );
      return c.json(schedules);
    })
    .post('/', async (c) => {
      const { text, ...schedule } = await readBody(c, setBody);
      await queuesOf(c).setSchedule({ ...schedule, payload: readPayload(text) });
      return c.json({});
    })
    .post('/delete', async (c) => {
      const { name } = await readBody(c, deleteBody);
      await queuesOf(c).deleteSchedule(name);
      return c.json({});
    });
}
