/** Where the preloads run the jobs of `Deno.cron`. */
import { expect, test, vi } from 'vitest';
import { notApplied } from '../../../client/core/errors.ts';
import { openKv } from '../../../client/index.ts';
import { OtherServerError } from '../../../client/open-kv.ts';
import { preloadedCron } from '../../../client/preload/cron.ts';

function setUp() {
  /** The jobs that Deno's own cron has. */
  const own = new Set<string>();
  const denoCron = (name, _schedule, { signal }) =>
    new Promise<void>((resolve) => {
      own.add(name);
      signal.addEventListener('abort', () => (own.delete(name), resolve()));
    });
  const { cron, useCluster } = preloadedCron(denoCron, () => undefined);
  const stop = new AbortController();
  const start = (name) => cron(name, '0 0 1 1 *', { signal: stop.signal }, () => undefined);
  return { own, start, stop, useCluster };
}

test('jobs move to the first cluster that the program opens', async () => {
  using printed = vi.spyOn(console, 'error').mockReturnValue();
  const { own, start, stop, useCluster } = setUp();
  const early = start('early');
  expect([...own]).toEqual(['early']);
  const kv = await openKv(':memory:');
  useCluster(() => Promise.resolve(kv));
  useCluster(() => Promise.reject(new Error('a second cluster')));
  const late = start('late');
  await vi.waitFor(() => expect(printed).toHaveBeenCalledTimes(2));
  expect([own.size, (await kv.schedules()).length]).toEqual([0, 2]);
  stop.abort();
  await Promise.all([early, late]);
});

test("with another server than Kvorum, jobs are Deno's own", async () => {
  using printed = vi.spyOn(console, 'error').mockReturnValue();
  const { own, start, stop, useCluster } = setUp();
  useCluster(() => Promise.reject(new OtherServerError('not served by Kvorum')));
  const jobs = [start('a'), start('b')];
  await vi.waitFor(() => expect([...own].toSorted()).toEqual(['a', 'b']));
  expect(printed).not.toHaveBeenCalled();
  stop.abort();
  await Promise.all(jobs);
});

test('in an outage a job waits, and does not run in every instance', async () => {
  using printed = vi.spyOn(console, 'error').mockReturnValue();
  const { own, start, stop, useCluster } = setUp();
  useCluster(() => Promise.reject(notApplied('UNREACHABLE', 'no node responds')));
  const job = start('a');
  await vi.waitFor(() =>
    expect(printed).toHaveBeenCalledWith(expect.stringContaining('tries again')),
  );
  expect(own.size).toBe(0);
  stop.abort();
  await job;
});

test("a job that cannot start names the way to Deno's own cron", async () => {
  using _ = vi.spyOn(console, 'error').mockReturnValue();
  const { start, useCluster } = setUp();
  useCluster(() => Promise.reject(notApplied('UNAUTHENTICATED', 'refused')));
  await expect(start('a')).rejects.toThrow('KVORUM_CRON_ONCE=false');
});
