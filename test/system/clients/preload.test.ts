/** Compares the preloads with Deno's local database, and passes values between all clients. */
import { join } from 'node:path';
import { openKv as openWithNpm } from '@deno/kv';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type { KvEntry } from '../../../client/index.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { root, runDeno } from './client-process.ts';
import { findUnreadable, writeValues } from './preload/values.ts';

let cluster: TestCluster | undefined;
let url = '';
let local: object = {};

beforeAll(async () => {
  cluster = await startKvCluster({ ...slowElections, count: 1 });
  url = cluster.nodes[0]?.httpUrl ?? '';
  local = (await run('strict', { path: ':memory:' })).result;
});
afterAll(async () => {
  await cluster?.close();
});

async function run(step: string, { path = url, preload = '' } = {}) {
  const flags = ['--preload', join(root, 'dist/client', preload), '--node-modules-dir=manual'];
  const { exitCode, stdout, stderr } = await runDeno(
    'test/system/clients/preload/deno-main.ts',
    [step, path],
    {
      environment: { DENO_KV_ACCESS_TOKEN: clusterToken },
      flags: preload === '' ? [] : flags,
      msMax: 50_000,
    },
  );
  if (exitCode !== 0) throw new Error(`Deno exited with ${exitCode}: ${stderr}`);
  return { result: JSON.parse(stdout) as object, stderr };
}

test('kvorum/deno has the classes, errors, values and Workers of Deno', async () => {
  const { result, stderr } = await run('common', { preload: 'deno.js' });
  expect(local).toMatchObject(result);
  expect(result).toHaveProperty('a Worker', "'from a Worker'");
  expect(stderr).toBe('');
});

test('kvorum/deno warns once of a topic without a listener', async () => {
  const { stderr } = await run('topic', { preload: 'deno.js' });
  expect(stderr).toMatch(/^kvorum\/deno: [^\n]*"mail"[^\n]*preload\.js[^\n]*\n$/);
});

test('kvorum/deno takes options, and does not replace a refused token', async () => {
  expect((await run('options', { preload: 'deno.js' })).result).toEqual([
    expect.stringContaining('did you mean timeoutMs?'),
    expect.stringContaining('KvorumCallError'),
  ]);
});

test('kvorum/deno has transactions', async () => {
  const expected = { result: [true, true], stderr: '' };
  expect(await run('transactions', { preload: 'deno.js' })).toEqual(expected);
});

test('a program cannot tell kvorum/preload from a local database', async () => {
  // In a local database that write races with the close.
  const result = { ...local, 'a write just before close': 'true' };
  expect(await run('strict', { preload: 'preload.js' })).toEqual({ result, stderr: '' });
});

test("Kvorum's client reads what any client wrote, and any client reads what it wrote", async () => {
  await using own = await openKv({
    endpoints: [cluster?.nodes[0]?.endpoint ?? ''],
    token: clusterToken,
  });
  using npm = await openWithNpm(url, { accessToken: clusterToken });
  await Promise.all([writeValues(own, 'kvorum in Node'), writeValues(npm, 'npm'), run('write')]);

  expect((await run('write and read', { preload: 'preload.js' })).result).toEqual({
    unreadable: [],
    refusals: ['A Blob or File', 'A Blob or File', 'URL objects'].map((what): unknown =>
      expect.stringContaining(`TypeError: ${what} cannot be stored`),
    ),
  });
  expect(await findUnreadable(own)).toEqual([]);
  expect((await run('read')).result).toEqual(['npm: views']);
  const fromDeno = (await findUnreadable(npm)).filter((name) => !name.startsWith('deno:'));
  expect(fromDeno).toEqual([]);

  const listed: KvEntry<unknown>[] = [];
  for await (const entry of own.list({ prefix: ['host'] })) listed.push(entry);
  expect(listed.map(({ key }) => key[1])).toEqual([0, 1, 2]);
  expect(() => listed[0]?.value).toThrow('it holds a Blob');
  expect(() => listed[1]?.value).toThrow('it holds a CryptoKey');
  expect(listed[2]?.value).toBeInstanceOf(DOMException);
});
