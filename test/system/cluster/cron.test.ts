import { expect, onTestFinished, test, vi } from 'vitest';
import { cronWith } from '../../../client/deno-kv/cron.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** Deno's expressions have no seconds, and a test cannot wait for minutes. */
function tickingEachSecond(kv: Kv): Kv {
  const schedule = kv.schedule.bind(kv);
  kv.schedule = (name, _, ...rest) => schedule(name, '* * * * * *', ...rest);
  return kv;
}

test(
  'a run stays alone while its leader freezes, the next one dies and all nodes restart',
  { timeout: 180_000 },
  async () => {
    await using cluster = await TestCluster.start();
    const first = await cluster.waitForLeader();
    const others = cluster.nodes.filter((node) => node !== first);
    const endpoints = [first, ...others].map(({ endpoint }) => endpoint);
    const print = vi.spyOn(console, 'error').mockReturnValue();
    onTestFinished(() => print.mockRestore());
    const stop = new AbortController();
    const runs: number[] = [];
    let finish;
    const finished = new Promise<void>((resolve) => (finish = resolve));
    const start = (instance: number, own: readonly string[]) => {
      const open = async () =>
        tickingEachSecond(await openKv({ endpoints: own, timeoutMs: 120_000 }));
      return cronWith({ open, env: () => undefined })(
        'slow job',
        {},
        { signal: stop.signal },
        () => {
          runs.push(instance);
          return finished;
        },
      );
    };
    const observed = others.map(({ endpoint }) => endpoint);
    await using kv = await openKv({ endpoints: observed, timeoutMs: 60_000 });
    const nextTick = async () => Number((await kv.schedules())[0].nextTick);
    const awaitTicks = async (count: number) => {
      const endMs = (await nextTick()) + 1000 * count;
      await waitFor('more ticks', async () => (await nextTick()) >= endMs || undefined, 60_000);
    };

    const jobs = [start(0, endpoints)];
    try {
      await waitFor('the first run', () => runs.length > 0 || undefined);
      jobs.push(start(1, observed), start(2, observed.toReversed()));
      first.process.signal('SIGSTOP');
      await awaitTicks(8);
      await first.kill();
      first.start();
      await cluster.waitForCatchUp(first);
      await (await cluster.waitForLeader()).kill();
      await awaitTicks(3);
      await Promise.all(cluster.nodes.filter((node) => node.isRunning).map((node) => node.kill()));
      for (const node of cluster.nodes) node.start();
      await awaitTicks(5);
      expect(runs).toEqual([0]);

      finish();
      await waitFor('later runs', () => runs.length > 3 || undefined);
      const [{ topic }] = await kv.schedules();
      expect(await kv.queue(topic).deadLetters()).toEqual([]);
    } finally {
      finish();
      stop.abort();
      await Promise.all(jobs);
    }
  },
);

test('a job goes on after its schedule was deleted', async () => {
  await using cluster = await TestCluster.start(1, { token: 'a-token-for-tests' });
  const { endpoint, httpUrl } = await cluster.waitForLeader();
  const kvorum = (...args: string[]) => runKvorum(args, { KVORUM_ENDPOINT: endpoint });
  const print = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => print.mockRestore());
  const open = async () =>
    tickingEachSecond(await openKv({ endpoints: [httpUrl], token: 'a-token-for-tests' }));
  const [clock, stop, handler] = [new ManualClock(), new AbortController(), vi.fn<() => void>()];
  const cron = cronWith({ open, env: () => undefined, clock });
  const job = cron('job', {}, { signal: stop.signal }, handler);
  try {
    await waitFor('a run', () => handler.mock.calls.length > 0 || undefined);
    const [name] = /cron\/job\S*/.exec((await kvorum('queue', 'schedule', 'list')).stdout);
    await kvorum('queue', 'schedule', 'delete', name);
    expect((await kvorum('queue', 'schedule', 'list')).stdout).not.toContain('cron/job');
    handler.mockClear();
    await clock.advance(60_000);
    await waitFor('later runs', () => handler.mock.calls.length > 1 || undefined);
  } finally {
    stop.abort();
    await job;
  }
});

test('a read-only token cannot start a job', async () => {
  await using cluster = await TestCluster.start(1);
  const { endpoint } = await cluster.waitForLeader();
  const args = ['token', 'create', '--db', 'default', '--read-only', '--output', 'json'];
  const { token } = JSON.parse((await runKvorum(args, { KVORUM_ENDPOINT: endpoint })).stdout);
  const print = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => print.mockRestore());
  const open = () => openKv({ endpoints: [endpoint], token });
  const job = cronWith({ open, env: () => undefined })('job', {}, () => undefined);
  await expect(job).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});
