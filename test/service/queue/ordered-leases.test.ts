/** The lease of an ordered message outlasts its leader. A dispatcher that steps down forgets all its claims. */
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { NoLeaderError } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/index.ts';
import { encodeCommand, type Command } from '../../../storage/index.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';
import { comeBack, leave, seal, stay } from '../kv/move-commands.ts';

const leaseMs = 20_000;
const order = { orderingKey: 'order/7' };
let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

const advance = (ms: number) => node.kv.clock.advance(ms);
const call = () => [asMonotonicMs(node.kv.clock.monotonic() + 10_000), defaultAccess] as const;
const textsOf = (messages: readonly wire.IMessage[]) =>
  messages.map(({ payload }) => String(Buffer.from(payload ?? [])));

async function receive() {
  const bytes = wire.ReceiveRequest.encode({ limit: 10, leaseMs, waitMs: 400 }).finish();
  const request = wire.ReceiveRequest.decode(bytes);
  const response = node.service.receive(request, ...call());
  await advance(400);
  const { messages } = await node.kv.run(response);
  const deliveries = (messages ?? []).map(({ delivery }) => delivery ?? new Uint8Array());
  return { texts: textsOf(messages ?? []), deliveries };
}

async function extend(deliveries: Uint8Array[]) {
  const response = node.service.extend({ extend: { deliveries } }, ...call());
  return (await Promise.all([response, advance(100)]))[0].failed;
}

function changeLeader(): void {
  const follower = { ...node.kv.raft.leadership(), role: 'follower' } as const;
  vi.spyOn(node.kv.raft, 'leadership').mockReturnValueOnce(follower);
  node.dispatcher.check();
  node.hub.onEvent();
}

async function apply(...commands: readonly Command[]): Promise<void> {
  const { raft, run } = node.kv;
  const { term } = raft.leadership();
  for (const command of commands) {
    const bytes = encodeCommand({ ...command, term } as Command);
    await run(new Promise((resolve) => raft.proposeInternal(term, bytes, resolve)));
    node.hub.onApplied();
  }
}

/** Delays the next proposal of the dispatcher until the result is called. */
function delayProposal(): () => void {
  const { raft } = node.kv;
  const spy = vi.spyOn(raft, 'proposeInternal').mockImplementationOnce(() => undefined);
  return () => {
    const [delayed] = spy.mock.calls;
    if (delayed === undefined) throw new Error('nothing was proposed');
    raft.proposeInternal(...delayed);
  };
}

test('a new leader delivers neither the message nor its successor, and the holder can settle it', async () => {
  await node.enqueue(['paid', 'shipped'], order);
  const { deliveries } = await receive();
  changeLeader();
  const peek = wire.PeekRequest.decode(new Uint8Array());
  expect((await node.kv.run(node.service.peek(peek, ...call()))).messages?.[0]?.state).toBe(
    wire.MessageState.MESSAGE_STATE_RUNNING,
  );
  const other = await node.listen();
  await node.enqueue(['unrelated'], { orderingKey: 'order/8' });
  await advance(leaseMs - 500);
  expect(other.texts).toEqual(['unrelated']);
  other.send({ settle: { acknowledge: deliveries } });
  await advance(50);
  expect(other.texts).toEqual(['unrelated', 'shipped']);
});

test('an inherited lease that nobody renews ends its delivery, and uses up no attempt', async () => {
  await node.enqueue(['paid'], { backoffMs: [], ...order });
  const { deliveries } = await receive();
  changeLeader();
  await advance(leaseMs);
  const other = await node.listen();
  await advance(400);
  expect(other.messages).toMatchObject([{ attempt: 1 }]);
  expect(await extend(deliveries)).toEqual([0]);
});

test('a new leader extends a lease, whose expiry then uses up an attempt', async () => {
  await node.enqueue(['paid'], order);
  const { deliveries } = await receive();
  changeLeader();
  await advance(leaseMs / 2);
  expect(await extend(deliveries)).toEqual([]);
  const other = await node.listen();
  await advance(leaseMs - 500);
  expect(other.texts).toEqual([]);
  await advance(1000);
  expect(other.messages).toMatchObject([{ attempt: 2 }]);
});

