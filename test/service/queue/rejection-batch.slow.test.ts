/** One log entry writes a bounded amount, however many messages a client or the leader rejects. */
import { beforeEach, expect, test, vi } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/access/access.ts';
import { NoLeaderError, OutcomeUnknownError } from '../../../api/errors.ts';
import { atomicBytesMax, valueBytesMax } from '../../../api/limits.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';

const all = { slot: 0, start: Buffer.of(0), end: Buffer.of(255) };
const letterKeys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'];

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

/** Enqueues ten messages of the maximum size, each with ten fallback keys of its own. */
async function enqueueLarge(): Promise<void> {
  for (let number = 0; number < 10; number += 1) {
    await node.enqueue(['x'.repeat(valueBytesMax)], {
      backoffMs: [],
      keysIfUndelivered: letterKeys.map((letter) => Buffer.from(`\u0002${letter}${number}\0`)),
    });
  }
}

/** Returns the number of changes in each commit, and the size of the largest commit in characters. */
function commits(): { readonly counts: readonly number[]; readonly charactersMax: number } {
  const counts: number[] = [];
  let charactersMax = 0;
  const { changes } = node.kv.machine;
  for (let after = changes.oldest; after < changes.newest;) {
    const found = changes.read(all, after);
    if (found.kind === 'compacted') throw new Error('the change log expired unexpectedly');
    for (const commit of found.commits) {
      counts.push(commit.changes.length);
      const sizes = commit.changes.map(({ record = '' }) => record.length);
      charactersMax = Math.max(charactersMax, ...sizes.map((size) => size * sizes.length));
    }
    after = asLogIndex(found.upTo);
  }
  return { counts, charactersMax };
}

test("a client's rejection of large messages is split into several entries", async () => {
  await enqueueLarge();
  const consumer = await node.listen();
  consumer.reject(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
  await node.kv.clock.advance(100);
  expect(consumer.settled).toMatchObject([{ failedAcknowledge: [], failedReject: [] }]);
  const { counts, charactersMax } = commits();
  expect(counts).toEqual(Array.from({ length: 10 }, () => 10));
  expect(charactersMax).toBeLessThan(2 * atomicBytesMax);
  // Deliveries that are already settled are reported by their position in the request.
  consumer.reject(9, 0);
  await node.kv.clock.advance(100);
  expect(consumer.settled[1]).toMatchObject({ failedReject: [0, 1] });
});

test("a disconnected consumer's large messages are split too, and small ones share an entry", async () => {
  await enqueueLarge();
  const lost = await node.listen();
  lost.abort();
  await node.kv.clock.advance(100);
  expect(commits().counts).toHaveLength(10);
  const other = await node.listen();
  await node.enqueue(['x', 'y'], {
    backoffMs: [],
    keysIfUndelivered: [Buffer.from('\u0002small\0')],
  });
  other.abort();
  await node.kv.clock.advance(100);
  expect(commits().counts).toHaveLength(11);
});

test('dead letters are retried one page at a time', async () => {
  await enqueueLarge();
  await enqueueLarge();
  for (let round = 0; round < 2; round += 1) {
    const lost = await node.listen();
    lost.abort();
    await node.kv.clock.advance(100);
  }
  const deadline = asMonotonicMs(node.kv.clock.monotonic() + 1000);
  const numbers = Array.from({ length: 30 }, (_, at) => 30 - at);
  const request = wire.ChangeDeadLettersRequest.encode({ numbers }).finish();
  const response = await node.kv.run(
    overBytes(node.service).retryDeadLetters(request, deadline, defaultAccess),
  );
  expect(wire.ChangeDeadLettersResponse.decode(response).count).toBe(20);
  const peek = async (after: Uint8Array): Promise<readonly wire.IMessage[]> => {
    const peekRequest = wire.PeekRequest.encode({ after }).finish();
    const peeked = await node.kv.run(
      overBytes(node.service).peek(peekRequest, deadline, defaultAccess),
    );
    return wire.PeekResponse.decode(peeked).messages;
  };
  const first = await peek(new Uint8Array());
  const rest = await peek(first.at(-1)?.delivery ?? new Uint8Array());
  expect(first.length + rest.length).toBe(20);
  expect(rest[0]?.enqueuedVersionstamp).not.toEqual(first[0]?.enqueuedVersionstamp);
});

test('a partly applied settle request fails with an unknown outcome', async () => {
  await enqueueLarge();
  const deadline = asMonotonicMs(node.kv.clock.monotonic() + 1000);
  const peeked = await node.kv.run(
    overBytes(node.service).peek(wire.PeekRequest.encode({}).finish(), deadline, defaultAccess),
  );
  const reject = wire.PeekResponse.decode(peeked).messages.flatMap(({ delivery }) => delivery);
  const settle = async (): Promise<unknown> => {
    const request = wire.SettleRequest.encode({ settle: { reject } }).finish();
    return await overBytes(node.service)
      .settle(request, deadline, defaultAccess)
      .catch((error: unknown) => error);
  };
  const direct = node.kv.gateway.write.bind(node.kv.gateway);
  const write = vi.spyOn(node.kv.gateway, 'write');
  write.mockRejectedValueOnce(new NoLeaderError());
  expect(await node.kv.run(settle())).toBeInstanceOf(NoLeaderError);
  write.mockImplementationOnce(direct).mockRejectedValueOnce(new NoLeaderError());
  expect(await node.kv.run(settle())).toBeInstanceOf(OutcomeUnknownError);
});
