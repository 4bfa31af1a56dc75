import { MessageChannel } from 'node:worker_threads';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { Link } from '../../../rpc/threads/link.ts';

function connect() {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const clock = new SystemClock();
  const received = [];
  const onEvent = (event, bytes) => received.push([event, bytes]);
  const methods = { double: async (number) => 2 * number };
  const receiver = new Link(port2, { clock, onEvent, methods });
  const sender = new Link(port1, { clock, onEvent, methods });
  return { sender, receiver, received, posts: vi.spyOn(port1, 'postMessage') };
}

test('events arrive in order, with copies of their bytes', async () => {
  const { sender, received } = connect();
  const length = fc.oneof(fc.nat(20), fc.integer({ min: 65_530, max: 65_540 }), fc.nat(200_000));
  const property = fc.property(fc.array(length), async (lengths) => {
    for (const [at, size] of lengths.entries()) {
      const bytes = Buffer.alloc(size, at + 1);
      sender.send({ kind: 'test', at }, bytes);
      bytes.fill(0);
    }
    expect(await sender.ask('double', 21)).toBe(42);
    expect(received.splice(0)).toEqual(
      lengths.map((size, at) => [{ kind: 'test', at }, Buffer.alloc(size, at + 1)]),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('the events of one turn share a message', async () => {
  const { sender, received, posts } = connect();
  for (let at = 0; at < 100; at++) sender.send({ kind: 'test' }, Buffer.of(at));
  await sender.ask('double', 0);
  expect([received.length, posts.mock.calls.length]).toEqual([100, 1]);
});
