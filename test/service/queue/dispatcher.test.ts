/** Message dispatch on a leader with a manual clock. */
import { beforeEach, expect, test, vi } from 'vitest';
import { QueueNode } from '../../support/rpc/queue-node.ts';

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

const numbers = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, number) => `${number}`);

test('a waiting consumer gets a message immediately, and a delayed one when it is due', async () => {
  const consumer = await node.listen();
  await node.enqueue(['now']);
  expect(consumer.texts).toEqual(['now']);
  await node.enqueue(['later'], { delayMs: 500 });
  await node.kv.clock.advance(400);
  expect(consumer.texts).toEqual(['now']);
  await node.kv.clock.advance(200);
  expect(consumer.texts).toEqual(['now', 'later']);
});

test('messages arrive in deadline order, then in commit order', async () => {
  await node.enqueue(['30'], { delayMs: 30 });
  await node.enqueue(['10'], { delayMs: 10 });
  await node.enqueue(['20'], { delayMs: 20 });
  await node.enqueue(['a', 'b']);
  await node.kv.clock.advance(100);
  const consumer = await node.listen();
  expect(consumer.texts).toEqual(['a', 'b', '10', '20', '30']);
  // Deadline order also holds for messages enqueued after the feed has drained the queue.
  await node.enqueue(['c'], { delayMs: 50 });
  await node.enqueue(['d']);
  await node.kv.clock.advance(100);
  expect(consumer.texts.slice(5)).toEqual(['d', 'c']);
});

test('a message that has just become due is delivered before a new one', async () => {
  const consumer = await node.listen();
  await node.enqueue(['waits'], { delayMs: 500 });
  // The message is due, but the dispatcher's timer has not fired yet.
  node.kv.clock.wallOffsetMs += 600;
  await node.enqueue(['new']);
  await node.kv.clock.advance(1000);
  expect(consumer.texts).toEqual(['waits', 'new']);
});

test('each consumer gets messages up to its in-flight limit', async () => {
  const first = await node.listen({ maxInFlight: 5 });
  const second = await node.listen({ maxInFlight: 3 });
  await node.enqueue(numbers(50));
  await node.kv.clock.advance(100);
  expect([first.texts.length, second.texts.length]).toEqual([5, 3]);
  first.acknowledge(0, 1);
  await node.kv.clock.advance(10);
  expect([first.texts.length, second.texts.length]).toEqual([7, 3]);
  expect(first.settled).toMatchObject([{ failedAcknowledge: [], failedReject: [] }]);
});

test('a consumer gets as many messages as it requests, and none after it cancels', async () => {
  const consumer = await node.listen({ maxInFlight: 3, wanted: 1 });
  await node.enqueue(['a', 'b', 'c', 'd', 'e', 'f']);
  consumer.acknowledge(0);
  await node.kv.clock.advance(10);
  expect(consumer.texts).toEqual(['a']);
  consumer.send({ want: { count: 4 } });
  await node.kv.clock.advance(10);
  // The in-flight limit of three still applies, so the fourth waits.
  expect(consumer.texts).toEqual(['a', 'b', 'c', 'd']);
  consumer.acknowledge(1);
  await node.kv.clock.advance(10);
  expect(consumer.texts).toEqual(['a', 'b', 'c', 'd', 'e']);
  consumer.send({ want: { count: 1 } });
  consumer.send({ want: { count: 0 } });
  consumer.acknowledge(2, 3, 4);
  await node.kv.clock.advance(10);
  expect(consumer.texts).toHaveLength(5);
  expect(consumer.settled).toHaveLength(3);
  const other = await node.listen();
  expect(other.texts).toEqual(['f']);
});

test('2000 messages are read in pages, and each is delivered once', async () => {
  await node.enqueue(numbers(1000));
  await node.enqueue(numbers(1000));
  const consumer = await node.listen({ maxInFlight: 7 });
  for (let done = 0; done < 2000;) {
    const next = consumer.messages.length;
    consumer.acknowledge(...Array.from({ length: next - done }, (_, at) => done + at));
    done = next;
    await node.kv.clock.run();
    await node.kv.clock.run();
  }
  expect(consumer.texts).toEqual([...numbers(1000), ...numbers(1000)]);
  expect(node.dispatcher.claimCount).toBe(0);
});

