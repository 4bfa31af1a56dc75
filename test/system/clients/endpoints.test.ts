/**
 * Shows why Kvorum's metadata lists only one endpoint: the real clients never fail over to a second. The test serves a
 * real node's metadata with two endpoints, and takes the first down after one read.
 */
import { expect, test } from 'vitest';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { shareCluster } from '../../support/cluster/shared-cluster.ts';
import { MetadataServer } from '../../support/net/metadata-server.ts';
import type { Client } from './case.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';
import type { Reply } from './dialogue/command.ts';

/** Deno retries about every 250 ms. */
const triesWanted = 5;

const newDatabase = shareCluster();

/** Reads through the first of two strong endpoints, closes it, starts another read, and calls `check`. */
async function loseFirst(
  name: Client,
  check: (lost: {
    readonly client: InteractiveClient;
    readonly reply: Promise<Reply>;
    readonly first: string;
    readonly second: string;
  }) => Promise<void>,
): Promise<void> {
  const { cluster, token } = await newDatabase();
  const [near, far] = cluster.nodes.map(({ httpUrl }) => httpUrl);
  const proxy = await DroppingProxy.open({
    host: '127.0.0.1',
    port: Number(new URL(near ?? '').port),
  });
  const first = `http://127.0.0.1:${proxy.port}/v2`;
  const second = `${far ?? ''}/v2`;
  await using metadata = await MetadataServer.open(near ?? '', token, [
    { url: first, consistency: 'strong' },
    { url: second, consistency: 'strong' },
  ]);
  await using client = new InteractiveClient(name, { path: metadata.url, token });
  expect(await client.send({ kind: 'get', key: 'k' })).toMatchObject({ versionstamp: null });
  await proxy[Symbol.asyncDispose]();
  const reply = client.send({ kind: 'get', key: 'k' });
  // Deno never replies: it is killed while still retrying.
  reply.catch(() => undefined);
  await check({ client, reply, first, second });
}

test('Deno does not fail over to a second strong endpoint', async () => {
  await loseFirst('deno', async ({ client, first, second }) => {
    await waitFor('Deno to retry the same endpoint', () =>
      client.errors.split(`${first}/snapshot_read`).length > triesWanted ? true : undefined,
    );
    expect(client.errors).not.toContain(second);
  });
});

test('@deno/kv does not fail over to a second strong endpoint', async () => {
  await loseFirst('npm', async ({ reply }) => {
    expect(await reply).toEqual({ error: 'fetch failed' });
  });
});
