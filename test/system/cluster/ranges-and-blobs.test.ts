/** Range deletion, expiry and blobs on three real nodes. The last test kills one. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { openKv as openDenoKv } from '@deno/kv';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type { Kv, KvChangesEvent } from '../../../client/index.ts';
import { root } from '../clients/client-process.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { loadReleasedClients } from '../../support/cluster/released-build.ts';

const mib = 1024 * 1024;
let cluster: TestCluster;
let endpoints: string[];
let kv: Kv;

beforeAll(async () => {
  cluster = await startKvCluster();
  endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  kv = await openKv({ endpoints, token, timeoutMs: 30_000 });
});
afterAll(async () => {
  await kv[Symbol.asyncDispose]();
  await cluster.close();
});

/** Returns the next `count` events other than progress. */
async function take(feed: AsyncIterator<KvChangesEvent<unknown>, void>, count: number) {
  const events = [];
  while (events.length < count) {
    const { value } = await feed.next();
    if (value?.kind !== 'progress') events.push(value);
  }
  return events;
}

test('watches and feeds see a range deletion', async () => {
  const key = ['users', 'ada'];
  const { versionstamp: since } = await kv.set(key, 1);
  const deno = await openDenoKv((await cluster.waitForFollower()).httpUrl, { accessToken: token });
  const watches = [kv.watch([key]).getReader(), deno.watch([key]).getReader()];
  for (const watch of watches) expect((await watch.read()).value).toMatchObject([{ value: 1 }]);
  const asking = kv.changes({ prefix: ['users'] }, { since, rangeDeletes: true });
  const plain = kv.changes({ prefix: ['users'] }, { since });

  await kv.set(['users', 'bob'], 2);
  await kv.deleteRange({ prefix: [] });
  for (const watch of watches) expect((await watch.read()).value).toMatchObject([{ value: null }]);
  const bob = { changes: [{ key: ['users', 'bob'] }] };
  const deletion = { changes: [], deletedRanges: [{ selector: { prefix: ['users'] } }] };
  expect(await take(asking, 2)).toMatchObject([bob, deletion]);
  expect(await take(plain, 2)).toMatchObject([bob, { kind: 'resync', reason: 'rangeDeleted' }]);
  await kv.set(['users', 'cyd'], 3);
  for (const feed of [asking, plain]) {
    expect(await take(feed, 1)).toMatchObject([{ changes: [{ key: ['users', 'cyd'] }] }]);
    await feed.return?.();
  }
  for (const watch of watches) await watch.cancel();
  deno.close();
});

test('an entry expires by its latest expiry', async () => {
  await kv.atomic().set(['kept'], 1, { expireIn: 1 }).setExpiry(['kept'], null).commit();
  await kv.set(['dropped'], 1);
  await kv.setExpiry(['dropped'], { expireIn: 2 });
  await waitFor('the expiry', async () => (await kv.get(['dropped'])).value === null || undefined);
  expect(await kv.get(['kept'], { withExpiry: true })).toMatchObject({ value: 1, expireAt: null });
});

test('a writer that is killed during its upload changes nothing', async () => {
  await kv.setBlob(['file'], new Blob(['before']));
  const script = `
    import { openKv } from 'kvorum';
    const kv = await openKv(${JSON.stringify({ endpoints, token })});
    await kv.setBlob(['file'], (async function* () {
      yield new Uint8Array(${2 * mib});
      process.kill(process.pid, 'SIGKILL');
    })());`;
  const writer = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: root });
  expect(await once(writer, 'exit')).toEqual([null, 'SIGKILL']);
  expect(Buffer.from((await kv.getBlob(['file'])).value ?? []).toString()).toBe('before');
  expect(await kv.count({ prefix: ['file'] })).toBe(0);
});

test('the clients of both releases share a small blob, which goes away with its key', async () => {
  const bytes = Buffer.alloc(700_000, 'blob');
  for (const [version, client] of await loadReleasedClients()) {
    const key = ['released', version];
    await using old = await client.openKv({ endpoints, token, timeoutMs: 30_000 });
    for (const [writer, reader] of [
      [old, kv],
      [kv, old],
    ]) {
      await writer.setBlob(key, bytes);
      expect(bytes.equals((await reader.getBlob(key)).value)).toBe(true);
      await writer.delete(key);
      expect(await kv.count({ prefix: ['released'] })).toBe(0);
    }
  }
}, 600_000);

test('a blob of 64 MiB survives the loss of the leader during its upload, and of a node during its read', async () => {
  const written = createHash('sha1');
  let killed = await cluster.waitForLeader();
  const source = async function* () {
    for (let count = 0; count < 64; count += 1) {
      if (count === 8) await killed.kill();
      const piece = Buffer.alloc(mib, `piece ${count} `);
      written.update(piece);
      yield piece;
    }
  };
  await kv.setBlob(['large'], source());

  // A read starts at the first endpoint. Its rest needs no quorum.
  const [first, second] = cluster.nodes.filter((node) => node !== killed);
  killed = first ?? killed;
  await cluster.waitForCatchUp(second ?? killed);
  await using reader = await openKv({ endpoints: [killed.endpoint, ...endpoints], token });
  const { value, size } = await reader.getBlobStream(['large']);
  await killed.kill();
  const read = createHash('sha1');
  for await (const data of value ?? []) read.update(data);
  expect([size, read.digest('hex')]).toEqual([64 * mib, written.digest('hex')]);
}, 120_000);
