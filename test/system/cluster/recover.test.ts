/** The way back from a lost majority and a lost admin token, on real processes. */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { Authority } from '../../support/tls/authority.ts';

function kvorum(args: string[], env: Record<string, string> = {}) {
  return spawnSync(process.execPath, [program, ...args], { encoding: 'utf8', env });
}

test('a survivor becomes a new cluster, stops the old majority, grows, and gets a new admin token', async () => {
  await using cluster = await TestCluster.start();
  const survivor = await cluster.waitForLeader();
  const [stale, lost] = cluster.nodes.filter((node) => node !== survivor);
  if (stale === undefined || lost === undefined) throw new Error('the cluster has three nodes');
  await survivor.client.set('early', 'on all');
  await cluster.waitForCatchUp(stale);
  await stale.kill();
  await survivor.client.set('late', 'on two');
  const before = await survivor.status();
  await Promise.all([lost.kill(), survivor.kill()]);

  // A copy stands in for the stale survivor, so that the original can return unmarked.
  const copy = join(cluster.directory, 'copy');
  cpSync(stale.dataDirectory, copy, { recursive: true });
  const recover = ['cluster', 'recover', copy, survivor.dataDirectory, '--yes', '--output', 'json'];
  expect(kvorum(recover)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('are a majority') as unknown,
  });
  const recovered = kvorum([...recover, '--force']);
  expect(JSON.parse(recovered.stdout)).toMatchObject({
    ok: true,
    directory: survivor.dataDirectory,
  });
  expect(readdirSync(copy)).toContain('superseded');

  // The old members return as a majority, and accept writes until the recovered node finds them.
  for (const node of [stale, lost]) node.start();
  await waitFor(
    'the old majority',
    async () => await lost.client.set('ghost', 'in the old cluster'),
  );
  survivor.start();
  for (const node of [stale, lost]) {
    expect(await node.process.exited).toMatchObject({ code: 2 });
    expect(node.process.output).toContain('was recovered without it');
  }
  expect(await lost.start().exited).toMatchObject({ code: 2 });
  await waitFor('the recovered node', async () => await survivor.client.set('new', 'value'));
  const texts = await Promise.all(
    ['early', 'late', 'ghost'].map(async (key) => await survivor.client.getText(key)),
  );
  expect(texts).toEqual(['on all', 'on two', undefined]);
  const after = await survivor.status();
  expect(after.cluster_id).not.toBe(before.cluster_id);
  expect(after.commit_index).toBeGreaterThan(before.commit_index + 2 ** 32);

  const joined = await cluster.prepareJoining('n4', survivor);
  joined.start();
  expect(await waitFor('the new member', async () => await joined.client.getText('late'))).toBe(
    'on two',
  );

  const reset = ['token', 'reset-admin', '--peer', joined.peerAddress, '--output', 'raw'];
  const first = kvorum([...reset, '--data', joined.dataDirectory]).stdout.trim();
  expect(kvorum([...reset, '--data', cluster.directory]).status).toBe(5);
  const second = kvorum([
    ...reset,
    '--data',
    joined.dataDirectory,
    '--revoke-others',
    '--yes',
  ]).stdout.trim();
  const list = (token: string) =>
    kvorum(['db', 'list', '--endpoint', joined.endpoint], { DENO_KV_ACCESS_TOKEN: token }).status;
  expect([first.length, list(first), list(second)]).toEqual([43, 5, 0]);
  await expect(survivor.client.getText('early')).rejects.toThrow('requires a token');
  expect(joined.process.output).toContain('creating an admin token for kvorum token reset-admin');
}, 90_000);

test('a rehearsal on a copy stops no member of the live cluster, even at the address of a member', async () => {
  await using cluster = await TestCluster.start();
  const leader = await cluster.waitForLeader();
  const copied = await cluster.waitForFollower();
  await leader.client.set('key', 'copied');
  await cluster.waitForCatchUp(copied);
  await copied.kill();
  const recover = ['cluster', 'recover', copied.dataDirectory, '--yes'];
  expect(kvorum(recover)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('pass --rehearsal') as unknown,
  });
  expect(kvorum([...recover, '--rehearsal']).stdout).toContain('as a rehearsal');
  copied.start();
  expect(await waitFor('the copy', async () => await copied.client.getText('key'))).toBe('copied');
  // A recovered node would take the callers for old members, and not for another cluster.
  await waitFor('a call of the live cluster', async () =>
    JSON.stringify(await copied.status()).includes('SECOND_CLUSTER') ? true : undefined,
  );
  await leader.client.set('key', 'live');
  expect(await copied.client.getText('key')).toBe('copied');
});

/** Each returns the files of a new credential, by setting. */
const credentials = {
  'cluster secret': async (name: string) =>
    await Promise.resolve({ 'cluster-secret-file': name.padEnd(32, 'x') }),
  'peer certificate': async (name: string) => {
    const authority = await Authority.create(name);
    const { cert, key } = await authority.issue();
    return { 'peer-tls-cert': cert, 'peer-tls-key': key, 'peer-tls-ca': authority.pem };
  },
};

test.each(Object.entries(credentials))(
  "a %s alone gets an admin token, and another cluster's does not",
  async (_, create) => {
    await using files = await TestCluster.prepare(0);
    const flagsOf = async (name: string) =>
      Object.entries(await create(name)).flatMap(([setting, text]) => {
        const path = join(files.directory, `${name}-${setting}`);
        writeFileSync(path, text, { mode: 0o600 });
        return [`--${setting}`, path];
      });
    const [own, wrong] = [await flagsOf('own'), await flagsOf('wrong')];
    await using cluster = await TestCluster.start(1, { nodeOptions: own });
    const node = cluster.node('n1');
    const reset = ['token', 'reset-admin', '--peer', node.peerAddress, '--output', 'raw'];
    expect(kvorum([...reset, ...wrong])).toMatchObject({ status: 6, stdout: '' });
    const token = kvorum([...reset, ...own]).stdout.trim();
    const listed = kvorum(['token', 'list', '--endpoint', node.endpoint], {
      DENO_KV_ACCESS_TOKEN: token,
    });
    expect(listed.stdout).toMatch(/admin .* token reset-admin/);
  },
  60_000,
);
