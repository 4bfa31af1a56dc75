import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { cronWith } from '../../../client/deno-kv/cron.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../support/cluster/command.ts';

test('a schedule that every instance declares has one message for each tick, although the leader is killed', async () => {
  await using cluster = await TestCluster.start();
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const kvorum = async (...args: string[]) =>
    await runKvorum(args, { KVORUM_ENDPOINT: endpoints.join() });
  await using one = await openKv({ endpoints });
  await using other = await openKv({ endpoints: endpoints.toReversed() });
  const declare = async () =>
    await Promise.all([one, other].map((kv) => kv.schedule('beat', '* * * * * *', 7)));
  // By id, because a message may be delivered twice.
  const ticks = new Map<string, number>();
  for (const kv of [one, other])
    void kv.listenQueue((_, { id, tick }) => void ticks.set(id, Number(tick)));

  const misspelled = one.schedule('beat', '@daily', 7, { timezone: 'Asia/Tokyo' } as never);
  await expect(misspelled).rejects.toThrow('timeZone');
  const first = Math.min(...(await declare()).map(({ nextTick }) => nextTick.getTime()));
  await waitFor('a tick', () => ticks.size > 0 || undefined);
  await (await cluster.waitForLeader()).kill();
  await declare();
  await kvorum('queue', 'schedule', 'set', 'beat', '* * * * * *', '8', '--time-zone', 'Asia/Tokyo');
  const recoveredAt = Date.now();
  await waitFor('a later tick', () => [...ticks.values()].find((tick) => tick > recoveredAt));

  expect((await kvorum('queue', 'schedule', 'list')).stdout).toMatch(/beat .* Asia\/Tokyo .* 8/);
  expect((await kvorum('export', '-')).stdout).toContain('"kind":"schedule","name":"beat"');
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

test('a cron job is run by its name, never twice at once, and its run outlasts the leader', async () => {
  await using cluster = await TestCluster.start();
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const schedule = (...args: string[]) =>
    tryKvorum(['queue', 'schedule', ...args, '--endpoint', endpoints.join()]);
  const runs = async () =>
    JSON.parse((await schedule('runs', 'Clean up', '--output', 'json')).stdout);
  const stop = new AbortController();
  const [started, failure] = [Promise.withResolvers<number>(), Promise.withResolvers<void>()];
  const cron = cronWith({ open: () => openKv({ endpoints }), env: () => undefined });
  const job = cron('Clean up', '0 0 29 2 *', { signal: stop.signal }, () => {
    started.resolve(Date.now());
    return failure.promise;
  });
  try {
    await waitFor(
      'the first run',
      async () => (await schedule('run', 'Clean up')).code === 0 || undefined,
      60_000,
    );
    const startedMs = await started.promise;
    await (await cluster.waitForLeader()).kill();
    await cluster.waitForLeader();
    expect(await schedule('run', 'Clean up')).toMatchObject({
      code: 4,
      stderr: expect.stringContaining('not started: an earlier run is waiting or running'),
    });
    const failedMs = Date.now();
    failure.reject(new Error('no \u001B[31mspace\nleft'));
    const run = await waitFor('the end of the run', async () => (await runs())[0], 60_000);
    expect(run).toMatchObject({ outcome: 'failed', isManual: true, attempt: 1 });
    expect(run.startedMs).toBeLessThanOrEqual(startedMs);
    expect(run.endedMs).toBeGreaterThanOrEqual(failedMs);
    expect((await schedule('runs', 'Clean up')).stdout).toMatch(
      / s +failed \(manual\) +"Error: no \\u001b\[31mspace"\n/,
    );
    expect((await schedule('list')).stdout).toMatch(/cron\/Clean-up.* failed /);
    expect(await schedule('run', 'Clean')).toMatchObject({ code: 3 });
  } finally {
    failure.resolve();
    stop.abort();
    await job;
  }
}, 180_000);

test('a restore brings back schedules, message ids, errors and idempotency keys', async () => {
  const token = 'a-token-for-tests';
  await using cluster = await TestCluster.start(1, { token });
  const node = await cluster.waitForLeader();
  const endpoints = [node.endpoint];
  const backup = async (verb: string, ...args: string[]) =>
    await promisify(execFile)(process.execPath, [program, 'backup', verb, 'a.kvbackup', ...args], {
      cwd: cluster.directory,
      env: { KVORUM_ENDPOINT: node.endpoint },
    });
  const increment = async () => {
    const headers = { authorization: `Bearer ${token}`, 'idempotency-key': 'once' };
    const request = { method: 'POST', headers, body: '1' };
    return await (await fetch(`${node.httpUrl}/v2/json/increment/n`, request)).json();
  };
  await using kv = await openKv({ endpoints });
  const { nextTick } = await kv.schedule('beat', '* * * * * *', 7, { topic: 'beat' });
  await kv.enqueue('doomed', { backoffSchedule: [] });
  for (const message of await kv.queue().receiveMany({ waitMs: 20_000 }))
    await message.reject('no');
  const { id } = await kv.enqueue('old');
  const applied = await increment();
  await backup('save');
  kv.close();

  const expectRestored = async (database: string) => {
    await using restored = await openKv({ endpoints, database });
    const restoredAt = Date.now();
    await restored.enqueue('new');
    expect(await restored.queue().cancel(id)).toBe(true);
    expect(await restored.queue().peek()).toMatchObject([{ value: 'new' }]);
    expect(await restored.queue().deadLetters()).toMatchObject([{ error: 'no' }]);
    expect((await restored.get(['n'])).value).toBe(1);
    let expected = nextTick.getTime();
    for await (const message of restored.queue('beat')) {
      expect(Number(message.tick)).toBe(expected);
      await message.accept();
      if (expected > restoredAt) break;
      expected += 1000;
    }
  };
  await runKvorum(['db', 'create', 'copy'], { KVORUM_ENDPOINT: node.endpoint });
  await backup('restore', '--db', 'default', '--replace', 'copy');
  await expectRestored('copy');

  await node.kill();
  rmSync(node.dataDirectory, { recursive: true });
  await backup('restore', '--data', node.dataDirectory, '--expiries', 'shift');
  node.start();
  await cluster.waitForLeader(60_000);
  expect(await increment()).toEqual(applied);
  await expectRestored('default');
});
