import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { cronWith, type Cron, type CronSchedule } from '../../../client/deno-kv/cron.ts';
import { openKv } from '../../../client/index.ts';

afterEach(() => void vi.restoreAllMocks());

test('a job runs at each tick', async () => {
  const kv = await openKv(':memory:');
  const started = new Promise((resolve) => vi.spyOn(console, 'error').mockImplementation(resolve));
  const cron: Cron = cronWith({ open: () => Promise.resolve(kv), env: () => undefined });
  const stop = new AbortController();
  const handler = vi.fn<() => void>();
  const schedule: CronSchedule = { month: 1 };
  const job = cron('new year', schedule, { signal: stop.signal }, handler);
  onTestFinished(() => (stop.abort(), job));
  await started;
  await kv.advanceTime(366 * 86_400_000);
  expect(handler).toHaveBeenCalledWith();
});