test('a claim expires unless the consumer extends it', async () => {
  const consumer = await node.listen({ leaseMs: 1000 });
  await node.enqueue(['slow', 'lazy']);
  await node.kv.clock.advance(800);
  consumer.send({ extend: { deliveries: consumer.deliveries([0]) } });
  await node.kv.clock.advance(400);
  const [, lazy] = consumer.deliveries([0, 1]);
  expect(consumer.lapsed).toEqual([Buffer.from(lazy ?? []).toString('hex')]);
  await node.kv.clock.advance(200);
  expect(consumer.texts).toEqual(['slow', 'lazy', 'lazy']);
  expect(consumer.messages.map(({ attempt }) => attempt)).toEqual([1, 1, 2]);
  // Acknowledging the expired delivery fails, and does not affect the new one.
  consumer.acknowledge(1);
  consumer.acknowledge(2);
  await node.kv.clock.advance(10);
  expect(consumer.settled).toMatchObject([{ failedAcknowledge: [0] }, { failedAcknowledge: [] }]);
});

test("a disconnected consumer's message goes to another after the backoff", async () => {
  const lost = await node.listen();
  await node.enqueue(['x']);
  lost.abort();
  const other = await node.listen();
  await node.kv.clock.advance(50);
  expect(other.texts).toEqual([]);
  await node.kv.clock.advance(100);
  expect(other.texts).toEqual(['x']);
  expect(other.messages[0]?.attempt).toBe(2);
});

test('topics are separate queues', async () => {
  const mail = await node.listen({ topic: 'mail' });
  const rest = await node.listen();
  await node.enqueue(['a'], { topic: 'mail' });
  await node.enqueue(['b']);
  await node.enqueue(['c'], { topic: 'other' });
  expect([mail.texts, rest.texts]).toEqual([['a'], ['b']]);
});

test('messages with the same deduplication key are delivered once per window', async () => {
  const consumer = await node.listen();
  const deduplication = { key: Buffer.from('k'), windowMs: 1000 };
  for (const text of ['a', 'b']) await node.enqueue([text], { deduplication });
  consumer.acknowledge(0);
  await node.kv.clock.advance(500);
  await node.enqueue(['c'], { deduplication });
  await node.kv.clock.advance(600);
  await node.enqueue(['d'], { deduplication });
  expect(consumer.texts).toEqual(['a', 'd']);
});

test("a new leader's own messages do not wait for its grace period", async () => {
  const fresh = await QueueNode.start(0);
  await fresh.enqueue(['before']);
  const consumer = await fresh.listen();
  await fresh.enqueue(['after']);
  expect(consumer.texts).toEqual(['before', 'after']);
});

test('a message that may have been delivered waits for the grace period', async () => {
  await node.enqueue(['old']);
  const follower = { ...node.kv.raft.leadership(), role: 'follower' } as const;
  vi.spyOn(node.kv.raft, 'leadership').mockReturnValueOnce(follower);
  node.dispatcher.check();
  const consumer = await node.listen();
  await node.enqueue(['new']);
  expect(consumer.texts).toEqual([]);
  await node.kv.clock.advance(400);
  expect(consumer.texts).toEqual(['old', 'new']);
});

test('a peer cannot reopen the dispatcher of a leader that is stopping', () => {
  node.hub.close();
  expect(node.dispatcher.open({ onEvent: () => {}, onEnd: () => {} })).toBeUndefined();
});

test('a turn hands messages to few consumers, however many wait', async () => {
  const { clock } = node.kv;
  const turns: number[] = [];
  let turn = 0;
  const soon = clock.soon.bind(clock);
  vi.spyOn(clock, 'soon').mockImplementation((callback) =>
    soon(() => {
      turn += 1;
      callback();
    }),
  );
  const link = node.dispatcher.open({
    onEvent: () => void turns.push(turn),
    onEnd: () => undefined,
  });
  for (let consumer = 0; consumer < 200; consumer += 1) {
    link?.send([
      { kind: 'start', consumer, slot: 0, topic: '', claimMs: 30_000, held: [] },
      { kind: 'grant', consumer, count: 1 },
    ]);
  }
  await node.enqueue(numbers(200));
  await clock.advance(100);
  expect(turns).toHaveLength(200);
  expect(turns.filter((other) => other === turns[0]).length).toBeLessThanOrEqual(32);
});
