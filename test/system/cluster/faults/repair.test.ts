/** A node must never serve damaged state, and must repair it from its peers where possible. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { stringKey, textOf } from '../../../support/cluster/cluster-client.ts';
import { TestCluster, TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { contentsIn, filesIn, flipBits } from '../../../support/storage/file-damage.ts';

const KEY = 'needle';
const VALUE = 'balance=1000'.padEnd(1000, '.');
const waitMs = 90_000;
vi.setConfig({ testTimeout: 400_000 });

/**
 * Starts a cluster with KEY in a LevelDB table on every node. Unless `isLogWhole`, the log is compacted past that
 * write.
 */
async function startCluster(
  { onTestFailed }: TestContext,
  { size = 3, isLogWhole = false } = {},
): Promise<TestCluster> {
  const nodeOptions = isLogWhole ? [] : ['--compact-after', '100'];
  const cluster = await TestCluster.start(size, {
    nodeOptions: [...nodeOptions, '--election-timeout', '1500ms'],
  });
  onTestFailed(() => void process.stderr.write(`${cluster.logs()}\n`));
  try {
    await using kv = await openKv({
      endpoints: cluster.nodes.map(({ endpoint }) => endpoint),
      timeoutMs: waitMs,
    });
    await kv.set([KEY], Buffer.from(VALUE));
    // An upload waits for cluster version 2. Before that, large values are stored in base64, where `damageLarge` misses them.
    for (const name of ['kept', 'lost'])
      await kv.setBlob(['blobs', name], new Blob([`blob ${name}`.padStart(900_000)]));
    for (const name of ['n1', 'n2', 'n3'])
      await kv.set(['large', name], Buffer.from(`large ${name}`.padEnd(3000)));
    await kv.enqueue('a message');
    let count = 0;
    const isEnough = async () => isLogWhole || (count >= 150 && (await areCompacted(cluster)));
    do await kv.set(['filler', count], (count += 1));
    while (!(await isEnough()));
    for (const node of cluster.nodes) await cluster.waitForCatchUp(node);
    // LevelDB flushes its own log to a table when it is opened.
    await Promise.all(cluster.nodes.map(stop));
    for (const node of cluster.nodes) node.start();
    await cluster.waitForLeader(waitMs);
    for (const node of cluster.nodes) await cluster.waitForCatchUp(node);
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

async function areCompacted({ nodes }: TestCluster): Promise<boolean> {
  const statuses = await Promise.all(nodes.map(async (node) => await node.client.status(waitMs)));
  return statuses.every((status) => 'log_base_index' in status && status.log_base_index > 20);
}

async function stop(node: TestNode): Promise<void> {
  node.process.signal('SIGTERM');
  await node.process.exited;
}

/** Damages the stored record of KEY. With its sequence number damaged too, the table cannot be restored. */
function damage(node: TestNode, { isSmall = false } = {}): void {
  const state = join(node.dataDirectory, 'state');
  const tables = filesIn(state)
    .filter((path) => path.endsWith('.ldb'))
    .map((path) => join(state, path));
  const table = tables.find((path) => readFileSync(path).includes(KEY));
  if (table === undefined) throw new Error(`no table of ${node.name} has the key`);
  flipBits(table, readFileSync(table).indexOf(KEY) + 500, 0x03);
  if (!isSmall) flipBits(table, readFileSync(table).indexOf(KEY) + KEY.length + 2, 0x01);
}

function damageLarge(node: TestNode, text: string): void {
  const state = join(node.dataDirectory, 'state');
  const paths = filesIn(state)
    .map((name) => join(state, name))
    .filter((path) => path.endsWith('.values') && readFileSync(path).includes(text));
  if (paths.length === 0) throw new Error(`no value file of ${node.name} has "${text}"`);
  // If a new cluster's migration rewrote the value, only the change log uses the first copy.
  for (const path of paths) flipBits(path, readFileSync(path).lastIndexOf(text), 0x01);
}

async function run(node: TestNode, ...command: string[]): Promise<string> {
  const running = new TestProcess([...command, '--endpoint', node.endpoint, '--timeout', '60s']);
  const { code } = await running.exited;
  expect({ code, output: running.output }).toEqual({ code: 0, output: running.output });
  return running.output;
}

function damagedStatesOf({ dataDirectory }: TestNode): readonly string[] {
  const folder = join(dataDirectory, 'damaged');
  const repairs = existsSync(folder) ? readdirSync(folder) : [];
  return repairs.map((name) => join(folder, name, 'state')).filter((path) => existsSync(path));
}

/** Returns the first value of KEY that `node` itself serves. */
async function firstValueAt(node: TestNode): Promise<string | undefined> {
  const read = await waitFor(
    `${node.name} to serve a read`,
    async () => {
      const result = await node.client.get([stringKey(KEY)], { eventual: true });
      return result.kind === 'read' ? result : undefined;
    },
    waitMs,
  );
  return textOf(read.entries[0]);
}

async function logged(node: TestNode, message: string): Promise<void> {
  await waitFor(
    message,
    () => node.process.output.includes(`"msg":"${message}"`) || undefined,
    waitMs,
  );
}

async function expectRebuilt(node: TestNode): Promise<void> {
  expect(await firstValueAt(node)).toBe(VALUE);
  await logged(node, 'the state is rebuilt');
  expect([node.isRunning, damagedStatesOf(node)]).toEqual([true, []]);
  expect(readdirSync(join(node.dataDirectory, 'damaged'))).toHaveLength(1);
}

// These mostly wait for timers, so they run side by side.
test.concurrent('a scrub finds damage in every log, and the members stay the same', async (context) => {
  await using cluster = await startCluster(context, { isLogWhole: true });
  for (const { dataDirectory, name } of cluster.nodes) {
    for (const file of readdirSync(join(dataDirectory, 'wal')).filter((each) =>
      each.endsWith('.wal'),
    )) {
      const path = join(dataDirectory, 'wal', file);
      const at = readFileSync(path).indexOf(`large ${name}`);
      if (at >= 0) flipBits(path, at);
    }
  }
  await run(await cluster.waitForLeader(), 'scrub');
  for (const node of cluster.nodes) {
    await logged(node, 'repaired the log');
    expect(await firstValueAt(node)).toBe(VALUE);
  }
});

test.concurrent('small damage on every node is repaired in place', async (context) => {
  await using cluster = await startCluster(context);
  for (const node of cluster.nodes) damageLarge(node, `large ${node.name}`);
  const follower = await cluster.waitForFollower();
  await stop(follower);
  damage(follower, { isSmall: true });
  follower.start();
  await logged(follower, 'repaired a block of a table');
  await cluster.waitForCatchUp(follower);
  const output = await run(await cluster.waitForLeader(), 'scrub');
  for (const node of cluster.nodes) {
    expect(output).toMatch(new RegExp(`^${node.name} +[\\d.]+ .iB +\\d`, 'm'));
    await logged(node, 'repaired a record from a peer');
    expect(await firstValueAt(node)).toBe(VALUE);
    expect(existsSync(join(node.dataDirectory, 'damaged'))).toBe(false);
  }
});

test.concurrent('a node rebuilds its state after damage that it finds in a read, at startup, or while it sends a snapshot', async (context) => {
  await using cluster = await startCluster(context);
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);

  // First the leader, under writes. The client whose read hits the damage gets the value from another node.
  const first = await cluster.waitForLeader();
  const { node_id: nodeId } = await first.client.status(waitMs);
  await using kv = await openKv({ endpoints: [first.endpoint, ...endpoints], timeoutMs: waitMs });
  let sums = 0;
  const enough = new AbortController();
  const summing = (async () => {
    for (; !enough.signal.aborted; sums += 1) await kv.atomic().sum(['count'], 1n).commit();
  })();
  await waitFor('some sums', () => sums > 3 || undefined, waitMs);
  damage(first);
  expect(Buffer.from((await kv.get<Uint8Array>([KEY])).value ?? []).toString()).toBe(VALUE);
  await expectRebuilt(first);
  enough.abort();
  await summing;
  expect((await kv.get<{ value: bigint }>(['count'])).value?.value).toBe(BigInt(sums));
  expect((await first.client.status(waitMs)).node_id).toBe(nodeId);

  // Then the others: one finds the damage at startup and needs a snapshot from the leader, whose copy is damaged too.
  const [second, third] = cluster.nodes.filter((node) => node !== first) as [TestNode, TestNode];
  await stop(third);
  await waitFor(
    `${second.name} to lead`,
    async () => {
      const { code } = await new TestProcess([
        'cluster',
        'transfer-leader',
        second.name,
        '--endpoint',
        second.endpoint,
      ]).exited;
      return code === 0 || undefined;
    },
    waitMs,
  );
  damage(second);
  damage(third);
  third.start();
  await logged(second, 'the state is damaged');
  await expectRebuilt(third);
  await expectRebuilt(second);
});

test.concurrent('a node that rebuilds from its log serves no unauthenticated read, even without peers', async (context) => {
  await using cluster = await startCluster(context, { isLogWhole: true });
  const node = await cluster.waitForFollower();
  const creating = new TestProcess([
    'token',
    'create',
    '--admin',
    '--endpoint',
    node.endpoint,
    '--timeout',
    '60s',
  ]);
  expect((await creating.exited).code).toBe(0);
  const readError = async () => {
    const result = await node.client.get([stringKey(KEY)], { eventual: true, timeoutMs: 3000 });
    return result.kind === 'failed' ? result.error : 'served';
  };
  await waitFor(
    'the token',
    async () => (await readError()).includes('UNAUTHENTICATED') || undefined,
    waitMs,
  );
  // Crash, so that the log may not yet record that the token is committed.
  await Promise.all(cluster.nodes.map(async (each) => await each.kill()));
  damage(node);
  // The second start finds a partly rebuilt state.
  for (let start = 0; start < 2; start += 1) {
    node.start();
    await logged(node, 'node started');
    const error = await waitFor('a response', async () => {
      const found = await readError();
      return /ECONNREFUSED|No connection/.test(found) ? undefined : found;
    });
    expect(error).not.toBe('served');
    expect(damagedStatesOf(node)).toHaveLength(1);
    await stop(node);
  }
});

test.concurrent('if all members are damaged, they keep their states in place, and a salvage exports what is intact', async (context) => {
  await using cluster = await startCluster(context, { size: 2 });
  await Promise.all(cluster.nodes.map(stop));
  for (const node of cluster.nodes) damage(node);
  const before = cluster.nodes.map((node) => contentsIn(join(node.dataDirectory, 'state')));
  for (const node of cluster.nodes) node.start();
  for (const node of cluster.nodes)
    await logged(node, 'keeping the damaged state until a peer has a better one');
  await Promise.all(cluster.nodes.map(stop));
  expect(cluster.nodes.map((node) => contentsIn(join(node.dataDirectory, 'state')))).toEqual(
    before,
  );

  // Follow the salvage steps of the runbook.
  const node = cluster.node('n1');
  damageLarge(node, 'blob lost');
  writeFileSync(join(node.dataDirectory, 'salvage'), '');
  node.start();
  await logged(node, 'node started');
  await using kv = await openKv({ endpoints: [node.endpoint], timeoutMs: 5000 });
  await expect(kv.get([KEY], { consistency: 'eventual' })).rejects.toMatchObject({
    code: 'CORRUPTION',
  });
  expect((await kv.get(['filler', 7], { consistency: 'eventual' })).value).toBe(8);
  const file = join(node.dataDirectory, 'saved.ndjson');
  const output = await run(node, 'export', file);
  expect(output).toContain('lost to damage: the key ["needle"]');
  expect(output).toContain('lost to damage: the blob under the key ["blobs","lost"]');
  expect(output).toContain('and 1 message');
  await using target = await TestCluster.start(1);
  await run(target.node('n1'), 'import', file);
  await using imported = await openKv({ endpoints: [target.node('n1').endpoint] });
  expect((await imported.getBlob(['blobs', 'kept'])).value).toHaveLength(900_000);
});

test.concurrent('a single node with the only copy exits with 9, and leaves it in place', async (context) => {
  await using cluster = await startCluster(context, { size: 1 });
  const node = cluster.node('n1');
  damage(node);
  expect((await node.client.get([stringKey(KEY)])).kind).toBe('failed');
  expect((await node.process.exited).code).toBe(9);
  const before = contentsIn(join(node.dataDirectory, 'state'));
  expect((await node.start().exited).code).toBe(9);
  expect(node.process.output).toContain('this is the only copy');
  expect(contentsIn(join(node.dataDirectory, 'state'))).toEqual(before);
});
