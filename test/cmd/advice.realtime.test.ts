/** What the command line says about absent keys and names, with a real node. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeIo } from './fake-io.ts';
import { runCommand } from './run-command.ts';
import { SingleNode } from './single-node.ts';

let node: SingleNode;

function kvorum(line: string, environment = {}) {
  const io = new FakeIo();
  io.environment = { KVORUM_ENDPOINT: node.endpoint, ...environment };
  return runCommand(line.split(' '), { io });
}

beforeAll(async () => {
  node = await SingleNode.start();
  for (const key of ['big/#1', 'text/2', 'deep/3n/:true/name', 'gone'])
    await kvorum(`kv set ${key} 1`);
  await kvorum('db create shop');
});
afterAll(() => node[Symbol.asyncDispose]());

test.each([
  ['get big/1', 'not found: big/1; big/#1 exists'],
  ['get big/1n --consistency eventual', 'not found: big/1n; big/#1 exists'],
  ['get text/#2', 'not found: text/#2; text/2 exists'],
  ['get deep/3/true/name', 'not found: deep/3/true/name; deep/3n/:true/name exists'],
  ['get big', 'not found: big; there are entries under big/'],
  ['get deep/3', 'not found: deep/3; there are entries under deep/3n/'],
  ['get big/2', 'not found: big/2'],
  ['get big/1 --quiet', 'not found: big/1'],
  ['expiry big/1', 'not found: big/1; big/#1 exists'],
  ['expiry big/1 --clear', 'not found, nothing was changed: big/1; big/#1 exists'],
  ['blob get big/1', 'not found: big/1; big/#1 exists'],
])('kv %s: %s', async (line, message) => {
  expect(await kvorum(`kv ${line}`)).toEqual({
    code: 3,
    stdout: '',
    stderr: `error: ${message}\n`,
  });
});

test('the JSON of a missing key has no hint', async () => {
  expect(JSON.parse((await kvorum('kv get big/1 --json')).stderr)).toEqual({
    error: { code: 'NOT_FOUND', message: 'not found: big/1', exitCode: 3 },
  });
});

test.each([
  ['delete big/1', 'big/1 was absent; big/#1 exists\n'],
  ['delete big', 'big was absent; there are entries under big/\n'],
  ['blob delete big/1', 'big/1 was absent; big/#1 exists\n'],
  ['delete gone other', 'other was absent\n'],
  ['delete a b c d', 'a was absent\nb was absent\nc was absent\n4 keys were absent in all\n'],
  ['delete big --quiet', ''],
])('kv %s succeeds as ever, and notes %j', async (line, stderr) => {
  const stdout = expect.stringMatching(/^[\da-f]{20}\n$/);
  expect(await kvorum(`kv ${line}`)).toEqual({ code: 0, stdout, stderr });
  expect((await kvorum('kv get big/#1')).code).toBe(0);
});

test('a token for one prefix gets its usual results, and learns of no other key', async () => {
  const token = (await kvorum('token create --prefix big/1 --output raw')).stdout;
  const environment = { DENO_KV_ACCESS_TOKEN: token };
  expect(await kvorum('kv get big/1', environment)).toMatchObject({
    code: 3,
    stderr: 'error: not found: big/1\n',
  });
  expect(await kvorum('kv delete big/1', environment)).toMatchObject({
    code: 0,
    stderr: 'big/1 was absent\n',
  });
});

const complete = async (line: string) =>
  (await kvorum(`__complete ${line}`, { KVORUM_ENDPOINT: 'not an address' })).stdout;

test('completion offers the databases and members of the cluster that the line names', async () => {
  expect(await complete(`--endpoint ${node.endpoint} kv list --db `)).toBe(
    'words\ndefault\t\nshop\t\n',
  );
  expect(await complete(`db drop --endpoint=${node.endpoint} sh`)).toBe('words\nshop\t\n');
  expect(await complete(`--endpoint ${node.endpoint} cluster remove `)).toBe('words\nn1\t\n');
  expect(await complete('db drop ')).toBe('words\n');
});
