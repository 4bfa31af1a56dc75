/** The middleware of next.test.ts, which puts the installed package in place of client/web.ts. */
import { KvU64, openKv } from '../../../client/web.ts';
import type { Kv } from '../../../client/web.ts';
import { runScenarios } from './scenarios.ts';
import { refusedValues, sampleValues, show } from './values.ts';

declare const EdgeRuntime: string;

const routes: Record<string, (kv: Kv, request: Request) => Promise<unknown>> = {
  async '/order'(kv, request) {
    const order = (await request.json()) as { id: number };
    return [
      await kv.set(['orders', order.id], order),
      await kv.enqueue(order, { topic: 'orders' }),
    ];
  },
  '/scenarios': (kv) => runScenarios(kv, 'middleware'),
  async '/values'(kv) {
    const shown: Record<string, string> = {};
    for (const [name, value] of Object.entries(sampleValues((count) => new KvU64(count)))) {
      await kv.set(['values', name], value);
      shown[name] = show((await kv.get(['values', name])).value);
    }
    return shown;
  },
  /** Returns the values that should have been refused. */
  async '/refused'(kv, request) {
    const accepted = [];
    for (const [name, value] of Object.entries({
      ...refusedValues(),
      notAwaited: request.json(),
    })) {
      const result = await kv.set(['refused'], value).catch((error: unknown) => error);
      if (!(result instanceof TypeError)) accepted.push(name);
    }
    return accepted;
  },
};

export async function middleware(request: Request): Promise<Response> {
  const { KV_URL: endpoints = '', KV_TOKEN: token = '' } = process.env; // oxlint-disable-line node/no-process-env -- as a user's program does
  const kv = await openKv({ endpoints, token, timeoutMs: 60_000 });
  const route = routes[new URL(request.url).pathname];
  const result = await route?.(kv, request).catch((error: Error) => error.stack);
  return Response.json(result, { headers: { runtime: EdgeRuntime } });
}
