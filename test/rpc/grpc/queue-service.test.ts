/** The unary calls of the Queue service. */
import { beforeEach, expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/queue.ts';
import { defaultAccess } from '../../../service/access/access.ts';
import { PermissionDeniedError } from '../../../api/errors.ts';
import { QueueNode } from '../../support/rpc/queue-node.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';

let node: QueueNode;
beforeEach(async () => {
  node = await QueueNode.start();
});

const deadline = () => asMonotonicMs(node.kv.clock.monotonic() + 1000);
const textOf = ({ payload }: { readonly payload?: Uint8Array | null }): string =>
  Buffer.from(payload ?? []).toString();

async function peek(request: wire.IPeekRequest): Promise<wire.PeekResponse> {
  const bytes = wire.PeekRequest.encode(request).finish();
  const response = await node.kv.run(
    overBytes(node.service).peek(bytes, deadline(), defaultAccess),
  );
  return wire.PeekResponse.decode(response);
}

async function stats(): Promise<readonly wire.IQueueStats[]> {
  const bytes = wire.StatsRequest.encode({}).finish();
  const response = await node.kv.run(
    overBytes(node.service).stats(bytes, deadline(), defaultAccess),
  );
  return wire.StatsResponse.decode(response).queues;
}

async function deadLetters(after = 0): Promise<wire.ListDeadLettersResponse> {
  const bytes = wire.ListDeadLettersRequest.encode({ after, limit: 2 }).finish();
  const response = await node.kv.run(
    overBytes(node.service).listDeadLetters(bytes, deadline(), defaultAccess),
  );
  return wire.ListDeadLettersResponse.decode(response);
}

async function change(numbers: number[], isRetry: boolean): Promise<number> {
  const bytes = wire.ChangeDeadLettersRequest.encode({ numbers }).finish();
  const name = isRetry ? 'retryDeadLetters' : 'purgeDeadLetters';
  const response = overBytes(node.service)[name](bytes, deadline(), defaultAccess);
  return wire.ChangeDeadLettersResponse.decode(await node.kv.run(response)).count;
}

test('peek returns messages in pages without removing them', async () => {
  await node.enqueue(['a', 'b', 'c']);
  const first = await peek({ limit: 2 });
  expect([first.messages.map(textOf), first.more]).toEqual([['a', 'b'], true]);
  const after = first.messages[1]?.delivery ?? new Uint8Array();
  const second = await peek({ limit: 2, after });
  expect([second.messages.map(textOf), second.more]).toEqual([['c'], false]);
  expect(await stats()).toMatchObject([{ topic: '', messages: 3, deadLetters: 0 }]);
});

test('any client that has a delivery can settle it', async () => {
  await node.enqueue(['a', 'b']);
  const [a, b] = (await peek({})).messages.map(({ delivery }) => delivery);
  const settle = async (): Promise<unknown> => {
    const settling = { acknowledge: [a ?? Buffer.of()], reject: [b ?? Buffer.of()] };
    const bytes = wire.SettleRequest.encode({ settle: settling }).finish();
    const response = await node.kv.run(
      overBytes(node.service).settle(bytes, deadline(), defaultAccess),
    );
    return wire.SettleResponse.decode(response).settled;
  };
  expect(await settle()).toMatchObject({ failedAcknowledge: [], failedReject: [] });
  expect(await settle()).toMatchObject({ failedAcknowledge: [0], failedReject: [0] });
});

test('dead letters are listed, retried and purged', async () => {
  const consumer = await node.listen();
  await node.enqueue(['a', 'b', 'c'], { backoffMs: [] });
  consumer.reject(0, 1, 2);
  await node.kv.clock.advance(10);
  consumer.abort();
  await node.kv.clock.advance(10);
  const first = await deadLetters();
  expect(first.deadLetters.map(textOf)).toEqual(['a', 'b']);
  expect(first.more).toBe(true);
  expect((await deadLetters(2)).deadLetters.map(textOf)).toEqual(['c']);
  expect(await stats()).toMatchObject([{ messages: 0, deadLetters: 3 }]);
  expect(await change([1, 7], true)).toBe(1);
  expect((await peek({})).messages.map(textOf)).toEqual(['a']);
  expect(await change([1, 2, 3], false)).toBe(2);
  expect(await stats()).toMatchObject([{ messages: 1, deadLetters: 0 }]);
});

test('a read-only token can inspect queues but not change them', async () => {
  const access = { ...defaultAccess, database: 0, isReadOnly: true };
  const none = new Uint8Array();
  expect(() => overBytes(node.service).settle(none, deadline(), access)).toThrow(
    PermissionDeniedError,
  );
  await expect(
    node.kv.run(overBytes(node.service).peek(none, deadline(), access)),
  ).resolves.toBeDefined();
});
