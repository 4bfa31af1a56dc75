/** The queues of a database that moves (Z-9). */
import { beforeEach, expect, test, vi } from 'vitest';
import { DatabaseMovingError, queueLimits } from '../../../api/index.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { IndexService } from '../../../rpc/grpc/index-service.ts';
import { ScheduleService } from '../../../rpc/grpc/schedule-service.ts';
import { defaultAccess } from '../../../service/index.ts';
import { decodeDelivery, encodeCommand, type Command } from '../../../storage/index.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';
import { comeBack, leave, seal, stay } from '../kv/move-commands.ts';

const call = [asMonotonicMs(100_000), defaultAccess] as const;
const empty = new Uint8Array();

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
  await apply(...leave);
});

async function apply(...commands: readonly Command[]): Promise<void> {
  const { raft, run, clock } = node.kv;
  const { term } = raft.leadership();
  for (const command of commands) {
    const bytes = encodeCommand({ ...command, term } as Command);
    await run(new Promise((resolve) => raft.proposeInternal(term, bytes, resolve)));
    node.hub.onApplied();
  }
  await clock.run();
}

test('consumers and polls end at the seal, and nothing is read after it', async () => {
  const { service, kv } = node;
  const consumer = await node.listen();
  const poll = wire.PollRequest.decode(wire.PollRequest.encode({ subscribe: {} }).finish());
  const waiting = service.poll(poll, ...call).catch((error: unknown) => error);
  await apply(seal);
  expect(consumer.end?.error).toBeInstanceOf(DatabaseMovingError);
  expect(await waiting).toBeInstanceOf(DatabaseMovingError);
  const deps = { ...kv, queues: service };
  for (const read of [
    () => service.receive(wire.ReceiveRequest.decode(empty), ...call),
    () => service.extend(wire.ExtendRequest.decode(empty), ...call),
    () => service.peek(wire.PeekRequest.decode(empty), ...call),
    () => service.purge(wire.PurgeRequest.decode(empty)).run(...call),
    () => new IndexService(deps).listIndexes({ wait: false }, ...call),
    () => new ScheduleService(deps).listSchedules({}, ...call),
  ])
    await expect(kv.run<unknown>(read())).rejects.toThrow(DatabaseMovingError);
  expect(node.hub.load.consumers).toBe(0);
});

test('a frozen queue delivers and rejects nothing, and continues after an abort', async () => {
  await node.listen({ leaseMs: 4000 });
  await node.enqueue(['held']);
  await node.enqueue(['due'], { delayMs: 500 });
  // The consumer of a node that has not applied the seal.
  const onUpdate = vi.fn<() => void>();
  const options = {
    slot: 0,
    topic: '',
    inFlightMax: 5,
    claimMs: 60_000,
    wanted: 5,
    held: [],
    onUpdate,
  };
  const lagging = node.hub.begin(options);
  await apply(seal);
  const { lastApplied } = node.kv.machine;
  await node.kv.clock.advance(5000);
  expect(lagging.deliveries).toEqual([]);
  expect(node.kv.machine.lastApplied).toBe(lastApplied);
  await apply(stay);
  await node.kv.clock.advance(800);
  expect([lagging.next(), lagging.next()]).toMatchObject([{ attempts: 0 }, { attempts: 0 }]);
});

test('after an arrival, a consumer has time to resume its message, and can acknowledge it', async () => {
  const before = await node.listen({ leaseMs: 4000 });
  await node.enqueue(['held', 'abandoned']);
  await apply(seal);
  await node.kv.clock.advance(5000);
  await apply(...comeBack());
  const other = await node.listen();
  await node.kv.clock.advance(300);
  const held = before.deliveries([0]);
  const resumed = await node.listen({ held, maxInFlight: 1 });
  await node.kv.clock.advance(500);
  expect(other.texts).toEqual(['abandoned']);
  resumed.send({ settle: { acknowledge: held } });
  await node.kv.clock.advance(10);
  expect(resumed.settled).toMatchObject([{ failedAcknowledge: [] }]);
});

test('after an arrival, peek knows no state until consumers have had time to return', async () => {
  const peek = () => node.kv.run(node.service.peek(wire.PeekRequest.decode(empty), ...call));
  await node.enqueue(['a']);
  await apply(seal);
  await node.kv.clock.advance(5000);
  await apply(...comeBack());
  const { MESSAGE_STATE_UNSPECIFIED: unknown, MESSAGE_STATE_DUE: due } = wire.MessageState;
  expect(await peek()).toMatchObject({ messages: [{ state: unknown }], hasConsumer: undefined });
  await node.kv.clock.advance(3000);
  expect(await peek()).toMatchObject({ messages: [{ state: due }], hasConsumer: false });
});

test('a database that returns has the messages of its copy', async () => {
  const before = await node.listen();
  await node.enqueue(['copied', 'settled elsewhere']);
  const [copied = '', settled = ''] = before
    .deliveries([0, 1])
    .map((bytes) => decodeDelivery(0, bytes)?.key);
  const records = new Map([
    [copied, node.kv.machine.findStored(copied)],
    [settled, undefined],
  ]);
  before.acknowledge(0);
  await node.kv.clock.advance(10);
  await apply(seal, ...comeBack(records));
  expect(node.dispatcher.claimCount).toBe(0);
  const after = await node.listen();
  await node.kv.clock.advance(800);
  expect(after.texts).toEqual(['copied']);
});

test('a new leader does not hold back the messages of its own term, whatever the offset', async () => {
  node = await QueueNode.start(0);
  // The dispatcher does not see this move, as if an earlier leader had made it.
  vi.spyOn(node.dispatcher, 'onCatalogChanged').mockReturnValue();
  await apply(...leave, seal, ...comeBack());
  await node.enqueue(['new']);
  expect((await node.listen()).texts).toEqual(['new']);
});

test('a purge spares later messages, whatever the offset', async () => {
  await apply(seal, ...comeBack());
  await node.enqueue(['old']);
  const { service, kv } = node;
  vi.spyOn(service, 'read').mockImplementationOnce(async (...args) => {
    await node.enqueue(['new']);
    return await service.read(...args);
  });
  expect(await kv.run(service.purge(wire.PurgeRequest.decode(empty)).run(...call))).toEqual({
    count: 1,
  });
});

test('a purge that meets a seal returns a cursor, which holds after the move', async () => {
  const { service, kv } = node;
  await node.enqueue(Array.from({ length: queueLimits.settledMax }, () => 'first page'));
  await node.enqueue(['second page']);
  const read = service.read.bind(service);
  vi.spyOn(service, 'read')
    .mockImplementationOnce(read)
    .mockImplementationOnce(async (...args) => {
      await apply(seal);
      return await read(...args);
    });
  const request = wire.PurgeRequest.decode(empty);
  const first = await kv.run(service.purge(request).run(...call));
  expect(first.count).toBe(queueLimits.settledMax);
  await apply(...comeBack());
  await node.enqueue(['later']);
  const rest = service.purge({ ...request, cursor: first.cursor ?? request.cursor });
  expect(await kv.run(rest.run(...call))).toEqual({ count: 1 });
});
