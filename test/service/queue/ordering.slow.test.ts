/** Ordering keys, through the Queue service on a manual clock. */
import { beforeEach, expect, test, vi } from 'vitest';
import { queueMethods } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { invoke, routesOf } from '../../../rpc/grpc/routes.ts';
import { defaultAccess } from '../../../service/access/access.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

type Methods = typeof queueMethods;

async function call<Name extends keyof Methods>(
  name: Name,
  request: object = {},
  service = node.service,
): Promise<ReturnType<Methods[Name]['response']['decode']>> {
  const method = queueMethods[name];
  const route = routesOf([service]).get(method.path) as never;
  const deadline = asMonotonicMs(node.kv.clock.monotonic() + 10_000);
  const bytes = method.request.encode(request).finish();
  const response = await node.kv.run(
    invoke<Promise<object>>(route, bytes, deadline, defaultAccess),
  );
  return method.response.decode(method.response.encode(response).finish()) as never;
}

const thousand = Array.from({ length: 1000 }, () => 'x');
const queued = async (topic = '') =>
  (await call('Peek', { topic })).messages.map(({ payload }) => String(payload));

/** Runs `step` between the next search and its write. */
function beforeNextWrite(step: () => Promise<unknown>): void {
  const { gateway } = node.kv;
  vi.spyOn(gateway, 'write').mockImplementationOnce(async (...args) => {
    await step();
    return await gateway.write(...args);
  });
}

const ada = { orderingKey: 'ada' };

test('a delayed or retried message holds back its key alone', async () => {
  const consumer = await node.listen();
  await node.enqueue(['1'], { ...ada, delayMs: 500 });
  await node.enqueue(['2'], ada);
  await node.enqueue(['3'], { ...ada, delayMs: 5000 });
  await node.enqueue(['bob'], { orderingKey: 'bob' });
  await node.enqueue(['plain']);
  await node.kv.clock.advance(600);
  consumer.reject(2);
  await node.kv.clock.advance(200);
  expect(consumer.texts).toEqual(['bob', 'plain', '1', '1']);
  consumer.acknowledge(2);
  await node.kv.clock.advance(200);
  expect(consumer.texts).toHaveLength(4);
  consumer.acknowledge(3);
  await node.kv.clock.advance(200);
  consumer.acknowledge(4);
  await node.kv.clock.advance(200);
  expect(consumer.texts.slice(4)).toEqual(['2']);
  await node.kv.clock.advance(5000);
  expect(consumer.messages.slice(5)).toMatchObject([{ attempt: 1, ...ada }]);
});

test('an expired last attempt releases the key, and retried dead letters go to its end in order', async () => {
  await node.enqueue(['1', '2', '3'], { ...ada, backoffMs: [] });
  for (const text of ['1', '2']) {
    const { messages } = await call('Receive', { limit: 10, leaseMs: 1000 });
    expect(messages.map(({ payload }) => String(payload))).toEqual([text]);
    await node.kv.clock.advance(1500);
  }
  expect((await call('ListDeadLetters')).deadLetters).toMatchObject([ada, ada]);
  await call('RetryDeadLetters', { numbers: [2, 1] });
  expect(await queued()).toEqual(['3', '1', '2']);
});

test('one worker takes turns between a backlog and newer messages', async () => {
  await node.enqueue(thousand, ada);
  await node.enqueue(['bob'], { orderingKey: 'bob' });
  const consumer = await node.listen({ maxInFlight: 1 });
  for (const position of [0, 1]) {
    consumer.acknowledge(position);
    await node.kv.clock.advance(50);
  }
  expect(consumer.texts).toEqual(['x', 'x', 'bob']);
});

