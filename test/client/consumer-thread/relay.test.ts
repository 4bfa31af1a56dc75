/** A relay against the real queue service. The test plays the program. */
import { beforeEach, expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { Report } from '../../../client/consumer-thread/messages.ts';
import { Relay } from '../../../client/consumer-thread/relay.ts';
import { consume } from '../../../client/core/queue/listen.ts';
import { PeekRequest } from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/index.ts';
import { openChannel, QueueNode } from '../../support/rpc/queue-node.ts';

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

/** `turn` reads the reports so far, or `count` of them, and returns the messages that it could take. */
function start(awaited?: number) {
  const { clock } = node.kv;
  const reports: Report[] = [];
  const nextOffer = new BigInt64Array(1);
  const relay = new Relay(
    { options: { topic: '', inFlightMax: 3 }, awaited, nextOffer },
    { clock, report: (report) => void reports.push(report) },
  );
  const deps = { endpoints: ['0'], timeoutMs: Infinity, clock };
  void consume(relay.handlers, { ...deps, openChannel: (name) => openChannel(name, node) });
  const turn = (count = Infinity): string[] =>
    reports.splice(0, count).flatMap((report) => {
      if (report.kind === 'paused') relay.take({ kind: 'resume', count: awaited ?? 0 });
      if (report.kind === 'ping') relay.take({ kind: 'pong' });
      if (report.kind !== 'offer' || nextOffer[0] !== report.offer) return [];
      nextOffer[0] += 1n;
      return `${Buffer.from(report.message.payload).toString()} ${report.message.attempt}`;
    });
  return { relay, turn };
}

test.each([
  ['push', undefined],
  ['pull', 3],
])('a blocked %s consumer keeps only what it has started, and resumes', async (_, awaited) => {
  const { clock } = node.kv;
  const { relay, turn } = start(awaited);
  await node.enqueue(['a', 'b', 'c', 'd']);
  expect(turn(1)).toEqual(['a 1']);
  await clock.advance(100_000);
  const other = await node.listen({ wanted: 3 });
  expect(other.texts).toEqual(['b', 'c', 'd']);
  expect(other.messages.map(({ attempt }) => attempt)).toEqual([1, 1, 1]);
  expect(turn()).toEqual([]);
  await node.enqueue(['e', 'f', 'g', 'h']);
  expect(turn()).toEqual(['e 1', 'f 1']);
  relay.take({ kind: 'settle', offer: 0n, outcome: 'done' });
  await clock.advance(100);
  expect(turn()).toEqual(['g 1']);
});

test('a blocked program gets no last attempt, although its consumer thread runs', async () => {
  const { turn } = start();
  await node.enqueue(['a', 'b', 'c'], { backoffMs: [] });
  expect(turn()).toEqual([]);
  await node.kv.clock.advance(10);
  expect(turn(1)).toEqual(['a 1']);
  await node.kv.clock.advance(200);
  const other = await node.listen();
  expect(other.texts).toEqual(['b', 'c']);
});

test('a program whose every turn is slow still gets its message', async () => {
  const { turn } = start();
  await node.enqueue(['a']);
  const taken = [];
  for (let count = 0; count < 4; count += 1) {
    await node.kv.clock.advance(15_000);
    taken.push(...turn());
  }
  expect(taken).toEqual(['a 1']);
});

test('an exit fails only the attempts that the program has begun', async () => {
  const { relay, turn } = start(3);
  await node.enqueue(['running', 'buffered', 'offered']);
  expect(turn(2)).toEqual(['running 1', 'buffered 1']);
  const peek = PeekRequest.decode(new Uint8Array());
  const deadline = asMonotonicMs(node.kv.clock.monotonic() + 1000);
  const { messages } = await node.kv.run(node.service.peek(peek, deadline, defaultAccess));
  const released = [Buffer.from(messages?.[1]?.id ?? []).toString('hex')];
  relay.take({ kind: 'exit', released, countdown: Int32Array.of(0, 1) });
  const other = await node.listen();
  await node.kv.clock.advance(500);
  expect(
    other.texts.map((text, at) => `${text} ${other.messages[at]?.attempt}`).toSorted(),
  ).toEqual(['buffered 1', 'offered 1', 'running 2']);
});

test('an idle consumer of unordered messages does not delay an exit', () => {
  const countdown = new Int32Array(new SharedArrayBuffer(8)).fill(1, 1);
  start().relay.take({ kind: 'exit', released: [], countdown });
  expect([...countdown]).toEqual([1, 0]);
});
