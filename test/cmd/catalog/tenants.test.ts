/** Usage, quotas and narrowed tokens from the command line, against a real node in this process. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { SingleNode } from '../single-node.ts';
import { runCommand } from '../run-command.ts';

let node: SingleNode;

beforeAll(async () => {
  node = await SingleNode.start();
  await waitFor('version 3', () => (node.node.status().clusterVersion ?? 0) >= 3 || undefined);
});
afterAll(async () => await node[Symbol.asyncDispose]());

async function kvorum(line: string, ...more: string[]) {
  return await runCommand([...line.split(' '), ...more, '--endpoint', node.endpoint]);
}

async function json(line: string) {
  const { code, stdout, stderr } = await kvorum(`${line} --output json`);
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return JSON.parse(stdout) as Record<string, unknown>;
}

async function createAndOpen(database: string) {
  await json(`db create ${database}`);
  return await openKv({ endpoints: [node.endpoint], database });
}

test('db list shows what each database has used', async () => {
  await using kv = await createAndOpen('shop');
  for (const id of [1, 2, 3, 3]) await kv.set(['carts', id], new Uint8Array(1000));
  await kv.enqueue('mail');
  // `openKv` has made one read too.
  await kv.getMany([
    ['carts', 1],
    ['carts', 9],
  ]);
  const none = { bytes: null, readsPerSecond: null, writesPerSecond: null };
  await expect
    .poll(async () => await json('db list'))
    .toMatchObject([
      { name: 'default', usage: { entries: 0, bytes: 0, reads: 0, writes: 0 }, quota: none },
      { name: 'shop', usage: { entries: 3, reads: 3, writes: 4, messages: 1 }, quota: none },
    ]);
  expect((await kvorum('db list')).stdout).toMatch(/^shop .* 3 +3\.\d KiB +3 +4 +1 +–$/m);
});

test('db quota changes only the limits that it names, and they survive a restart', async () => {
  await json('db create blog');
  await kvorum('db quota blog --writes 1,000/s --size', '1.5 GiB');
  await json('db quota blog --reads 20');
  await json('db quota blog --writes None');
  await node.restart();
  expect(await json('db quota blog')).toMatchObject({
    quota: { bytes: 1.5 * 2 ** 30, readsPerSecond: 20, writesPerSecond: null },
  });
  expect((await kvorum('db quota blog')).stdout).toContain('1.5 GiB, 20 reads/s');
});

test('at its limit a database refuses sets, and takes them again after a delete', async () => {
  await using kv = await createAndOpen('full');
  await kv.set(['large'], new Uint8Array(20_000));
  await json('db quota full --size 10KiB');
  await expect
    .poll(async () => (await kvorum('db quota full')).stderr)
    .toContain('has reached its limit');
  const refused = await kvorum('kv set a 1 --db full');
  expect(refused.stderr).toMatch(/limit/);
  expect(refused.code).toBe(8);
  const batched = await Promise.allSettled([
    kv.set([1], 1),
    kv.set([2], 2),
    kv.delete([3]),
    kv.set([4], 4),
  ]);
  const full = { reason: { code: 'QUOTA_EXCEEDED' } };
  expect(batched).toMatchObject([full, full, { status: 'fulfilled' }, full]);
  expect((await kvorum('kv get large --db full')).code).toBe(0);
  expect((await kvorum('kv delete large --db full')).code).toBe(0);
  expect((await kvorum('kv set a 1 --db full')).code).toBe(0);
});

test('a token gets prefixes and an expiry, which the list shows', async () => {
  const beforeMs = Date.now();
  const created = await json('token create --prefix users/ada/ --prefix pub/#1 --expire-in 1h');
  const prefixes = [
    ['users', 'ada'],
    ['pub', 1],
  ];
  expect(created).toMatchObject({ prefixes });
  expect(created['expiresMs']).toBeGreaterThanOrEqual(beforeMs + 3_600_000);
  expect(await json('token list')).toMatchObject([{ prefixes, expiresMs: created['expiresMs'] }]);
  expect((await kvorum('token list')).stdout).toMatch(/Z +users\/ada\/,pub\/#1\/$/m);
  await using kv = await openKv({ endpoints: [node.endpoint], token: String(created['token']) });
  await kv.set(['users', 'ada', 'name'], 'Ada');
  await expect(kv.get(['users', 'adam'])).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

test.each([
  ['db quota default --size 0', 2, 'write none to remove the limit'],
  ['db quota default --size 10XB --reads 1.5', 2, /--size: .*; --reads: /],
  ['db quota nowhere --size 1GiB', 3, 'does not exist'],
  ['token create --prefix /', 2, '--prefix: is empty'],
  ['token create --admin --expire-in 1h', 2, '--admin cannot be combined'],
  ['token create --expire-in 0', 2, 'must be more than 0'],
  ['token create --expire-at 2001-01-01', 2, 'in the past'],
  [`token create --prefix ${'a'.repeat(1100)}`, 8, '1024 encoded bytes'],
])('bad input %#: exits with a message', async (line, code, message) => {
  const result = await kvorum(line);
  expect(result.stderr).toMatch(message);
  expect(result.code).toBe(code);
});

const pay = async ({ token }, id: string) => {
  const headers = { authorization: `Bearer ${token}`, 'idempotency-key': id };
  const response = await fetch(
    `http://127.0.0.1:${node.config.http.port}/v2/json/increment/paid/${id}`,
    {
      method: 'POST',
      headers,
    },
  );
  expect(await response.json()).toMatchObject({ value: 1 });
};

test('db quota shows the results of the backend and of users, which a restore puts back with the data', async () => {
  await waitFor('version 5', () => (node.node.status().clusterVersion ?? 0) >= 5 || undefined);
  const folder = await mkdtemp(join(tmpdir(), 'kvorum-results-'));
  onTestFinished(async () => await rm(folder, { recursive: true }));
  await using kv = await createAndOpen('till');
  const backend = await json('token create --db till');
  const user = await json('token create --db till --prefix paid/');
  await pay(backend, 'a');
  await pay(user, 'b');
  expect((await kvorum('db quota till')).stdout).toMatch(/backend [1-9]\d+ B, users [1-9]\d+ B$/m);
  const { resultBytes, userResultBytes } = (await json('db quota till --size 2MiB')).usage;
  const file = join(folder, 'till.kvbackup');
  expect(await kvorum('backup save --db till', file)).toMatchObject({ code: 0 });
  await pay(user, 'c');
  expect(await kvorum('backup restore --replace till', file)).toMatchObject({ code: 0 });
  expect((await json('db quota till')).usage).toMatchObject({
    resultBytes,
    userResultBytes,
    resultAllowance: 2 ** 21,
  });
  expect((await kvorum('db quota till')).stdout).toContain(`users ${userResultBytes} B of 2.0 MiB`);
  await Promise.all([pay(backend, 'a'), pay(user, 'b'), pay(user, 'c')]);
  expect((await kv.get(['paid', 'c'])).value).toBe(1);
});
