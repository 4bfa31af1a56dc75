/** What Peek and Stats say about deliveries and consumers, when a follower is asked. */
import { beforeEach, expect, test, vi } from 'vitest';
import { consumersMax, messageStates, type Method } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { QueueCalls } from '../../../client/core/index.ts';
import { MessageState } from '../../../protos/gen/queue.ts';
import { invoke, routesOf } from '../../../rpc/grpc/routes.ts';
import { defaultAccess } from '../../../service/index.ts';
import { Presence } from '../../../service/queue/presence.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';

let node: QueueNode;
let queues: QueueCalls;
/** The time that passes during each call, of the 1000 ms that it may take. */
let callMs: number;
beforeEach(async () => {
  callMs = 0;
  node = await QueueNode.start(3000);
  const routes = routesOf([node.follower().service]);
  const call = async <Request, Response>(method: Method<Request, Response>, request: Request) => {
    const deadline = asMonotonicMs(node.kv.clock.monotonic() + 1000);
    const bytes = method.request.encode(request).finish();
    const route = routes.get(method.path) as never;
    const pending = invoke<Promise<never>>(route, bytes, deadline, defaultAccess);
    await node.kv.clock.advance(callMs);
    const response = await node.kv.run(pending);
    return method.response.decode(method.response.encode(response).finish());
  };
  queues = new QueueCalls({ call });
});

const states = async () => (await queues.peek('', 10)).map(({ state }) => state);

test('the names of the states are in the order of the enum', () => {
  const names = messageStates.map((name) => name.replace('unknown', 'unspecified').toUpperCase());
  expect(Object.entries(MessageState)).toEqual(
    names.map((name, at) => [`MESSAGE_STATE_${name}`, at]),
  );
});

test('a message is due, running, and delayed by its backoff', async () => {
  await node.enqueue(['a', 'b'], { backoffMs: [60_000] });
  await node.enqueue(['c'], { topic: 'other' });
  expect(await states()).toEqual(['due', 'due']);
  const consumer = await node.listen({ maxInFlight: 1 }, { at: node.follower() });
  expect(await states()).toEqual(['running', 'due']);
  expect(await queues.stats()).toMatchObject([{ hasConsumer: true }, { hasConsumer: false }]);
  consumer.abort();
  await node.kv.clock.advance(10);
  expect(await states()).toEqual(['due', 'delayed']);
  expect(await queues.hasConsumer('')).toBe(false);
});

test('a polling consumer counts between its calls, and peek does not renew its lease', async () => {
  await node.enqueue(['a']);
  await queues.receive({ leaseMs: 5000 });
  expect(await queues.peek('', 1)).toMatchObject([{ state: 'running', hasConsumer: true }]);
  await node.kv.clock.advance(4000);
  expect(await queues.peek('', 1)).toMatchObject([{ state: 'running', hasConsumer: false }]);
  await node.kv.clock.advance(2000);
  expect(await queues.peek('', 1)).toMatchObject([{ state: 'due', attempt: 2 }]);
});

test('a new leader says only what consumers have reported', async () => {
  await node.enqueue(['a', 'b']);
  await queues.receive({});
  const { raft, clock } = node.kv;
  const following = { ...raft.leadership(), role: 'follower' } as const;
  vi.spyOn(raft, 'leadership').mockReturnValueOnce(following);
  node.dispatcher.check();
  expect([await states(), await queues.hasConsumer('')]).toEqual([['unknown', 'unknown'], null]);
  await node.listen({ maxInFlight: 1 });
  await clock.advance(500);
  expect([await states(), await queues.hasConsumer('')]).toEqual([['running', 'unknown'], true]);
  await clock.advance(3000);
  expect(await states()).toEqual(['running', 'due']);
});

test.each(['silent', 'unreachable'])('peek works if the leader is %s', async (kind) => {
  await node.enqueue(['a']);
  await node.enqueue(['b'], { delayMs: 60_000 });
  vi.spyOn(node.dispatcher, 'open').mockImplementation(() =>
    kind === 'unreachable'
      ? undefined
      : {
          send: () => undefined,
          close: () => undefined,
        },
  );
  callMs = 600;
  expect(await states()).toEqual(['unknown', 'delayed']);
  expect(await queues.stats()).toMatchObject([{ messages: 2, hasConsumer: undefined }]);
});

test('a message that was settled after the read is not due', async () => {
  const consumer = await node.listen();
  await node.enqueue(['a']);
  consumer.acknowledge(0);
  await node.kv.clock.advance(10);
  const inspection = { topics: [], deliveries: consumer.deliveries([0]) };
  expect(await node.hub.inspect(0, inspection, asMonotonicMs(100_000))).toMatchObject({
    due: [],
    running: [],
  });
});

test('counting does not ask the leader', async () => {
  const open = vi.spyOn(node.dispatcher, 'open');
  await node.enqueue(['a']);
  expect(await queues.length('')).toBe(1);
  expect(open).not.toHaveBeenCalled();
});

test('a consumer that the leader has no capacity to remember is unknown', () => {
  const presence = new Presence(node.kv.clock);
  for (let name = 0; name <= consumersMax; name += 1) presence.expectBack(`${name}`);
  expect([0, consumersMax].map((name) => presence.hasConsumer(0, `${name}`))).toEqual([
    true,
    undefined,
  ]);
});
