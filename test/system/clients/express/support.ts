import { once } from 'node:events';
import type { Express } from 'express';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web/open-kv.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const clients = ['main', 'web'] as const;
export const algorithms = ['fixed', 'sliding'] as const;

export function times<T>(length: number, act: (index: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length }, (_, index) => act(index)));
}

/** Starts one node for the file. The returned function opens its emptied database until the test ends. */
export function shareNode(): (client: 'main' | 'web' | 'memory') => Promise<Kv> {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startKvCluster({ count: 1 });
  });
  afterAll(async () => await cluster.close());
  return async (client) => {
    const { endpoint, httpUrl } = await cluster.waitForLeader();
    const kv = await {
      main: () => openKv({ endpoints: [endpoint], token, timeoutMs: minuteMs, strict: true }),
      web: () => openWebKv({ endpoints: [httpUrl], token, timeoutMs: minuteMs, strict: true }),
      memory: () => openKv(':memory:'),
    }[client]();
    onTestFinished(() => kv.close());
    await kv.deleteRange({ prefix: [] });
    return kv;
  };
}

/** Serves `app` until the test ends, and returns its URL. */
export async function serve(app: Express): Promise<string> {
  const server = app.listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${Object(server.address()).port}`;
}

/** Keeps one cookie. */
export class Visitor {
  #cookie = '';

  async get(url: string): Promise<{ status: number; text: string; headers: Headers }> {
    const response = await fetch(url, { headers: { cookie: this.#cookie } });
    const { status, headers } = response;
    this.#cookie = headers.get('set-cookie')?.split(';')[0] ?? this.#cookie;
    return { status, headers, text: await response.text() };
  }
}
