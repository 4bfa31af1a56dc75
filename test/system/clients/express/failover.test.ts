import { expect, onTestFinished, test } from 'vitest';
import { TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { algorithms, clients, times, Visitor } from './support.ts';

test("two servers keep every session, and pass exactly 100 requests, through the leader's death", async () => {
  const cluster = await startKvCluster();
  onTestFinished(() => cluster.close());
  const first = await cluster.waitForLeader();
  const nodes = [...new Set([first, ...cluster.nodes])];
  const urls = await Promise.all(
    clients.map((client) => {
      const endpoints = nodes.map((node) => (client === 'main' ? node.endpoint : node.httpUrl));
      const server = new TestProcess([client, clusterToken, ...endpoints], {
        program: 'test/system/clients/express/server-main.js',
      });
      onTestFinished(() => server.kill());
      return waitFor('the server', () => /listening at (\S+)/.exec(server.output)?.[1]);
    }),
  );
  const visitors = await times(32, async (user) => {
    const visitor = new Visitor();
    await visitor.get(`${urls[user % 2]}/sign-in/${user}`);
    return visitor;
  });

  const leader = await cluster.waitForLeader();
  const counts: Record<string, number> = {};
  let responses = 0;
  await Promise.all(
    visitors.map(async (visitor, user) => {
      const algorithm = user < 16 ? 'fixed' : 'sliding';
      for (let turn = 0; turn < 10; turn += 1) {
        const { status, text } = await visitor.get(`${urls[(user + turn) % 2]}/${algorithm}`);
        expect(text).toBe(String(user));
        const outcome = `${algorithm} ${status}`;
        counts[outcome] = (counts[outcome] ?? 0) + 1;
        // The other visitors have requests in flight, and neither limit is reached.
        if (++responses === 60) await leader.kill();
      }
    }),
  );
  expect(leader.isRunning).toBe(false);
  expect(counts).toEqual({
    'fixed 200': 100,
    'fixed 429': 60,
    'sliding 200': 100,
    'sliding 429': 60,
  });

  // Without a quorum, the middleware's option decides.
  await (await cluster.waitForLeader()).kill();
  for (const [mode, status] of [
    ['closed', 500],
    ['open', 200],
  ] as const) {
    const routes = urls.flatMap((url) =>
      algorithms.map((algorithm) => `${url}/${algorithm}/${mode}`),
    );
    for (const response of await Promise.all(routes.map((route) => new Visitor().get(route))))
      expect(response.status).toBe(status);
  }
});
