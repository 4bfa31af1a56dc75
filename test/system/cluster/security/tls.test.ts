/** Tests TLS between real nodes and their clients: grpc-js, the CLI and `openKv`. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { certificateFile, tlsFiles } from '../../../support/cluster/kv-cluster.ts';
import { tryKvorum } from '../../../support/cluster/command.ts';

const ca = readFileSync(certificateFile);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(3, { tls: tlsFiles });
});
afterAll(async () => {
  await cluster.close();
});

const endpointOf = ({ endpoint }: TestNode): string => `https://${endpoint}`;

/** Runs the CLI with a follower as its only endpoint. */
async function kvorum(args: readonly string[], environment = {}) {
  return await tryKvorum(args, {
    KVORUM_ENDPOINT: endpointOf(await cluster.waitForFollower()),
    KVORUM_TLS_CA: certificateFile,
    ...environment,
  });
}

test('a grpc-js client writes and reads through each node', async () => {
  for (const node of cluster.nodes) {
    expect(await node.client.set('by grpc-js', node.name)).toMatchObject({ kind: 'committed' });
    expect(await node.client.getText('by grpc-js')).toBe(node.name);
  }
});

test('commands discover the leader and all members from one node', async () => {
  const done = { code: 0, stderr: '' };
  expect(await kvorum(['kv', 'set', 'a', '1', '--exactly-once'])).toMatchObject(done);
  expect(await kvorum(['kv', 'get', 'a', '--output', 'raw'])).toEqual({ ...done, stdout: '1\n' });
  const status = await kvorum(['status']);
  expect(status).toMatchObject(done);
  expect(status.stdout).toContain('healthy');
  expect(await kvorum(['cluster', 'transfer-leader', '--yes'])).toMatchObject(done);
  const bench = await kvorum([
    'bench',
    '--duration',
    '300ms',
    '--warmup',
    '10ms',
    '--keys',
    '1000',
  ]);
  expect(bench).toMatchObject(done);
  expect(bench.stdout).toMatch(/errors +none/);
});

test.each([[['kv', 'get', 'a', '--timeout', '300ms']], [['status']], [['bench']]])(
  'a command that connects in clear text suggests https: %j',
  async (args) => {
    const [node] = cluster.nodes;
    const { code, stderr } = await kvorum(args, { KVORUM_ENDPOINT: node?.endpoint ?? '' });
    expect(code).toBe(6);
    expect(stderr).toContain('if it uses TLS, use https://');
  },
);

test('a command that lists a node with and without TLS works, as during a migration', async () => {
  const { endpoint } = await cluster.waitForFollower();
  const both = { KVORUM_ENDPOINT: `${endpoint},https://${endpoint}` };
  const done = { code: 0, stderr: '' };
  expect(await kvorum(['kv', 'set', 'both', '1'], both)).toMatchObject(done);
  expect(await kvorum(['members'], both)).toMatchObject(done);
  expect(await kvorum(['status'], both)).toMatchObject(done);
});

test('a command without the CA suggests --tls-ca', async () => {
  const { code, stderr } = await kvorum(['status'], { KVORUM_TLS_CA: '' });
  expect(code).toBe(6);
  expect(stderr).toContain('specify its CA (--tls-ca, or tls.ca)');
});

test('openKv survives the loss of the leader, and rejects an untrusted certificate', async () => {
  const endpoints = cluster.nodes.map(endpointOf);
  const kv = await openKv({ endpoints, tls: { ca } });
  await kv.set(['by openKv'], 1);
  const leader = await cluster.waitForLeader();
  await leader.kill();
  await kv.set(['by openKv'], 2);
  expect(await kv.get(['by openKv'])).toMatchObject({ value: 2 });
  leader.start();
  await cluster.waitForCatchUp(leader);
  kv.close();
  const refused = openKv({ endpoints, timeoutMs: 300 });
  await expect(refused).rejects.toMatchObject({ code: 'HANDSHAKE_FAILED' });
});

test('a flood of unfinished and malformed handshakes locks no client out', async () => {
  const node = await cluster.waitForLeader();
  const [host = '', port = ''] = node.endpoint.split(':');
  const hellos = [
    Buffer.alloc(0),
    Buffer.from('16030100c8010000c40303', 'hex'),
    Buffer.alloc(9999),
  ];
  const flood = await Promise.all(
    Array.from({ length: 1500 }, async (_, at) => {
      const socket = connect({ host, port: Number(port) });
      socket.on('error', () => undefined);
      await once(socket, 'connect');
      socket.write(hellos[at % hellos.length] ?? '');
      return socket;
    }),
  );
  const kv = await openKv({ endpoints: [endpointOf(node)], tls: { ca } });
  await kv.set(['during a flood'], true);
  expect(await kv.get(['during a flood'])).toMatchObject({ value: true });
  kv.close();
  for (const socket of flood) socket.destroy();
  expect(node.isRunning).toBe(true);
});
