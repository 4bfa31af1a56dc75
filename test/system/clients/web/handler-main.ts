/** A request handler for the tests of frameworks, which put the installed package in place of client/web.ts. */
import { KvU64 } from '../../../../client/web.ts';
import type { Kv } from '../../../../client/web.ts';
import { runScenarios } from './scenarios.ts';
import { refusedValues, sampleValues, show } from './values.ts';

const routes: Record<string, (kv: Kv, request: Request) => Promise<unknown>> = {
  '/scenarios': (kv) => runScenarios(kv, 'handler'),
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

export async function handle(kv: Kv, request: Request): Promise<Response> {
  const route = routes[request.url.slice(request.url.lastIndexOf('/'))];
  return Response.json(await route?.(kv, request).catch((error: Error) => error.stack));
}
