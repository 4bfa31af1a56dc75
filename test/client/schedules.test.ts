import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';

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
    { name: 'leap day', cron: '0 9 29 2 *', value: { to: 1n }, nextTick, ...options },
  ]);
  await expect(kv.schedule('leap day', '0 0 30 2 *', 1)).rejects.toThrow('matches no date');
  await expect(kv.schedule('leap day', { hour: 1 } as never, 1)).rejects.toThrow('must be strings');
  expect(await kv.unschedule('leap')).toBe(false);
  expect(await kv.unschedule('leap day')).toBe(true);
  expect(await kv.schedules()).toEqual([]);
});

test('a received message has the time of its tick', async () => {
  await using kv = await openKv(':memory:');
  const { nextTick } = await kv.schedule('often', '* * * * * *', 'hello');
  const message = await kv.queue().receive();
  expect(message).toMatchObject({ value: 'hello', tick: nextTick });
  await message.accept();
}, 30_000);
