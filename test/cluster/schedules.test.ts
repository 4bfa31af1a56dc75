import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import { program, TestCluster, waitFor } from '../support/cluster/cluster-process.ts';

test('a schedule that every instance declares has one message for each tick, although the leader is killed', async () => {
  await using cluster = await TestCluster.start();
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const kvorum = async (...args: string[]) =>
    await promisify(execFile)(process.execPath, [program, ...args], {
      env: { KVORUM_ENDPOINT: endpoints.join() },
    });
  await using one = await openKv({ endpoints });
  await using other = await openKv({ endpoints: endpoints.toReversed() });
  const declare = async () =>
    await Promise.all([one, other].map((kv) => kv.schedule('beat', '* * * * * *', 7)));
  // By id, because a message may be delivered twice.
  const ticks = new Map<string, number>();
  for (const kv of [one, other])
    void kv.listenQueue((_, { id, tick }) => void ticks.set(id, Number(tick)));

  const first = Math.min(...(await declare()).map(({ nextTick }) => nextTick.getTime()));
  await waitFor('a tick', () => ticks.size > 0 || undefined);
  await (await cluster.waitForLeader()).kill();
  await declare();
  await kvorum('queue', 'schedule', 'set', 'beat', '* * * * * *', '8', '--time-zone', 'Asia/Tokyo');
  const recoveredAt = Date.now();
  await waitFor('a later tick', () => [...ticks.values()].find((tick) => tick > recoveredAt));

  expect((await kvorum('queue', 'schedule', 'list')).stdout).toMatch(/beat .* Asia\/Tokyo .* 8/);
  expect((await kvorum('export', '-')).stderr).toContain('schedules were left out: 1');
  await kvorum('queue', 'schedule', 'delete', 'beat');
  await expect(kvorum('queue', 'schedule', 'delete', 'beat')).rejects.toMatchObject({ code: 3 });
  await waitFor(
    'an empty queue',
    async () => (await one.queue().length()) === 0 || undefined,
    60_000,
  );
  const all = [...ticks.values()].toSorted((a, b) => a - b);
  expect(all).toEqual(all.map((_, at) => first + 1000 * at));
});
