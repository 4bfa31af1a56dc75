/** A cached list has the same bytes as one read from a view, in both protocols. */
import { expect, test, vi } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { defaultAccess } from '../../../service/access/access.ts';
import { encodeListRequest, type ListSelector } from '../../../client/core/codec/kv-codec.ts';
import { KvService } from '../../../rpc/grpc/kv-service.ts';
import { SnapshotReads } from '../../../rpc/kvconnect/snapshot-reads.ts';
import { bytesOfMessage } from '../../../rpc/grpc/stream-writer.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { startKvNode } from '../../support/rpc/kv-node.ts';
import { encodeRead } from '../../rpc/kvconnect/datapath-reference.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';

const deadline = asMonotonicMs(60_000);
const keyOf = (at: number): Uint8Array => encodeKey(['row', at]);

async function open(count: number) {
  const { gateway, clock, machine, run } = await startKvNode();
  const write = async (...rows: readonly number[]): Promise<void> => {
    const mutations = rows.map((at) => setOf(['row', at], bytesValue(at % 256)));
    await run(gateway.write(atomic({ mutations }), { deadline }));
  };
  await write(...Array.from({ length: count }, (_, at) => at));
  const views = vi.spyOn(machine, 'openView');
  const service = overBytes(new KvService({ gateway, clock }));
  const reads = new SnapshotReads({ gateway, clock });
  const list = async (selector: ListSelector): Promise<string> => {
    const messages: string[] = [];
    for await (const message of service.list(
      encodeListRequest(selector),
      deadline,
      defaultAccess,
    )) {
      messages.push(Buffer.from(bytesOfMessage(message)).toString('hex'));
    }
    return messages.join();
  };
  const read = async (ranges: readonly object[]): Promise<unknown> => {
    const { signal } = new AbortController();
    return await reads.read(defaultAccess, { body: encodeRead({ ranges }), signal });
  };
  return { list, read, run, views, write };
}

const rows = { start: keyOf(2), end: keyOf(12) };

test.each<[string, ListSelector]>([
  ['a whole range', rows],
  ['a limit below the entry count', { ...rows, limit: 4 }],
  ['a limit equal to the entry count', { ...rows, limit: 10 }],
  ['a limit above the entry count', { ...rows, limit: 11 }],
  ['a reverse list with a limit', { ...rows, limit: 4, reverse: true }],
  ['a whole range in reverse', { ...rows, reverse: true }],
  ['an empty range', { start: keyOf(50), end: keyOf(60) }],
])('over gRPC, %s is served from the cache', async (_, selector) => {
  const { list, run, views } = await open(20);
  const first = await run(list(selector));
  expect(await run(list(selector))).toBe(first);
  expect(views).toHaveBeenCalledTimes(1);
});

test.each<[string, ListSelector]>([
  ['lists of several messages', { start: keyOf(0), end: keyOf(600) }],
  ['keys-only lists', { ...rows, keysOnly: true }],
])('over gRPC, %s open a view each time', async (_, selector) => {
  const { list, run, views } = await open(600);
  await run(list(rows));
  const first = await run(list(selector));
  expect(await run(list(selector))).toBe(first);
  expect(views).toHaveBeenCalledTimes(3);
});

test('over KV Connect, several ranges are cached together, and a write to one is seen immediately', async () => {
  const { read, run, views, write } = await open(20);
  const ranges = [
    { ...rows, limit: 100 },
    { start: keyOf(14), end: keyOf(30), limit: 3, reverse: true },
    { start: keyOf(50), end: keyOf(60), limit: 1 },
  ];
  const first = await run(read(ranges));
  expect(await run(read(ranges))).toEqual(first);
  expect(views).toHaveBeenCalledTimes(1);
  await write(55);
  expect(await run(read(ranges))).not.toEqual(first);
});
