/** A message's last attempt goes only to a consumer that has just shown that it can start the message. */
import { beforeEach, expect, test, vi } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/index.ts';
import { QueueNode, type QueueServer } from '../../support/rpc/queue-node.ts';

const once = { backoffMs: [] };
let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

const advance = (ms: number) => node.kv.clock.advance(ms);
const call = () => [asMonotonicMs(node.kv.clock.monotonic() + 30_000), defaultAccess] as const;
const textsOf = ({ messages }: wire.IPollResponse) =>
  (messages ?? []).map(({ payload }) => String(Buffer.from(payload ?? [])));

/** It sends no pong unless the test does. */
const silent = (at?: QueueServer) => node.listen({ acceptsPings: true }, { at });

/** Starts the real client. Returns what its handler has run, as text and attempt. */
async function healthy(at: QueueServer = node): Promise<string[]> {
  const runs: string[] = [];
  void node.client(at).listen({
    topic: '',
    inFlightMax: 10,
    signal: new AbortController().signal,
    handle: ({ payload, attempt }) => {
      runs.push(`${String(Buffer.from(payload))} ${attempt}`);
      return Promise.resolve('done');
    },
  });
  await advance(10);
  return runs;
}

function poll(): Promise<string[]> {
  const bytes = wire.PollRequest.encode({ subscribe: {} }).finish();
  return node.service.poll(wire.PollRequest.decode(bytes), ...call()).then(textsOf);
}

function receive(request: wire.IReceiveRequest = {}): Promise<string[]> {
  const bytes = wire.ReceiveRequest.encode({ limit: 10, waitMs: 20_000, ...request }).finish();
  return node.service.receive(wire.ReceiveRequest.decode(bytes), ...call()).then(textsOf);
}

async function soon<T>(response: Promise<T>): Promise<T> {
  await advance(50);
  return await Promise.race([response, Promise.reject(new Error('no response'))]);
}

test.each([
  ['a message', 'the leader', {}],
  ['a message', 'a follower', {}],
  ['an ordered message', 'the leader', { orderingKey: 'run' }],
  ['an ordered message', 'a follower', { orderingKey: 'run' }],
])('%s with one attempt passes 30 silent consumers at %s', async (_, where, order) => {
  const at = where === 'the leader' ? node : node.follower();
  const frozen = [];
  for (let count = 0; count < 30; count += 1) frozen.push(await silent(at));
  const runs = await healthy(at);
  await node.enqueue(['tick'], { ...once, ...order });
  await advance(600);
  expect(runs).toEqual(['tick 1']);
  await node.enqueue(['next'], { ...once, ...order });
  await advance(20);
  expect(runs).toEqual(['tick 1', 'next 1']);
  for (const consumer of frozen) consumer.send({ pong: {} });
  await advance(60_000);
  expect(frozen.flatMap(({ texts }) => texts)).toEqual([]);
});

test('a last attempt waits for a healthy consumer, through a change of leader', async () => {
  const frozen = await silent();
  await node.enqueue(['tick'], once);
  await advance(60_000);
  const { raft } = node.kv;
  const follower = { ...raft.leadership(), role: 'follower' } as const;
  vi.spyOn(raft, 'leadership').mockReturnValueOnce(follower);
  node.dispatcher.check();
  node.hub.onEvent();
  await advance(60_000);
  expect([frozen.texts, frozen.pings]).toEqual([[], 1]);
  frozen.send({ pong: {} });
  await advance(10);
  expect(frozen.messages).toMatchObject([{ attempt: 1 }]);
});

test('a silent consumer does not get the last of several attempts', async () => {
  const frozen = await node.listen({ acceptsPings: true, leaseMs: 1000 });
  await node.enqueue(['job'], { backoffMs: [10, 10] });
  await advance(10_000);
  expect(frozen.messages).toMatchObject([{ attempt: 1 }, { attempt: 2 }]);
  const runs = await healthy();
  await advance(10);
  expect(runs).toEqual(['job 3']);
});

