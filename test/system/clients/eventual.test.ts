/** The real clients at the URL for eventual reads. */
import { expect, test } from 'vitest';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';

test('a node without a quorum serves eventual reads there, and strong reads always fail', async () => {
  await using cluster = await startKvCluster({ count: 2 });
  const { httpUrl } = cluster.node('n2');
  const target = { path: `${httpUrl}/v2/eventual`, token: clusterToken };
  const [strong, eventual] = [
    { kind: 'get', key: 'k' },
    { kind: 'get', key: 'k', consistency: 'eventual' },
  ] as const;
  await using early = new InteractiveClient('deno', target);
  await using npm = new InteractiveClient('npm', target);
  await npm.send({ kind: 'set', key: 'k', value: 'v' });
  expect(await early.send({ kind: 'watch', key: 'k' })).toMatchObject({ value: 'v' });
  expect((await early.send(strong)).error).toMatch(/strong/i);

  await cluster.node('n1').kill();
  await waitFor(
    'the unready node to drain its connections',
    async () => {
      const { status, headers } = await fetch(`${httpUrl}/readyz`);
      expect(await early.send(eventual)).toMatchObject({ value: 'v' });
      return (status === 503 && headers.get('connection') === 'close') || undefined;
    },
    undefined,
    100,
  );
  expect((await fetch(`${httpUrl}/readyz/eventual`)).status).toBe(200);
  await using late = new InteractiveClient('deno', { ...target, path: `${target.path}/default` });
  for (const client of [early, late, npm]) {
    expect((await client.send(strong)).error).toMatch(/strong/i);
    expect(await client.send(eventual)).toMatchObject({ value: 'v' });
  }
  expect(late.errors).toBe('');
});
