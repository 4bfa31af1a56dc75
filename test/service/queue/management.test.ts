/** Cancel, Purge, Receive and the errors of dead letters, through the Queue service on a manual clock. */
import { beforeEach, expect, test, vi } from 'vitest';
import { queueMethods } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { invoke, routesOf, type Caller } from '../../../rpc/grpc/routes.ts';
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
const errors = async () => (await call('ListDeadLetters')).deadLetters.map(({ error }) => error);

/** Runs `step` between the next search and its write. */
function beforeNextWrite(step: () => Promise<unknown>): void {
  const { gateway } = node.kv;
  vi.spyOn(gateway, 'write').mockImplementationOnce(async (...args) => {
    await step();
    return await gateway.write(...args);
  });
}

test('cancel follows a message that a retry moves behind other pages meanwhile', async () => {
  await node.enqueue(['moves'], { backoffMs: [60_000] });
  await node.enqueue(thousand);
  await node.enqueue(thousand);
  const [first] = (await call('Receive')).messages;
  beforeNextWrite(() => call('Settle', { settle: { reject: [first?.delivery] } }));
  expect(await call('Cancel', { id: first?.id })).toEqual({ cancelled: true });
  expect(await call('Cancel', { id: first?.id })).toEqual({ cancelled: false });
  expect((await call('Stats')).queues).toMatchObject([{ messages: 2000 }]);
});

test('cancel follows a message that is retried before log time reaches it', async () => {
  await node.enqueue(['moves'], { delayMs: 60_000 });
  // Only the leader's clock has reached the due time.
  node.kv.clock.wallOffsetMs += 60_000;
  const [first] = (await call('Receive')).messages;
  node.kv.clock.wallOffsetMs -= 60_000;
  for (let page = 0; page < 2; page++) await node.enqueue(thousand, { delayMs: 30_000 });
  beforeNextWrite(() => call('Settle', { settle: { reject: [first?.delivery] } }));
  expect(await call('Cancel', { id: first?.id })).toEqual({ cancelled: true });
});

test('a slow purge resumes on another node, and spares later messages and other queues', async () => {
  await node.enqueue(thousand);
  await node.enqueue(thousand, { delayMs: 60_000 });
  await node.enqueue(['other'], { topic: 'other' });
  beforeNextWrite(async () => {
    await node.enqueue(['during']);
    await node.kv.clock.advance(6000);
  });
  const { count, cursor } = await call('Purge');
  expect(count).toBe(1000);
  await node.enqueue(['between']);
  const rest = await call('Purge', { cursor }, node.follower().service);
  expect([rest.count, rest.cursor.length]).toEqual([1000, 0]);
  expect([await queued(), await queued('other')]).toEqual([['during', 'between'], ['other']]);
});

test('a received message is kept for its whole lease, without its node', async () => {
  await node.enqueue(['job']);
  const follower = node.follower();
  const { messages } = await call('Receive', { leaseMs: 20_000 }, follower.service);
  follower.hub.close();
  const other = await node.listen();
  await node.kv.clock.advance(19_000);
  const extend = { deliveries: [messages[0]?.delivery] };
  expect(await call('Extend', { extend })).toEqual({ failed: [] });
  await node.kv.clock.advance(19_000);
  expect(other.texts).toEqual([]);
  await node.kv.clock.advance(2000);
  expect(other.messages).toMatchObject([{ attempt: 2 }]);
});

test('a receive whose client has left takes no message', async () => {
  const { clock } = node.kv;
  const caller = { isCancelled: false } as Caller;
  const request = { topic: '', limit: 1, leaseMs: 0, waitMs: 20_000 };
  const deadline = asMonotonicMs(clock.monotonic() + 30_000);
  const abandoned = node.service.receive(request, deadline, defaultAccess, caller);
  await clock.advance(500);
  Object.assign(caller, { isCancelled: true }).onCancelled?.();
  await node.enqueue(['job']);
  expect((await call('Receive')).messages).toMatchObject([{ attempt: 1 }]);
  expect(await abandoned).toEqual({ messages: [] });
});

test('a dead letter says why its last attempt failed', async () => {
  await node.enqueue(['leased', 'a', 'b', 'left'], { backoffMs: [] });
  await call('Receive', { leaseMs: 1000 });
  const consumer = await node.listen();
  consumer.send({
    settle: { reject: consumer.deliveries([0, 1]), errors: ['€'.repeat(2000), 'second'] },
  });
  await node.kv.clock.advance(10);
  consumer.abort();
  await node.kv.clock.advance(2000);
  expect(await errors()).toEqual([
    '€'.repeat(341),
    'second',
    'the consumer disconnected',
    'the lease expired',
  ]);
});

test.each([
  ['Cancel', {}, 'A message id has 12 bytes'],
  ['Purge', { topic: 'a b' }, /topic|name/i],
  ['Purge', { cursor: Buffer.from('x') }, 'The cursor is not one'],
  ['Receive', { waitMs: 20_001 }, 'wait_ms must be 100 to 20000'],
  ['Settle', { settle: { errors: ['x'] } }, 'more errors than deliveries'],
] as const)('%s refuses %j', async (name, request, cause) => {
  await node.enqueue(['kept']);
  await expect(call(name, request)).rejects.toThrow(cause);
  expect(await queued()).toEqual(['kept']);
});