test('a leader that may be deposed extends only unordered leases', async () => {
  await node.enqueue(['plain']);
  const plain = await receive();
  await node.enqueue(['paid'], order);
  const ordered = await receive();
  vi.spyOn(node.kv.gateway, 'readBarrier').mockRejectedValue(new NoLeaderError());
  expect(await extend(plain.deliveries)).toEqual([]);
  await expect(extend(ordered.deliveries)).rejects.toThrow(NoLeaderError);
});

test.each(['reject', 'give back'])('after a %s, a new leader waits for no lease', async (how) => {
  await node.enqueue(['paid'], order);
  const first = await node.listen({ leaseMs, wanted: 1 });
  if (how === 'reject') first.reject(0);
  else first.send({ giveBack: { deliveries: first.deliveries([0]) } });
  await advance(50);
  changeLeader();
  expect((await receive()).texts).toEqual(['paid']);
});

test('the lease outlasts the node through which the message went', async () => {
  const link = node.dispatcher.open({ onEvent: () => undefined, onEnd: () => undefined });
  link?.send([
    { kind: 'start', consumer: 1, slot: 0, topic: '', claimMs: leaseMs, held: [] },
    { kind: 'grant', consumer: 1, count: 1 },
  ]);
  await node.enqueue(['paid'], order);
  await advance(50);
  link?.close();
  const other = await node.listen();
  await advance(leaseMs - 1000);
  expect(other.texts).toEqual([]);
  await advance(1500);
  expect(other.texts).toEqual(['paid']);
});

test('a consumer that resumes with a longer lease keeps that one', async () => {
  await node.enqueue(['paid'], order);
  const { deliveries: held } = await receive();
  const resumed = await node.listen({ held, leaseMs: 3 * leaseMs });
  await advance(200);
  resumed.isLost = true;
  resumed.abort();
  await advance(10);
  changeLeader();
  const other = await node.listen();
  await advance(2 * leaseMs);
  expect(other.texts).toEqual([]);
});

test('an unordered message needs no log entry, and the ordered messages of a turn share one', async () => {
  await node.enqueue(['plain']);
  const before = node.kv.machine.lastApplied;
  await receive();
  expect(node.kv.machine.lastApplied).toBe(before);
  for (const orderingKey of ['a', 'b', 'c']) await node.enqueue([orderingKey], { orderingKey });
  expect((await receive()).texts).toEqual(['a', 'b', 'c']);
  expect(node.kv.machine.lastApplied).toBe(before + 3 + 1);
});

test('no message overtakes one whose lease is being written', async () => {
  const consumer = await node.listen();
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  await node.enqueue(['plain']);
  consumer.send({ want: { count: 1 } });
  await advance(50);
  expect(consumer.texts).toEqual([]);
  propose();
  await advance(50);
  expect(consumer.texts).toEqual(['paid', 'plain']);
});

test('a consumer that leaves while its lease is written costs the message nothing', async () => {
  const first = await node.listen({ leaseMs });
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  first.abort();
  const other = await node.listen();
  propose();
  await advance(50);
  expect([first.messages, other.messages]).toMatchObject([[], [{ attempt: 1 }]]);
});

test('a cancel while the lease is written leaves the consumer its credit', async () => {
  const consumer = await node.listen({ maxInFlight: 1 });
  const propose = delayProposal();
  await node.enqueue(['paid', 'shipped'], order);
  const peek = wire.PeekRequest.decode(new Uint8Array());
  const { messages } = await node.kv.run(node.service.peek(peek, ...call()));
  consumer.send({ settle: { acknowledge: [messages?.[0]?.delivery ?? new Uint8Array()] } });
  await advance(50);
  propose();
  await advance(50);
  expect(consumer.texts).toEqual(['shipped']);
});

test('a lease that commits after its leader has stepped down goes back to the next leader', async () => {
  const consumer = await node.listen({ leaseMs });
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  const { raft } = node.kv;
  const spy = vi.spyOn(raft, 'leadership');
  spy.mockReturnValue({ ...raft.leadership(), role: 'follower' });
  node.hub.onEvent();
  propose();
  await advance(50);
  expect(consumer.texts).toEqual([]);
  spy.mockRestore();
  node.hub.onEvent();
  await advance(500);
  expect(consumer.messages).toMatchObject([{ attempt: 1 }]);
});

