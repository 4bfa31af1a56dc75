import { expect, test } from 'vitest';
import { openTestConsole } from '../server/test-console.ts';

async function open() {
  const { request } = await openTestConsole();
  return {
    get: async (path: string): Promise<unknown> => await (await request('GET', path)).json(),
    send: async (changes: object) =>
      await request('POST', '/api/queues/messages', {
        topic: '',
        text: '1',
        delayMs: 0,
        ...changes,
      }),
  };
}

test('counts messages by topic, and shows the first 50 without delivering them', async () => {
  const { get, send } = await open();
  await Promise.all(Array.from({ length: 51 }, async () => await send({ topic: ' mail ' })));
  await send({ text: '{"$bigint":"7"}', delayMs: 60_000 });
  const peek = await get('/api/queues/messages?topic=mail');
  expect(peek).toHaveProperty('waiting.length', 50);
  expect(await get('/api/queues/messages?topic=mail')).toEqual(peek);
  expect(await get('/api/queues')).toMatchObject({
    queues: [
      { topic: '', messages: 1 },
      { topic: 'mail', messages: 51, deadLetters: 0 },
    ],
    hasMore: false,
  });
});

test('pages the queues, and finds them by the start of their name', async () => {
  const { get, send } = await open();
  const topics = ['q', ...Array.from({ length: 51 }, (_, at) => `q${10 + at}`), 'a', 'z'];
  await Promise.all(topics.map(async (topic) => await send({ topic })));
  const first = topics.slice(0, 50).map((topic) => ({ topic }));
  expect(await get('/api/queues?search=q')).toMatchObject({ queues: first, hasMore: true });
  expect(await get('/api/queues?search=q&after=q58')).toMatchObject({
    queues: [{ topic: 'q59' }, { topic: 'q60' }],
    hasMore: false,
  });
  for (const search of ['q 1', 'é', 'q'.repeat(129)])
    expect(await get(`/api/queues?search=${search}`)).toEqual({ queues: [], hasMore: false });
});

test.each([
  [{ text: '{"a":}' }, 'line 1, column 6'],
  [{ topic: 'two words' }, "the queue's name may have"],
  [{ delayMs: -1 }, 'the delay must not be negative'],
  [{ delayMs: 1e30 }, 'the delay is too large'],
  [{ delayMs: 31 * 86_400_000 }, 'at most 30 days'],
  [{ text: JSON.stringify('x'.repeat(70_000)) }, 'size limit'],
])('refuses a bad message, and queues nothing (%#)', async (changes, cause) => {
  const { get, send } = await open();
  const response = await send(changes);
  expect(await response.text()).toContain(cause);
  expect([400, 413]).toContain(response.status);
  expect(await get('/api/queues')).toMatchObject({ queues: [] });
});

test('counts due, delayed and held messages apart, and says where it stopped counting', async () => {
  const { get, send } = await open();
  const later = { delayMs: 600_000 };
  for (const message of [
    {},
    { orderingKey: 'a' },
    { orderingKey: 'a' },
    later,
    { ...later, topic: 'later' },
  ])
    await send(message);
  expect(await get('/api/queues')).toMatchObject({
    queues: [
      { due: 2, delayed: 1, held: 1, isExact: true },
      { due: 0, delayed: 1, isExact: true },
    ],
  });
  await Promise.all(
    Array.from({ length: 40 }, async (_, at) => await send({ topic: `q${at % 20}` })),
  );
  const { queues } = (await get('/api/queues')) as { queues: unknown[] };
  expect(queues.slice(-2)).toMatchObject([
    { due: 2, delayed: 0, isExact: true },
    { due: 1, delayed: 1, isExact: false },
  ]);
});
