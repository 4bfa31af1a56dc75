/** Token files on nodes that an operator starts, which are no local cluster. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hashToken } from '../../../../cmd/access-token.ts';
import { idOfSharedToken, portLock } from '../../../../storage/index.ts';
import { localClusterVariable } from '../../../../tools/launcher/index.ts';
import { TestCluster, type TestNode } from '../../../support/cluster/cluster-process.ts';
import { tryKvorum } from '../../../support/cluster/command.ts';

const [first, second] = ['the-first-token', 'the-second-token'];
const patiently = { timeout: 60_000, interval: 500 };

function start(node: TestNode, ...flags: string[]): void {
  node.args = [...node.args.filter((arg) => !arg.includes('token-file=')), ...flags];
  node.start([], { wrapper: ['env', '-u', localClusterVariable] });
}

/** Runs a command with a token, or without one if `token` is empty. */
async function run(node: TestNode, token: string, ...args: string[]) {
  const file = `${node.dataDirectory}.caller`;
  writeFileSync(file, token);
  const caller = token === '' ? [] : ['--token-file', file];
  return await tryKvorum([...args, '--endpoint', node.endpoint, ...caller]);
}

const writeCode = async (node: TestNode, token: string) =>
  (await run(node, token, 'kv', 'set', 'a', '1')).code;

test('a token file closes every node for good, and its replaced token ends', async () => {
  await using cluster = await TestCluster.prepare(2);
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')];
  const file = join(cluster.directory, 'token');
  writeFileSync(file, first);
  start(n1, `--token-file=${file}`);
  start(n2);
  await expect.poll(async () => await writeCode(n2, first), patiently).toBe(0);
  expect([await writeCode(n1, ''), await writeCode(n2, '')]).toEqual([5, 5]);
  expect(await run(n1, first, 'db', 'create', 'shop')).toMatchObject({
    code: 5,
    stderr: expect.stringContaining('kvorum token reset-admin'),
  });

  writeFileSync(file, second);
  await expect.poll(async () => await writeCode(n2, first), patiently).toBe(5);
  expect(await writeCode(n2, `${second}\n${first}\n`)).toBe(0);

  await n1.kill();
  start(n1);
  await expect.poll(async () => await writeCode(n1, second), patiently).toBe(0);
  expect(await writeCode(n1, '')).toBe(5);
  const reset = ['token', 'reset-admin', '--peer', n1.peerAddress, '--data', n1.dataDirectory];
  const { stdout: admin } = await tryKvorum([...reset, '--output', 'raw']);
  await expect
    .poll(async () => (await run(n1, admin, 'doctor')).stdout, patiently)
    .toContain(idOfSharedToken(hashToken(second)));
}, 180_000);

test('revoking the last admin token does not open the port', async () => {
  await using cluster = await TestCluster.prepare(1);
  const node = cluster.node('n1');
  start(node);
  await expect.poll(async () => await writeCode(node, ''), patiently).toBe(0);
  const created = await run(node, '', 'token', 'create', '--admin', '--json');
  const { id, token } = JSON.parse(created.stdout) as { id: string; token: string };
  expect((await run(node, token, 'token', 'revoke', portLock.id)).code).not.toBe(0);
  expect((await run(node, token, 'token', 'list', '--output', 'raw')).stdout.trim()).toBe(id);
  expect((await run(node, token, 'token', 'revoke', id)).code).toBe(0);
  expect([await writeCode(node, token), await writeCode(node, '')]).toEqual([5, 5]);
}, 120_000);
