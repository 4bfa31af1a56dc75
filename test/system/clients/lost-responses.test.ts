/**
 * Case 226: the connection breaks after a commit is applied and before its response arrives. KV Connect has no request
 * ids, so the result depends on the client, as docs/guide/deno.md describes.
 */
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestClient } from '../../support/cluster/cluster-client.ts';
import { DroppingProxy } from '../../support/net/dropping-proxy.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { shareCluster } from '../../support/cluster/shared-cluster.ts';
import type { Client } from './case.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';
import type { KeyCommand, Reply } from './dialogue/command.ts';

const newDatabase = shareCluster();

/** Drops the first response to `command` after it commits, and returns what the client then reports. */
async function loseResponse(
  {
    observer,
    client,
    proxy,
  }: { observer: TestClient; client: InteractiveClient; proxy: DroppingProxy },
  command: KeyCommand,
): Promise<Reply> {
  // Establishes the connection, and the session if the client has one, before responses are dropped.
  await client.send({ kind: 'set', key: 'before', value: 'v' });
  proxy.dropResponses();
  const reply = client.send(command);
  await waitFor(`the commit of ${command.kind}`, async () => {
    const result = await observer.get([encodeKey([command.key])]);
    const value = result.kind === 'read' ? result.entries[0]?.value : undefined;
    return value ?? undefined;
  });
  proxy.closeConnections();
  return await reply;
}

test.each<readonly [Client, readonly (Reply | object)[], bigint]>([
  // Deno retries: a set gets a new versionstamp, a check fails against the first attempt, and a sum applies twice.
  [
    'deno',
    [
      { versionstamp: expect.any(String) as string },
      { versionstamp: null },
      { versionstamp: expect.any(String) as string },
    ],
    2n,
  ],
  // `@deno/kv` does not retry: the caller must find out the outcome.
  ['npm', Array.from({ length: 3 }, () => ({ error: 'fetch failed' })), 1n],
  // Kvorum's client retries within its session and gets the first attempt's result.
  ['kvorum', Array.from({ length: 3 }, () => ({ versionstamp: expect.any(String) as string })), 1n],
])('%s handles a lost commit response as documented', async (name, replies, count) => {
  const { cluster, token, connect } = await newDatabase();
  const observer = connect(cluster.node('n1'));
  const { httpUrl, endpoint } = await cluster.waitForFollower();
  const { hostname, port } = new URL(name === 'kvorum' ? `http://${endpoint}` : httpUrl);
  await using proxy = await DroppingProxy.open({ host: hostname, port: Number(port) });
  const path = `http://127.0.0.1:${proxy.port}`;
  await using client = new InteractiveClient(name, { path, token });
  const setup = { observer, client, proxy };
  const actual = [
    await loseResponse(setup, { kind: 'set', key: 'set', value: 'v' }),
    await loseResponse(setup, { kind: 'checked set', key: 'new', versionstamp: null, value: 'v' }),
    await loseResponse(setup, { kind: 'sum', key: 'sum' }),
  ];
  expect(actual).toEqual(replies);
  for (const key of ['set', 'new']) {
    expect(await client.send({ kind: 'get', key })).toMatchObject({ value: 'v' });
  }
  const result = await observer.get([encodeKey(['sum'])]);
  const bytes = result.kind === 'read' ? result.entries[0]?.value?.data : undefined;
  expect(Buffer.from(bytes ?? []).readBigUInt64LE()).toBe(count);
});

/** The number of commits whose first response is dropped. */
const trials = 100;

test("a sum by Kvorum's client applies exactly once, however many responses are lost", async () => {
  await using cluster = await startKvCluster({ count: 1 });
  const [node] = cluster.nodes;
  const { hostname, port } = new URL(`http://${node?.endpoint}`);
  await using proxy = await DroppingProxy.open({ host: hostname, port: Number(port) });
  await using client = new InteractiveClient('kvorum', {
    path: `http://127.0.0.1:${proxy.port}`,
    token: clusterToken,
  });
  const countNow = async (): Promise<bigint> => {
    const result = await node?.client.get([encodeKey(['sum'])]);
    const bytes = result?.kind === 'read' ? result.entries[0]?.value?.data : undefined;
    return bytes === undefined ? 0n : Buffer.from(bytes).readBigUInt64LE();
  };
  await client.send({ kind: 'set', key: 'before', value: 'v' });
  for (let trial = 1n; trial <= trials; trial += 1n) {
    proxy.dropResponses();
    const reply = client.send({ kind: 'sum', key: 'sum' });
    await waitFor('the commit', async () => ((await countNow()) >= trial ? true : undefined));
    proxy.closeConnections();
    expect(await reply).toEqual({ versionstamp: expect.any(String) as string });
    expect(await countNow()).toBe(trial);
  }
});