test('peek pages through held messages, and each can be cancelled', async () => {
  await node.enqueue(['1', '2', '3', '4'], ada);
  const consumer = await node.listen();
  const { messages: first } = await call('Peek', { limit: 2 });
  const { messages: rest } = await call('Peek', { after: first[1]?.delivery });
  for (const message of [rest[1], first[1], first[0]])
    expect(await call('Cancel', { id: message?.id })).toEqual({ cancelled: true });
  await node.kv.clock.advance(50);
  expect([consumer.texts, await queued()]).toEqual([['1', '3'], ['3']]);
});

test('cancel follows a message that is released meanwhile', async () => {
  await node.enqueue(['1', '2', '3'], ada);
  const [head, second] = (await call('Peek')).messages;
  beforeNextWrite(() => call('Settle', { settle: { acknowledge: [head?.delivery] } }));
  expect(await call('Cancel', { id: second?.id })).toEqual({ cancelled: true });
  expect(await queued()).toEqual(['3']);
});

test('cancel finds a head without reading its backlog, and a message deep in the backlog', async () => {
  for (let page = 0; page < 3; page += 1) await node.enqueue(thousand, ada);
  const { messages } = await call('Peek', { limit: 1000 });
  const deep = (await call('Peek', { after: messages.at(-1)?.delivery })).messages.at(-1);
  const read = vi.spyOn(node.service, 'read');
  expect(await call('Cancel', { id: messages[0]?.id })).toEqual({ cancelled: true });
  expect(read).toHaveBeenCalledTimes(2);
  expect(await call('Cancel', { id: deep?.id })).toEqual({ cancelled: true });
  expect(await call('Cancel', { id: deep?.id })).toEqual({ cancelled: false });
});

test('a purge resumes among held messages, releases none of them, and spares later ones', async () => {
  for (let page = 0; page < 2; page += 1) await node.enqueue(thousand, ada);
  const consumer = await node.listen();
  beforeNextWrite(async () => {
    await node.enqueue(['later', 'last'], ada);
    await node.kv.clock.advance(6000);
  });
  const { count, cursor } = await call('Purge');
  expect([count, (await call('Purge', { cursor })).count]).toEqual([1000, 1000]);
  await node.kv.clock.advance(50);
  expect([consumer.texts, await queued()]).toEqual([
    ['x', 'later'],
    ['later', 'last'],
  ]);
});

test('acknowledgements that release many large messages take several log entries', async () => {
  for (let key = 0; key < 80; key += 1)
    await node.enqueue(['head', 'x'.repeat(65_536)], { orderingKey: `${key}` });
  const [last, ...heads] = (await call('Peek', { limit: 80 })).messages.map(
    ({ delivery }) => delivery,
  );
  const write = vi.spyOn(node.kv.gateway, 'write');
  const settle = { acknowledge: [...heads, heads[0]], reject: [last, heads.at(-1)] };
  expect((await call('Settle', { settle })).settled).toEqual({
    failedAcknowledge: [79],
    failedReject: [1],
  });
  expect(write).toHaveBeenCalledTimes(2);
});

/** Acknowledges one message at a time, and returns the first `count` texts. */
async function work(count: number, afterEach = async () => {}): Promise<readonly string[]> {
  const consumer = await node.listen({ maxInFlight: 1 });
  for (let position = 0; position < count - 1; position += 1) {
    consumer.acknowledge(position);
    await afterEach();
    await node.kv.clock.advance(10);
  }
  return consumer.texts;
}

test('a released message does not wait for a steady backlog of later ones', async () => {
  await node.enqueue(
    Array.from({ length: 10 }, (_, step) => `${step}`),
    ada,
  );
  await node.enqueue(thousand.slice(0, 300));
  const texts = await work(20, () => node.enqueue(['x']));
  expect(texts.filter((text) => text !== 'x').join('')).toBe('0123456789');
});

test('the older backlog of a key gets only every other turn', async () => {
  await node.enqueue(thousand, ada);
  await node.kv.clock.advance(1000);
  await node.enqueue(['a', 'b', 'c']);
  expect((await work(8)).join('')).toMatch(/^x+ax+bx+cx+$/);
});
