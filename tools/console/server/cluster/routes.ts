/** The routes that types.ts lists. */
import { Hono } from 'hono';
import * as v from 'valibot';
import type { Backend } from '../backend.ts';
import { ApiError, notApplicable } from '../errors.ts';
import { streamEvents } from '../events.ts';
import { readBody } from '../input.ts';
import { ClusterMonitor } from './monitor.ts';
import type { ControlAction } from './types.ts';

const actionSchema: v.GenericSchema<ControlAction> = v.variant('action', [
  v.object({ action: v.picklist(['load-on', 'load-off', 'heal']) }),
  v.object({
    action: v.picklist(['kill', 'restart', 'pause', 'resume', 'partition', 'reconnect']),
    node: v.pipe(v.string(), v.maxLength(64)),
  }),
  v.object({
    action: v.picklist(['isolate-region', 'reconnect-region']),
    region: v.pipe(v.string(), v.maxLength(63)),
  }),
]);

/** The polling of the nodes ends when `signal` aborts. */
export function clusterRoutes(backend: Backend, signal: AbortSignal): Hono {
  const { clock, controls } = backend;
  /** At most one for each group that the cluster has had. */
  const opened = new Map<string | undefined, ClusterMonitor>();
  const monitor = (group?: string): ClusterMonitor => {
    const found =
      opened.get(group) ??
      new ClusterMonitor({ cluster: backend.cluster(), group, controls, clock, signal });
    opened.set(group, found);
    return found;
  };
  return new Hono()
    .get('/', async (c) => c.json(await monitor().snapshot()))
    .get('/history', (c) => c.json(monitor().history()))
    .get('/live', async (c) => {
      const group = c.req.query('group');
      const others = group === undefined ? [] : (await monitor().snapshot()).groups?.slice(1);
      const followed = monitor(others?.find(({ name }) => name === group)?.name);
      return streamEvents(c, clock, (ending) => followed.follow(ending));
    })
    .post('/controls', async (c) => {
      if (controls === undefined) throw notApplicable('only kvorum up has controls');
      const result = await controls.act(await readBody(c, actionSchema));
      if ('problem' in result) throw new ApiError(409, 'CONFLICT', result.problem);
      for (const each of opened.values()) each.showControls();
      return c.json(controls.state());
    });
}