test('during a transfer of leadership, a message waits for the next leader, but not for its lease', async () => {
  const consumer = await node.listen({ leaseMs });
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  const { raft } = node.kv;
  vi.spyOn(raft, 'isTransferring', 'get').mockReturnValueOnce(true);
  propose();
  // The raft node would refuse the entry that ends the lease.
  vi.spyOn(raft, 'proposeInternal').mockImplementationOnce(() => undefined);
  await advance(50);
  expect(consumer.texts).toEqual([]);
  changeLeader();
  await advance(500);
  expect(consumer.messages).toMatchObject([{ attempt: 1 }]);
});

test('a node that drops a message of the old leader returns its lease', async () => {
  const { gateway, machine } = node.kv;
  const consumer = await node.listen({ leaseMs });
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  let catchUp: (() => void) | undefined;
  const applied = new Promise<void>((resolve) => (catchUp = resolve));
  vi.spyOn(gateway, 'whenApplied').mockReturnValueOnce(applied);
  const lag = vi.spyOn(gateway.state, 'appliedIndex', 'get').mockReturnValue(machine.lastApplied);
  propose();
  await advance(50);
  expect(consumer.texts).toEqual([]);
  lag.mockRestore();
  changeLeader();
  catchUp?.();
  await advance(500);
  expect(consumer.messages).toMatchObject([{ attempt: 1 }]);
});

test.each([
  ['an aborted move', () => [stay]],
  ['a move', comeBack],
])('after %s, the lease starts again', async (_, commands) => {
  await apply(...leave);
  await node.enqueue(['paid'], order);
  await receive();
  await apply(seal);
  await advance(leaseMs / 2);
  await apply(...commands());
  const other = await node.listen();
  await advance(leaseMs - 1000);
  expect(other.texts).toEqual([]);
  await advance(1500);
  expect(other.messages).toMatchObject([{ attempt: 1 }]);
});

test('a lease that follows the seal of a move is not written, so its message is not delivered', async () => {
  await apply(...leave);
  const options = { slot: 0, topic: '', inFlightMax: 1, claimMs: leaseMs, wanted: 1, held: [] };
  const lagging = node.hub.begin({ onUpdate: () => undefined, ...options });
  const propose = delayProposal();
  await node.enqueue(['paid'], order);
  await apply(seal);
  propose();
  await advance(50);
  expect(lagging.deliveries).toEqual([]);
  await apply(stay);
  await advance(1000);
  expect(lagging.deliveries).toHaveLength(1);
});

test('a receive outlasts its wait for a lease that is being committed', async () => {
  await node.enqueue(['paid'], order);
  const propose = delayProposal();
  const request = wire.ReceiveRequest.encode({ limit: 1, leaseMs, waitMs: 400 }).finish();
  const response = node.service.receive(wire.ReceiveRequest.decode(request), ...call());
  await advance(2000);
  propose();
  await advance(100);
  expect(textsOf((await node.kv.run(response)).messages ?? [])).toEqual(['paid']);
});

