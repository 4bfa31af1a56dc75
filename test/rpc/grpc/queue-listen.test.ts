import { beforeEach, expect, test, vi } from 'vitest';
import type * as wire from '../../../protos/gen/queue.ts';
import {
  DeadlineExceededError,
  InvalidRequestError,
  NoLeaderError,
  OutcomeUnknownError,
  PermissionDeniedError,
  StoppingError,
} from '../../../api/errors.ts';
import { QueueNode, TestConsumer } from '../../support/rpc/queue-node.ts';

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

test("an idle stream sends keep-alives, and ends at the client's deadline", async () => {
  const consumer = await node.listen({}, { deadlineMs: 12_000 });
  await node.kv.clock.advance(11_000);
  expect(consumer.keepAlives).toBe(2);
  expect(consumer.end).toBeUndefined();
  await node.kv.clock.advance(2000);
  expect(consumer.end?.error).toBeInstanceOf(DeadlineExceededError);
});

test('the stream ends when the node stops, and its messages are redelivered', async () => {
  const consumer = await node.listen();
  await node.enqueue(['x']);
  node.hub.stop();
  await node.kv.clock.advance(10);
  expect(consumer.end?.error).toBeInstanceOf(StoppingError);
  await node.kv.clock.advance(10);
  expect(node.hub.load).toEqual({ consumers: 0, messages: 0 });
});

test('the stream ends when the node is partitioned, so that the client moves to another node', async () => {
  const consumer = await node.listen();
  vi.spyOn(node.hub, 'shouldFailOver', 'get').mockReturnValue(true);
  node.hub.onEvent();
  await node.kv.clock.run();
  expect(consumer.end?.error).toBeInstanceOf(NoLeaderError);
});

test('a client rejected before its first request is read gets no messages', async () => {
  vi.spyOn(node.hub, 'shouldFailOver', 'get').mockReturnValue(true);
  const consumer = new TestConsumer(node, {});
  await node.kv.clock.run();
  expect(consumer.end?.error).toBeInstanceOf(NoLeaderError);
  consumer.send({ subscribe: {} });
  expect(node.hub.load.consumers).toBe(0);
});

test('the stream ends as soon as a token change revokes access', async () => {
  let isAllowed = true;
  const checkAccess = (): void => {
    if (!isAllowed) throw new PermissionDeniedError('not any more');
  };
  const consumer = await node.listen({}, { checkAccess });
  isAllowed = false;
  node.hub.onEvent();
  await node.kv.clock.run();
  expect(consumer.end?.error).toBeInstanceOf(PermissionDeniedError);
});

test('a client that has lost access cannot settle', async () => {
  let isAllowed = true;
  const checkAccess = (): void => {
    if (!isAllowed) throw new PermissionDeniedError('not any more');
  };
  const consumer = await node.listen({ leaseMs: 3500 }, { checkAccess });
  await node.enqueue(['x']);
  isAllowed = false;
  consumer.acknowledge(0);
  await node.kv.clock.advance(10);
  expect(consumer.end?.error).toBeInstanceOf(PermissionDeniedError);
  const other = await node.listen();
  // Its client might have resumed on another node.
  await node.kv.clock.advance(4000);
  expect(other.texts).toEqual(['x']);
});

test('a settlement with an unknown outcome does not block the consumer for long', async () => {
  const consumer = await node.listen();
  await node.enqueue(['x']);
  // As when a snapshot skips the settlement's log entry.
  vi.spyOn(node.kv.raft, 'proposeIn').mockImplementation(() => undefined);
  consumer.acknowledge(0);
  await node.kv.clock.advance(9900);
  expect(consumer.end).toBeUndefined();
  await node.kv.clock.advance(200);
  expect(consumer.end?.error).toBeInstanceOf(OutcomeUnknownError);
});

test('the acknowledgements of one turn share a log entry, and each gets its own result', async () => {
  const [first, second] = [await node.listen(), await node.listen()];
  await node.enqueue(['a', 'b', 'c', 'd']);
  const before = node.kv.machine.lastApplied;
  first.acknowledge(0);
  second.acknowledge(0, 0, 1);
  first.acknowledge(0, 1);
  await node.kv.clock.advance(10);
  expect(node.kv.machine.lastApplied - before).toBe(1);
  expect(first.settled).toMatchObject([{ failedAcknowledge: [] }, { failedAcknowledge: [0] }]);
  expect(second.settled).toMatchObject([{ failedAcknowledge: [1] }]);
  expect(node.dispatcher.claimCount).toBe(0);
});

test('a batch of acknowledgements is limited', async () => {
  const consumer = await node.listen({ maxInFlight: 129 });
  const positions = Array.from({ length: 129 }, (_, at) => at);
  await node.enqueue(positions.map(String));
  const before = node.kv.machine.lastApplied;
  for (const at of positions) consumer.acknowledge(at);
  await node.kv.clock.advance(10);
  expect(node.kv.machine.lastApplied - before).toBe(2);
});

test.each([
  ['a rejection', (consumer: TestConsumer) => consumer.reject(0)],
  ['a disconnect', (consumer: TestConsumer) => consumer.abort()],
])('%s does not overtake an acknowledgement', async (_, follow) => {
  const consumer = await node.listen();
  await node.enqueue(['x']);
  consumer.acknowledge(0);
  follow(consumer);
  // Promises run before the turn ends.
  await new Promise((resolve) => setImmediate(resolve));
  const other = await node.listen();
  await node.kv.clock.advance(1000);
  expect([...consumer.texts, ...other.texts]).toEqual(['x']);
});

test('a half-closed client gets the results of its last requests, and still receives messages', async () => {
  const consumer = await node.listen();
  await node.enqueue(['x']);
  consumer.acknowledge(0);
  consumer.finish();
  await node.enqueue(['y']);
  expect(consumer.settled).toHaveLength(1);
  expect(consumer.texts).toEqual(['x', 'y']);
  expect(consumer.end).toBeUndefined();
  const silent = new TestConsumer(node, {});
  silent.finish();
  await node.kv.clock.advance(10);
  expect(silent.end?.error).toBeInstanceOf(InvalidRequestError);
});

test.each<readonly [string, readonly wire.IListenRequest[], string]>([
  ['settles before it subscribes', [{ settle: {} }], 'must be subscribe'],
  ['subscribes twice', [{ subscribe: {} }, { subscribe: {} }], 'one subscribe'],
  ['sends an empty request', [{}], 'neither subscribe'],
  [
    'asks for too many messages in flight',
    [{ subscribe: { maxInFlight: 1001 } }],
    'max_in_flight must be 1 to 1000',
  ],
  ['asks for too short a lease', [{ subscribe: { leaseMs: 999 } }], 'lease_ms must be 1000 to'],
  ['names an invalid queue', [{ subscribe: { topic: 'a b' } }], 'name of a queue'],
  [
    'settles a malformed delivery',
    [{ subscribe: {} }, { settle: { reject: [Buffer.of(1)] } }],
    'reject[0]',
  ],
])('a client that %s gets an error', async (_, requests, message) => {
  const consumer = new TestConsumer(node, {});
  for (const request of requests) consumer.send(request);
  await node.kv.clock.advance(10);
  expect(consumer.end?.error).toBeInstanceOf(InvalidRequestError);
  expect(String(consumer.end?.error)).toContain(message);
});

test('a client that never subscribes times out', async () => {
  const consumer = new TestConsumer(node, {});
  await node.kv.clock.advance(10_100);
  expect(consumer.end?.error).toBeInstanceOf(InvalidRequestError);
});