test('a silent node gets no last attempt', async () => {
  const link = node.dispatcher.open({ onEvent: () => undefined, onEnd: () => undefined });
  link?.send([
    { kind: 'start', consumer: 1, slot: 0, topic: '', claimMs: 1000, held: [], readyCount: 1 },
    { kind: 'grant', consumer: 1, count: 1 },
  ]);
  const runs = await healthy();
  await node.enqueue(['tick'], once);
  await advance(200);
  expect(runs).toEqual(['tick 1']);
});

test('a node that knows no ping gets last attempts', async () => {
  const events = [];
  const link = node.dispatcher.open({ onEvent: (one) => events.push(one), onEnd: () => undefined });
  link?.send([
    { kind: 'start', consumer: 1, slot: 0, topic: '', claimMs: 1000, held: [] },
    { kind: 'grant', consumer: 1, count: 2 },
  ]);
  await node.enqueue(['a', 'b'], once);
  expect(events.map(({ deliveries, ping }) => [deliveries.length, ping])).toEqual([[2, undefined]]);
});

test('a client that accepts no pings gets last attempts, and no ping', async () => {
  const consumer = await node.listen({}, { at: node.follower() });
  await node.enqueue(['a', 'b'], once);
  expect([consumer.texts, consumer.pings]).toEqual([['a', 'b'], 0]);
});

test('a message that kills its consumer is a dead letter, and the messages behind it are not', async () => {
  const victim = await silent();
  await node.enqueue(['poison', 'a', 'b'], once);
  victim.send({ pong: {} });
  await advance(10);
  victim.abort();
  const runs = await healthy();
  await advance(60_000);
  expect([victim.texts, runs]).toEqual([['poison'], ['a 1', 'b 1']]);
  const request = wire.ListDeadLettersRequest.decode(new Uint8Array());
  const { deadLetters } = await node.kv.run(node.service.listDeadLetters(request, ...call()));
  expect(textsOf({ messages: deadLetters })).toEqual(['poison']);
});

test('a pong that finds no message does not count for a later message', async () => {
  const slow = await silent();
  const runs = await healthy();
  await node.enqueue(['a'], once);
  await advance(200);
  slow.send({ pong: {} });
  await advance(10);
  await node.enqueue(['b', 'c'], once);
  await advance(200);
  expect([slow.texts, runs]).toEqual([[], ['a 1', 'b 1', 'c 1']]);
});

test('healthy consumers take turns', async () => {
  const both = [await healthy(), await healthy()];
  for (const text of ['a', 'b', 'c', 'd']) await node.enqueue([text], once);
  await advance(10);
  expect(both).toEqual([
    ['a 1', 'c 1'],
    ['b 1', 'd 1'],
  ]);
});

test('messages with a retry left need no ping, and a ping needs no log entry', async () => {
  const consumer = await silent();
  await node.enqueue(['a', 'b', 'c']);
  expect([consumer.texts, consumer.pings]).toEqual([['a', 'b', 'c'], 0]);
  await node.enqueue(['last'], once);
  const { lastApplied } = node.kv.machine;
  consumer.send({ pong: {} });
  await advance(10);
  expect([consumer.texts.at(-1), node.kv.machine.lastApplied]).toEqual(['last', lastApplied]);
});

test('a waiting poll ends without a last attempt, and each new poll gets one', async () => {
  const waiting = poll();
  await advance(100);
  await node.enqueue(['a', 'b'], once);
  expect([await soon(waiting), await soon(poll()), await soon(poll())]).toEqual([[], ['a'], ['b']]);
});

test.each([
  ['is alone', {}, 0, ['a', 'b']],
  ['is alone and repeats', { repeats: true }, 0, []],
  ['is one of several', {}, 2, []],
])('a waiting receive that %s', async (_, request, others, expected) => {
  const waiting = [receive(request), ...Array.from({ length: others }, () => receive())];
  await advance(5000);
  await node.enqueue(['a', 'b'], once);
  await advance(300);
  const rest = receive({ waitMs: 100 });
  await advance(200);
  expect((await soon(Promise.all(waiting))).flat()).toEqual(expected);
  expect([...expected, ...(await soon(rest))]).toEqual(['a', 'b']);
});