describe('a broken connection', () => {
  const first = { leaseMs, consumerId: 'worker', callNumber: 1 };
  const second = { ...first, callNumber: 2 };

  test.each(['the leader', 'a follower'])(
    'to %s ends only the claims of unordered messages',
    async (to) => {
      const at = to === 'the leader' ? node : node.follower();
      const worker = await node.listen({ leaseMs }, { at });
      await node.enqueue(['paid', 'shipped'], order);
      await node.enqueue(['plain']);
      const other = await node.listen({ leaseMs: 3 * leaseMs });
      worker.abort();
      await advance(300);
      expect(other.texts).toEqual(['plain']);
      await advance(leaseMs - 1000);
      expect(other.texts).toEqual(['plain']);
      await advance(1500);
      expect(other.texts).toEqual(['plain', 'paid']);
      expect(other.messages[1]?.attempt).toBe(2);
    },
  );

  test.each([
    ['before', 'has the message'],
    ['after', 'has the message'],
    ['before', 'lags'],
  ])(
    'that ends %s its consumer resumes on a node that %s costs no attempt',
    async (when, state) => {
      const worker = await node.listen(first);
      await node.enqueue(['paid', 'shipped'], order);
      const other = await node.listen();
      const held = worker.deliveries([0]);
      if (when === 'before') worker.abort();
      await advance(10);
      if (state === 'lags')
        vi.spyOn(node.kv.machine, 'isDeliveryCurrent').mockReturnValueOnce(false);
      const resumed = await node.listen({ held, wanted: 0, ...second }, { at: node.follower() });
      worker.abort();
      for (let count = 0; count < 6; count += 1) {
        await advance(leaseMs / 3);
        resumed.send({ extend: {} });
      }
      expect(other.texts).toEqual([]);
      resumed.send({ settle: { acknowledge: held } });
      await advance(50);
      expect(resumed.settled).toMatchObject([{ failedAcknowledge: [] }]);
      expect(other.texts).toEqual(['shipped']);
    },
  );

  test('ends no lease of a consumer that also lists acknowledged messages', async () => {
    const worker = await node.listen({ maxInFlight: 1, ...first });
    await node.enqueue(['paid', 'shipped'], order);
    worker.acknowledge(0);
    await advance(50);
    worker.abort();
    const held = worker.deliveries([0, 1]);
    const resumed = await node.listen({ held, maxInFlight: 1, wanted: 0, ...second });
    const other = await node.listen();
    for (let count = 0; count < 6; count += 1) {
      await advance(leaseMs / 3);
      resumed.send({ extend: {} });
    }
    expect([worker.texts, other.texts]).toEqual([['paid', 'shipped'], []]);
  });

  test.each(['knows', 'does not know'])(
    'of which the node %s gives back the message that it lost, once the consumer resumes',
    async (state) => {
      const worker = await node.listen(first);
      await node.enqueue(['running'], order);
      await node.enqueue(['lost'], { orderingKey: 'order/8' });
      if (state === 'knows') worker.abort();
      const held = worker.deliveries([0]);
      const resumed = await node.listen({ held, ...second }, { at: node.follower() });
      await advance(50);
      expect(worker.texts).toEqual(['running', 'lost']);
      expect(resumed.texts).toEqual(['lost']);
      expect(resumed.messages).toMatchObject([{ attempt: 1 }]);
    },
  );

  test.each([
    ['an earlier call', first],
    ['another consumer', { ...second, consumerId: 'other', callNumber: 3 }],
  ])('is not assumed when %s subscribes', async (_, subscribe) => {
    await node.listen(second);
    await node.enqueue(['paid'], order);
    const [other, late] = [await node.listen(), await node.listen(subscribe)];
    await advance(1000);
    expect([other.texts, late.texts]).toEqual([[], []]);
  });

  test('does not delay a message that is given back before the node notices', async () => {
    const worker = await node.listen(first);
    await node.enqueue(['paid'], order);
    const held = worker.deliveries([0]);
    const resumed = await node.listen({ held, wanted: 0, ...second });
    const other = await node.listen();
    resumed.send({ giveBack: { deliveries: held } });
    await advance(50);
    expect(other.messages).toMatchObject([{ attempt: 1 }]);
  });

  test.each([
    ['without an id that has just revoked its credit', {}, 100, [{ attempt: 1 }]],
    ['without an id that has long been draining', {}, 3000, []],
    ['with an id that has just revoked its credit', first, 100, []],
  ])('is told from the close of a client %s', async (_, subscribe, afterMs, expected) => {
    const worker = await node.listen({ leaseMs, ...subscribe });
    await node.enqueue(['paid'], order);
    const other = await node.listen();
    worker.send({ want: { count: 0 } });
    await advance(afterMs);
    worker.abort();
    await advance(300);
    expect(other.messages).toMatchObject(expected);
  });
});

test('a message that is given back while its node has no leader goes to the next leader', async () => {
  const worker = await node.listen({ leaseMs, wanted: 1 });
  await node.enqueue(['paid'], order);
  const { raft } = node.kv;
  const spy = vi.spyOn(raft, 'leadership');
  spy.mockReturnValue({ ...raft.leadership(), role: 'follower' });
  node.hub.onEvent();
  worker.send({ giveBack: { deliveries: worker.deliveries([0]) } });
  worker.abort();
  await advance(500);
  spy.mockRestore();
  node.hub.onEvent();
  const other = await node.listen();
  await advance(500);
  expect(other.messages).toMatchObject([{ attempt: 1 }]);
});

test.each([{ consumerId: 'x'.repeat(65) }, { callNumber: 2 ** 60 }])(
  'a subscription with %o is refused',
  async (subscribe) => {
    expect(String((await node.listen(subscribe)).end?.error)).toMatch(/consumer_id|call_number/);
  },
);
