/** While the leader lives, only its lease or its consumer ends a claim. */
import { beforeEach, expect, test } from 'vitest';
import { QueueNode } from '../../support/rpc/queue-node.ts';

const leaseMs = 8000;
let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

/** Hands out messages to a consumer on another node, which the test plays. */
async function handOut(texts: readonly string[]) {
  const held: Uint8Array[] = [];
  const link = node.dispatcher.open({
    onEvent: (event) => void (event.kind === 'handOut' && held.push(...event.deliveries)),
    onEnd: () => undefined,
  });
  if (link === undefined) throw new Error('the node does not lead');
  link.send([
    { kind: 'start', consumer: 1, slot: 0, topic: '', claimMs: leaseMs, held: [] },
    { kind: 'grant', consumer: 1, count: texts.length },
  ]);
  await node.enqueue(texts);
  return { link, held };
}

test('after the loss of a node, only a message that it never sent is redelivered before its lease ends', async () => {
  const { link, held } = await handOut(['sent']);
  link.send([
    { kind: 'extend', request: 0, slot: 0, deliveries: held },
    { kind: 'grant', consumer: 1, count: 1 },
  ]);
  await node.enqueue(['unsent']);
  link.close();
  const other = await node.listen();
  await node.kv.clock.advance(3500);
  expect(other.texts).toEqual(['unsent']);
  await node.kv.clock.advance(5000);
  expect(other.texts).toEqual(['unsent', 'sent']);
});

test('a consumer whose connection is lost keeps its message for the lease', async () => {
  const consumer = await node.listen({ leaseMs });
  await node.enqueue(['job']);
  consumer.isLost = true;
  consumer.abort();
  const other = await node.listen();
  await node.kv.clock.advance(leaseMs - 500);
  expect(other.texts).toEqual([]);
  await node.kv.clock.advance(1000);
  expect(other.texts).toEqual(['job']);
});

test.each(['is dropped', 'wakes up'])(
  'a consumer that has left a silent node owns its message when that node %s',
  async (event) => {
    const { link, held } = await handOut(['job']);
    const resumed = await node.listen({ leaseMs, held, wanted: 0 });
    const other = await node.listen();
    if (event === 'is dropped') link.close();
    else link.send([{ kind: 'end', consumer: 1, given: held, isMoving: false }]);
    await node.kv.clock.advance(4000);
    expect(other.texts).toEqual([]);
    resumed.abort();
    await node.kv.clock.advance(300);
    expect(other.texts).toEqual(['job']);
  },
);

test('a running job outlives its node, although its lease was never renewed', async () => {
  const at = node.follower();
  await node.listen({ leaseMs }, { at });
  await node.enqueue(['job']);
  at.hub.close();
  const other = await node.listen();
  await node.kv.clock.advance(leaseMs - 500);
  expect(other.texts).toEqual([]);
});

test('a message that is given back through the new node loses no attempt', async () => {
  const { link, held } = await handOut(['job']);
  const resumed = await node.listen({ leaseMs, held, wanted: 0 });
  resumed.send({ giveBack: { deliveries: held } });
  link.close();
  expect((await node.listen()).messages).toMatchObject([{ attempt: 1 }]);
});
