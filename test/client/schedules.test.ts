import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';
import { cronOf } from '../../client/internal/cron-object.ts';

test('an embedded database sets, lists and deletes schedules', async () => {
  await using kv = await openKv(':memory:');
  const options = {
    timeZone: 'Asia/Tokyo',
    topic: 'mail',
    backoffSchedule: [],
    skipIfQueued: true,
  };
  const { nextTick } = await kv.schedule('leap day', ' 0  9\t29 2 *\n', { to: 1n }, options);
  expect(nextTick.toISOString()).toContain('-02-29T00:00:00');
  expect(await kv.schedules()).toEqual([
    { name: 'leap day', cron: '0 9 29 2 *', value: { to: 1n }, nextTick, runs: [], ...options },
  ]);
  await expect(kv.schedule('leap day', '0 0 30 2 *', 1)).rejects.toThrow('matches no date');
  await expect(kv.schedule('leap day', { hours: 1 } as never, 1)).rejects.toThrow('hours');
  await expect(kv.schedule(1 as never, '@daily', 1)).rejects.toThrow('must be strings');
  await expect(kv.schedule('leap day', '@daily', 1, { timeZone: 'BST' })).rejects.toThrow('IANA');
  await kv.schedule('leap day', { dayOfWeek: { start: 6, end: 2 } }, 1);
  expect(await kv.schedules()).toMatchObject([{ cron: '0 0 * * FRI-MON' }]);
  expect(await kv.unschedule('leap')).toBe(false);
  expect(await kv.unschedule('leap day')).toBe(true);
  expect(await kv.schedules()).toEqual([]);
});

test('a received message has the time of its tick, and so have its dead letter and its retry', async () => {
  await using kv = await openKv(':memory:');
  const { nextTick } = await kv.schedule('often', '* * * * * *', 'hello', { backoffSchedule: [] });
  const queue = kv.queue();
  const message = await queue.receive();
  expect(message).toMatchObject({ value: 'hello', tick: nextTick });
  await kv.unschedule('often');
  message.reject();
  await queue.close();
  expect(await queue.deadLetters()).toMatchObject([{ tick: nextTick }]);
  await queue.retryDeadLetters();
  expect((await queue.peek()).map(({ tick }) => tick)).toContainEqual(nextTick);
}, 30_000);

test('the ticks of a schedule with an ordering key are delivered one at a time', async () => {
  await using kv = await openKv(':memory:');
  await expect(kv.schedule('a', '@daily', 1, { orderingKey: '' })).rejects.toThrow('orderingKey');
  const { nextTick } = await kv.schedule('a', '@daily', 1, { topic: 'mail', orderingKey: 'run' });
  expect(await kv.schedules()).toMatchObject([{ topic: 'mail', orderingKey: 'run' }]);
  await kv.advanceTime(3 * 86_400_000);
  const queue = kv.queue('mail');
  expect(await queue.length()).toBeGreaterThan(2);
  expect(await queue.receiveMany({ limit: 3 })).toMatchObject([
    { tick: nextTick, orderingKey: 'run' },
  ]);
  await kv.schedule('a', '@daily', 1, { topic: 'mail' });
  expect((await kv.schedules())[0]).not.toHaveProperty('orderingKey');
});

test('a schedule lists its attempts with their times and errors, and the ticks that it skipped', async () => {
  await using kv = await openKv(':memory:');
  const options = { skipIfQueued: true, backoffSchedule: [1] };
  await kv.schedule('a', '@yearly', 1, options);
  const { tick } = await kv.runSchedule('a');
  const queue = kv.queue({ leaseMs: 60_000 });
  const first = await queue.receive();
  expect(first.tick).toEqual(tick);
  expect(await kv.runSchedule('a')).toEqual({ ok: false, reason: 'overlap' });
  await kv.advanceTime(5000);
  first.reject(new Error('no mail server\nsecond line'));
  await (await queue.receive()).atomic().set(['sent'], true).commit();
  // Every start of a program declares the schedule again.
  await kv.schedule('a', '@yearly', 2, options);
  const [{ runs }] = await kv.schedules();
  expect(runs).toMatchObject([
    { outcome: 'succeeded', attempt: 2, tick, isManual: true, started: expect.any(Date) },
    { outcome: 'failed', attempt: 1, tick, isRetried: true, error: 'Error: no mail server' },
  ]);
  expect(runs[1].durationMs).toBeGreaterThanOrEqual(5000);
  expect(runs[0].durationMs).toBeLessThan(5000);

  await kv.schedule('a', '@daily', 2, options);
  await kv.advanceTime(4 * 86_400_000);
  await queue.purge();
  expect((await kv.schedules())[0].runs.slice(0, 2)).toMatchObject([
    { outcome: 'cancelled', isManual: false },
    { outcome: 'skipped', reason: 'overlap', count: 3 },
  ]);
  await kv.unschedule('a');
  expect(await kv.runSchedule('a')).toEqual({ ok: false, reason: 'notFound' });
  await kv.schedule('a', '@yearly', 1, { orderingKey: 'run' });
  expect(await kv.schedules()).toMatchObject([{ runs: [] }]);
  expect(await kv.runSchedule('a')).toMatchObject({ ok: true, isBehind: false });
  expect(await kv.runSchedule('a')).toMatchObject({ ok: true, isBehind: true });
});

test.each([
  [{}, '* * * * *'],
  [{ hour: { every: 6 } }, '0 */6 * * *'],
  [{ month: { exact: [1, 7] } }, '0 0 1 1,7 *'],
  [{ minute: { start: 5 }, dayOfWeek: 1 }, '5/1 * * * SUN'],
  [{ dayOfMonth: { start: 1, end: 9, every: 2 } }, '0 0 1-9/2 * *'],
])("Deno's schedule %j is %s", (schedule, cron) => {
  expect(cronOf(schedule)).toBe(cron);
});

test.each([new Date(0), null, { dayOfWeek: 0 }, { hour: { end: 3 } }, { hour: '3' }])(
  '%j is no schedule',
  (schedule) => {
    expect(() => cronOf(schedule as never)).toThrow(TypeError);
  },
);
