/**
 * Clients that reach a TLS cluster through a port forward to a follower connect to its leader, never to another
 * cluster.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { program, TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { DroppingProxy } from '../../../support/net/dropping-proxy.ts';
import {
  certificateFile,
  clusterToken,
  slowElections,
  tlsFiles,
} from '../../../support/cluster/kv-cluster.ts';
import { InteractiveClient } from '../dialogue/interactive-client.ts';

const access = { token: clusterToken, tls: { ca: readFileSync(certificateFile) } };
const secured = { ...slowElections, token: clusterToken, tls: tlsFiles };
const addressOf = ({ endpoint }: TestNode) => ({
  host: '127.0.0.1',
  port: Number(endpoint.split(':')[1]),
});
const openAt = async ({ endpoint }: Pick<TestNode, 'endpoint'>) =>
  await waitFor(
    'the token to be known',
    async () => await openKv({ endpoints: [`https://${endpoint}`], ...access }),
  );

let cluster: TestCluster;
let follower: TestNode;
beforeAll(async () => {
  cluster = await TestCluster.start(2, secured);
  follower = await cluster.waitForFollower();
  (await openAt(follower)).close();
});
afterAll(async () => await cluster.close());

async function forward() {
  let bytes = 0;
  const makeFilter = () => (passed: Uint8Array) => (bytes += passed.length) > 0;
  const proxy = await DroppingProxy.open(addressOf(follower), { filter: makeFilter });
  /** Repeats `write` until it succeeds without sending a byte through the forward. */
  const bypassedBy = async (write: () => Promise<unknown>): Promise<boolean> =>
    await waitFor('a write to go directly to the leader', async () => {
      const before = bytes;
      expect(await write()).toHaveProperty('versionstamp');
      return bytes === before || undefined;
    });
  return Object.assign(proxy, { endpoint: `127.0.0.1:${proxy.port}`, bypassedBy });
}

test('openKv follows the leader with tls.ca', async () => {
  await using proxy = await forward();
  await using kv = await openAt(proxy);
  expect(await proxy.bypassedBy(async () => await kv.set(['a'], 1))).toBe(true);
});

test('the preload follows the leader with DENO_CERT', async () => {
  await using proxy = await forward();
  const url = `https://${proxy.endpoint}`;
  const target = { path: url, grpc: url, token: clusterToken, certificateFile, preload: true };
  await using client = new InteractiveClient('deno', target);
  const write = async () => await client.send({ kind: 'set', key: 'b', value: 'b' });
  expect(await write()).toHaveProperty('versionstamp');
  expect(await proxy.bypassedBy(write)).toBe(true);
});

test('the CLI follows the leader with KVORUM_TLS_CA', async () => {
  const env = { KVORUM_ENDPOINT: `https://${follower.endpoint}`, KVORUM_TLS_CA: certificateFile };
  const args = [program, 'members', '--timeout', '30s'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { env });
  expect(stdout).toMatch(/^n\d .* leader /m);
});

test("another cluster with the same token at the leader's advertised address gets no write", async () => {
  await using other = await TestCluster.start(1, { token: clusterToken, tls: tlsFiles });
  await using theirs = await openAt(other.node('n1'));
  let contacts = 0;
  const makeFilter = () => {
    contacts += 1;
    return () => true;
  };
  await using advertised = await DroppingProxy.open(addressOf(other.node('n1')), {
    filter: makeFilter,
  });
  const nodeOptions = [
    ...(slowElections.nodeOptions ?? []),
    '--advertise',
    `127.0.0.1:${advertised.port}`,
  ];
  await using own = await TestCluster.start(2, { ...secured, nodeOptions });
  await using kv = await openAt(await own.waitForFollower());
  for (let at = 0; at < 20; at++) {
    await kv.set(['orders', at], at);
    await waitFor('the advertised address to be tried', () => contacts > 0 || undefined);
  }
  const orders = { prefix: ['orders'] };
  expect([await kv.count(orders), await theirs.count(orders)]).toEqual([20, 0]);
}, 180_000);
