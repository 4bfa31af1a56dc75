import { expect, test, vi } from 'vitest';
import { QueueNode } from '../../support/rpc/queue-node.ts';

test('a backlog on a slow disk is fetched, delivered in order and settled', async () => {
  const node = await QueueNode.start();
  const { machine, directory, clock, run } = node.kv;
  const texts = Array.from({ length: 150 }, (_, at) => `${at}`);
  await node.enqueue(texts);
  await run(machine.checkpoint());
  vi.spyOn(directory.engine, 'mayBlock').mockReturnValue(false);
  const get = vi.spyOn(directory.engine, 'get');
  const consumer = await node.listen({ maxInFlight: texts.length });
  expect(consumer.texts).toEqual(texts);
  consumer.acknowledge(...texts.keys());
  await clock.advance(10);
  expect(consumer.settled).toMatchObject([{ failedAcknowledge: [] }]);
  expect(get).not.toHaveBeenCalled();
});
