/**
 * Tests access control on real processes: token files, new and revoked tokens, wiped and replacement nodes, idle
 * connections.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../../client/core/admin/catalog-client.ts';
import { KvorumCallError } from '../../../../client/core/errors.ts';
import type { CallerClaims } from '../../../../client/transport/channel.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { idOfSharedToken } from '../../../../storage/index.ts';
import { RawClient } from '../../../rpc/http/support.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { program, TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { readData, writeData } from '../../../support/cluster/drill-data.ts';
import { rejoin } from '../../../support/cluster/drill-steps.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';

const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;
const write = { checks: [], mutations: [{ kind: 'set', key: encodeKey(['k']), value }] } as const;

/** Returns "committed", or the error code. */
async function tryWrite({ endpoint }: { readonly endpoint: string }, claims: CallerClaims = {}) {
  const client = new KvorumClient(
    { endpoints: [endpoint], timeoutMs: 40_000, ...claims },
    { clock: systemClock },
  );
  try {
    return (await client.atomic(write)).kind;
  } catch (error) {
    if (error instanceof KvorumCallError) return error.code;
    throw error;
  } finally {
    client.close();
  }
}

async function metadataStatus({ httpUrl }: TestNode, token: string) {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(httpUrl, {
    method: 'POST',
    headers,
    body: '{"supportedVersions":[3]}',
  });
  await response.text();
  return response.status;
}

function catalogOf({ endpoint }: TestNode, token: string) {
  const admin = new AdminClient(
    { endpoints: [endpoint], timeoutMs: 40_000, token },
    { clock: systemClock },
  );
  return Object.assign(new CatalogClient(admin), { [Symbol.dispose]: () => admin.close() });
}

async function logs(node: TestNode, text: string) {
  await waitFor(
    `${node.name} to log "${text}"`,
    () => node.process.output.includes(text) || undefined,
    60_000,
  );
}

test('nodes with token files are never open, new tokens work everywhere, and revoked ones stay revoked', async () => {
  const [root, next, app] = [
    'the-first-admin-token',
    'the-second-admin-token',
    'the-token-of-the-app',
  ];
  await using files = await TestCluster.prepare(0);
  const adminFile = join(files.directory, 'admin');
  writeFileSync(adminFile, `${root}\n`);
  const nodeOptions = ['--admin-token-file', adminFile];
  await using cluster = await TestCluster.prepare(3, { token: app, nodeOptions });
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')];
  const everywhere = async (probe: (node: TestNode) => Promise<unknown>) => [
    ...new Set(await Promise.all(cluster.nodes.map(probe))),
  ];
  for (const node of cluster.nodes) node.start();
  // These calls retry until the ports listen, so they are the first to arrive.
  const first = everywhere(async (node) => await tryWrite(node, { token: root }));
  expect(await everywhere(async (node) => await tryWrite(node))).toEqual(['UNAUTHENTICATED']);
  expect(await first).toEqual(['committed']);

  using asRoot = catalogOf(n1, root);
  for (let n = 1; n <= 20; n += 1) {
    const [database, token] = [`db${n}`, `token-${n}`];
    await asRoot.createDatabase({ name: database, id: uuidOf(n) });
    expect(
      await everywhere(async (node) => await tryWrite(node, { token: root, database })),
    ).toEqual(['committed']);
    await asRoot.createToken({
      id: tokenIdOf(n),
      hash: hashOf(token),
      tokenKind: 'full',
      database,
      label: '',
    });
    const isOpened = async (node: TestNode) =>
      n % 2 === 0
        ? (await metadataStatus(node, token)) === 200
        : (await tryWrite(node, { token })) === 'committed';
    expect(await everywhere(isOpened)).toEqual([true]);
  }

  await asRoot.createToken({
    id: tokenIdOf(99),
    hash: hashOf(next),
    tokenKind: 'admin',
    database: undefined,
    label: '',
  });
  using asNext = catalogOf(n2, next);
  for (const token of [root, app]) await asNext.revokeToken(idOfSharedToken(hashOf(token)));
  // One node restarts with the old files, and a new one joins with them.
  await n1.kill();
  n1.start();
  const n4 = await cluster.prepareJoining('n4', n2, [
    ...nodeOptions,
    '--token-file',
    join(cluster.directory, 'token'),
  ]);
  n4.start();
  // Their first calls find a state from before the revocation.
  const early = await Promise.all(
    [n1, n4].map(async (node) => await tryWrite(node, { token: app })),
  );
  expect(early).not.toContain('committed');
  for (const node of [n1, n4]) {
    for (const token of [root, app])
      await logs(node, `${idOfSharedToken(hashOf(token))} was revoked`);
  }
  for (const token of [root, app]) {
    expect(await everywhere(async (node) => await tryWrite(node, { token }))).toEqual([
      'UNAUTHENTICATED',
    ]);
    expect(await everywhere(async (node) => await metadataStatus(node, token))).toEqual([401]);
  }
  expect(await everywhere(async (node) => await tryWrite(node, { token: next }))).toEqual([
    'committed',
  ]);
}, 180_000);

