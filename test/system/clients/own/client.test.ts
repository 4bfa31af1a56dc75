/** Tests the client's extensions to the Deno KV API against three real nodes. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KvU64, openKv } from '../../../../client/index.ts';
import type { Kv } from '../../../../client/index.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import {
  clusterToken,
  slowElections,
  startKvCluster,
} from '../../../support/cluster/kv-cluster.ts';
import { setInlineBlob } from '../../../support/inline-blob.ts';

let cluster: TestCluster;
let kv: Kv;
beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  kv = await openKv({ endpoints, token: clusterToken });
});
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  await cluster.close();
});

test("openKv rejects a node's HTTP port", async () => {
  const url = cluster.nodes[0]?.httpUrl ?? '';
  const opening = openKv({ endpoints: [new URL(url).host] });
  await expect(opening).rejects.toThrow('no gRPC listener of Kvorum');
});

describe('a commit', () => {
  test('returns the results of its sums, and which checks failed', async () => {
    await kv.set(['number'], 1);
    const result = await kv
      .atomic()
      .sum(['count'], 2n)
      .mutate({ type: 'sum', key: ['number'], value: 1.5 })
      .max(['count'], 9n)
      .commit({ returnValues: true });
    expect(result).toMatchObject({ ok: true, values: [new KvU64(2n), 2.5, new KvU64(9n)] });
    const refused = await kv
      .atomic()
      .check({ key: ['absent'], versionstamp: null }, { key: ['count'], versionstamp: null })
      .commit();
    expect(refused).toEqual({ ok: false });
    expect(refused).toHaveProperty('failedChecks', [1]);
  });

  test('applies exactly once among many concurrent commits', async () => {
    const sum = async (): Promise<unknown> => await kv.atomic().sum(['many'], 1n).commit();
    await Promise.all(Array.from({ length: 300 }, sum));
    expect((await kv.get(['many'])).value).toEqual(new KvU64(300n));
  });
});

describe('reads', () => {
  test('can count, list only keys, and get more than 1000 entries', async () => {
    const fill = kv.atomic();
    for (let at = 0; at < 500; at += 1) fill.set(['row', at], at);
    await fill.commit();
    expect(await kv.count({ prefix: ['row'] })).toBe(500);
    expect(await kv.count({ prefix: ['row'] }, { limit: 20 })).toBe(20);
    const first = await kv.listKeys({ prefix: ['row'] }).next();
    expect(Object.keys(first.value ?? {})).toEqual(['key', 'versionstamp']);
    const keys = Array.from({ length: 1500 }, (_, at) => ['row', at % 500]);
    const entries = await kv.getMany<number[]>(keys);
    expect(entries.map(({ value }) => value)).toEqual(keys.map(([, at]) => at));
  });

  test('can bound staleness by time or by versionstamp', async () => {
    const { versionstamp } = await kv.set(['fresh'], 'new');
    const options = { consistency: 'eventual', atLeastVersionstamp: versionstamp } as const;
    expect((await kv.get(['fresh'], options)).value).toBe('new');
    const bounded = { consistency: 'eventual', maxStalenessMs: 60_000 } as const;
    expect((await kv.get(['count'], bounded)).versionstamp).not.toBeNull();
  });
});

test('changes() yields whole commits of a range, starting from a versionstamp', async () => {
  const { versionstamp: since } = await kv.set(['feed', 1], 'one');
  const both = kv.atomic().set(['feed', 2], 'two').set(['elsewhere'], 2).delete(['feed', 1]);
  const committed = await both.commit();
  await kv.set(['feed', 3], { n: 3n });
  const commits: unknown[] = [];
  for await (const event of kv.changes({ prefix: ['feed'] }, { since })) {
    if (event.kind === 'commit') commits.push(event);
    if (commits.length === 2) break;
  }
  expect(commits).toMatchObject([
    {
      versionstamp: committed.ok && committed.versionstamp,
      changes: [
        { kind: 'deleted', key: ['feed', 1] },
        { kind: 'set', key: ['feed', 2], value: 'two' },
      ],
    },
    { changes: [{ kind: 'set', key: ['feed', 3], value: { n: 3n } }] },
  ]);
});

test('a blob is written, read, shortened and deleted, each in one call', async () => {
  const long = new Uint8Array(700_000).map((_, at) => at % 251);
  await kv.setBlob(['file'], long);
  expect(Buffer.compare((await kv.getBlob(['file'])).value ?? new Uint8Array(), long)).toBe(0);
  await kv.setBlob(['file'], long.subarray(0, 70_000));
  expect((await kv.getBlob(['file'])).value?.length).toBe(70_000);
  expect(await kv.count({ prefix: ['file'] })).toBe(0);
  await setInlineBlob(kv, ['file'], long);
  await kv.deleteBlob(['file']);
  expect(await kv.count({ prefix: ['file'] })).toBe(0);
});

test('a message delivered twice takes effect once', async () => {
  const attempts: number[] = [];
  const end = new AbortController();
  const listening = kv.listenQueue<string>(
    async (_, message) => {
      attempts.push(message.attempt);
      if (message.attempt === 1) throw new Error('on purpose');
      const { ok } = await message.atomic().sum(['effects'], 1n).commit();
      const again = await message.atomic().sum(['effects'], 1n).commit();
      expect([ok, again.ok]).toEqual([true, false]);
      expect(again).toHaveProperty('isMessageOver', true);
      end.abort();
    },
    { topic: 'mail', signal: end.signal },
  );
  await kv.enqueue('letter', { topic: 'mail', backoffSchedule: [10] });
  await listening;
  expect(attempts).toEqual([1, 2]);
  expect((await kv.get(['effects'])).value).toEqual(new KvU64(1n));
});

test('a pull consumer fails over to another node and keeps the message it holds', async () => {
  const lost = await cluster.waitForFollower();
  const others = cluster.nodes.filter((node) => node !== lost);
  // The client tries the nodes in this order.
  const endpoints = [lost, ...others].map(({ endpoint }) => endpoint);
  await using pulling = await openKv({ endpoints, token: clusterToken });
  await using queue = pulling.queue<string>({ topic: 'pull' });
  await pulling.enqueue('first', { topic: 'pull', backoffSchedule: [10] });
  const first = await queue.receive();
  expect(first).toMatchObject({ value: 'first', attempt: 1 });
  const waiting = queue.receive();
  await lost.kill();
  await pulling.enqueue('second', { topic: 'pull' });
  const second = await waiting;
  expect(second).toMatchObject({ value: 'second', attempt: 1 });
  expect([await first.accept(), await second.accept()]).toEqual([true, true]);
});
