import { expect, test } from 'vitest';
import { openKv } from '../../client/index.ts';

const unset = (...names: string[]) => Object.fromEntries(names.map((name) => [name, undefined]));
const call = unset('timeoutMs', 'signal');
const read = {
  ...call,
  ...unset(
    'consistency',
    'maxStalenessMs',
    'atLeastVersionstamp',
    'monotonic',
    'withExpiry',
    'withPrimaryKey',
  ),
};
const page = unset('limit', 'cursor', 'reverse');
const all = { prefix: ['a'] };
const open = () =>
  openKv(':memory:', { strict: true, ...unset('timeoutMs', 'monotonic', 'log', 'token') });

test('an undefined option of a read or a write counts as absent', async () => {
  await using kv = await open();
  const write = { ...call, expireIn: undefined };
  await kv.createIndex('i', {
    on: ['a'],
    fields: ['.'],
    ...call,
    ...unset('unique', 'depth', 'where', 'wait'),
  });
  await kv.set(['a', 1], 1, write);
  await kv.increment(['a', 2], undefined, write);
  await kv.setBlob(['blob'], new Uint8Array(100_000), write);
  expect((await kv.getBlob(['blob'], read)).value).toHaveLength(100_000);
  const entry = await kv.get(['a', 1]);
  expect(await kv.get(['a', 1], read)).toStrictEqual(entry);
  expect(
    (await kv.list(all, { ...read, ...page, batchSize: undefined }).next()).value,
  ).toStrictEqual(entry);
  expect(await kv.transaction((tx) => tx.count(all, unset('limit')), call)).toBe(2);
  expect(
    (
      await kv
        .watchList(all, { ...call, ...page })
        .getReader()
        .read()
    ).value,
  ).toHaveLength(2);
});

test('an undefined option of a queue or a schedule counts as absent', async () => {
  await using kv = await open();
  const message = { ...call, ...unset('topic', 'backoffSchedule') };
  await kv.enqueue(1, {
    ...message,
    ...unset('delay', 'keysIfUndelivered', 'deduplicationKey', 'orderingKey'),
  });
  const queue = kv.queue(unset('topic', 'concurrency', 'leaseMs', 'signal'));
  expect(
    await queue.receiveMany({ ...call, ...unset('limit', 'leaseMs', 'waitMs') }),
  ).toMatchObject([{ value: 1 }]);
  await kv.schedule('s', { minute: undefined, hour: 3 }, 1, {
    ...message,
    ...unset('timeZone', 'skipIfQueued'),
  });
  expect(await kv.schedules(call)).toMatchObject([{ cron: '0 3 * * *', timeZone: 'UTC' }]);
});