test('a live voter is not replaced, and a wiped bootstrap node exits when the intact members return', async () => {
  await using cluster = await TestCluster.start(1);
  const n1 = cluster.node('n1');
  const others = [await cluster.prepareJoining('n2', n1), await cluster.prepareJoining('n3', n1)];
  for (const node of others) node.start();
  await waitFor(
    'three voters',
    async () => {
      const statuses = await Promise.all(
        cluster.nodes.map(
          async (node) => (await node.status()) as unknown as { members: { voter: boolean }[] },
        ),
      );
      return (
        statuses.every(({ members }) => members.filter(({ voter }) => voter).length === 3) ||
        undefined
      );
    },
    60_000,
  );
  const n4 = await cluster.prepareJoining('n4', n1, ['--replace', 'n2']);
  expect((await n4.start().exited).code).toBe(2);
  expect(n4.process.output).toContain('n2 (--replace), which is alive');
  await cluster.drop(n4);

  expect(await tryWrite(n1)).toBe('committed');
  await writeData(n1, 'default', 'first');
  const expected = await readData(n1);
  await Promise.all(cluster.nodes.map(async (node) => await node.kill()));
  rmSync(n1.dataDirectory, { recursive: true });
  n1.start();
  await logs(n1, 'node started');
  await writeData(n1, 'default', 'second');
  const inSecond = await readData(n1);
  for (const node of others) node.start();
  expect((await n1.process.exited).code).toBe(2);
  expect(n1.process.output).toContain('bootstrapped a second cluster');
  for (const node of others) expect(await tryWrite(node)).toBe('committed');
  expect((await n1.start().exited).code).toBe(2);
  expect(n1.process.output).toContain('the node cannot start');

  await drill('runbook.md#the-first-node-comes-back-empty', async (run) => {
    for (const node of others) await node.kill();
    await run(n1);
    return [n1, inSecond];
  });
  await n1.kill();
  for (const node of others) node.start();
  await cluster.waitForLeader(60_000);
  await rejoin(n1, cluster.node('n2'), expected);
}, 180_000);

/** Starts one node under `wrapper`, a command that runs its arguments. */
async function startWrapped(
  wrapper: readonly string[],
  host: string,
  flags: readonly string[] = [],
) {
  const files = await TestCluster.prepare(0);
  const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
  const addresses = Object.entries({ http, grpc, peer }).flatMap(([name, port]) => [
    `--${name}`,
    `${host}:${port}`,
  ]);
  const args = [
    'start',
    '--name',
    'n1',
    '--data',
    join(files.directory, 'n1'),
    '--advertise',
    '127.0.0.1',
    ...addresses,
    ...flags,
  ];
  const child = spawn(wrapper[0] ?? '', [...wrapper.slice(1), process.execPath, program, ...args], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(child, 'close');
  const node = {
    child,
    http,
    grpc,
    peer,
    endpoint: `127.0.0.1:${grpc}`,
    log: '',
    logs: async (text: string) =>
      await waitFor(text, () => node.log.includes(text) || undefined, 60_000),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
      await files.close();
    },
  };
  child.stderr.on('data', (bytes: Buffer) => (node.log += bytes.toString()));
  return node;
}

test('idle connections do not end a node under ulimit -n 1024', async () => {
  await using node = await startWrapped(
    ['bash', '-c', 'ulimit -n 1024 && exec "$@"', 'bash'],
    '127.0.0.1',
  );
  await node.logs('node started');
  expect(node.log).toContain('"descriptorLimit":1024');
  const idle: RawClient[] = [];
  for (let n = 0; n < 1500; n += 1)
    idle.push(await RawClient.open(n % 4 === 0 ? node.grpc : node.http));
  await waitFor(
    'most to be closed',
    () => idle.filter(({ isClosed }) => !isClosed).length < 512 || undefined,
  );
  // Keep writing for several checkpoints, because they open files.
  for (const end = performance.now() + 2500; performance.now() < end;)
    expect(await tryWrite(node)).toBe('committed');
  expect(node.child.exitCode).toBeNull();
  for (const { socket } of idle) socket.destroy();
}, 120_000);

test('ports beyond loopback admit nobody without a credential', async () => {
  // The node gets its own network namespace, whose only interface is loopback.
  const wrapper = ['unshare', '-rn', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
  await using refused = await startWrapped(wrapper, '0.0.0.0');
  await refused.logs('needs a credential');
  expect(await waitFor('the exit', () => refused.child.exitCode ?? undefined)).toBe(2);

  await using files = await TestCluster.prepare(0);
  const [secretFile, adminFile] = [join(files.directory, 'secret'), join(files.directory, 'admin')];
  writeFileSync(secretFile, 'a-cluster-secret-of-more-than-32-characters');
  const secret = ['--cluster-secret-file', secretFile];
  await using node = await startWrapped(wrapper, '0.0.0.0', secret);
  const kvorum = (...args: string[]) => {
    const enter = ['-t', String(node.child.pid), '-U', '-n', '--preserve-credentials'];
    const command = [process.execPath, program, ...args];
    const endpoint = `KVORUM_ENDPOINT=${node.endpoint}`;
    return spawnSync('nsenter', [...enter, 'env', endpoint, ...command], { encoding: 'utf8' });
  };
  await node.logs('node started');
  expect(kvorum('token', 'create', '--admin')).toMatchObject({
    status: 5,
    stderr: expect.stringContaining('kvorum token reset-admin'),
  });
  const reset = ['token', 'reset-admin', '--peer', `127.0.0.1:${node.peer}`, '--output', 'raw'];
  writeFileSync(adminFile, kvorum(...reset, ...secret).stdout);
  expect(JSON.parse(kvorum('status', '--json', '--token-file', adminFile).stdout)).toMatchObject({
    warnings: [{ code: 'CLIENT_PORT_CLEAR_TEXT' }],
  });
}, 120_000);
