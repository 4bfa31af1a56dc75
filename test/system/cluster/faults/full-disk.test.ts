/**
 * Fills the nodes' disks, a small one each. Writes must fail with a clear error, reads must continue, and writes must
 * resume without a restart once space is freed.
 */
import { spawnSync } from 'node:child_process';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFailed, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { encodeWrite } from '../../../rpc/kvconnect/datapath-reference.ts';
import { stringKey } from '../../../support/cluster/cluster-client.ts';
import type { WriteResult } from '../../../support/cluster/cluster-client.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../../support/net/connect-requests.ts';
import { clusterToken } from '../../../support/cluster/kv-cluster.ts';

const mib = 1024 * 1024;
/** The node reserves a quarter of the disk. */
const diskMib = 256;
const reserveMib = 64;
/** Time for a cluster to start on a busy machine. */
const startMsMax = 60_000;
const text = 'x'.repeat(60_000);
/** Far more than fits. */
const writesMax = 5000;

/** The node's disk is mounted in its own namespace, so other processes reach it only through /proc. */
function fillerOf(node: TestNode): string {
  return `/proc/${node.process.pid}/root${node.dataDirectory}/filler`;
}

/** Writes a file to the node's disk that leaves `leftMib` free. */
function fill(node: TestNode, leftMib: number): void {
  const path = fillerOf(node);
  const { bavail, bsize } = statfsSync(dirname(path));
  writeFileSync(path, Buffer.alloc(bavail * bsize - leftMib * mib));
}

/** Starts three nodes without waiting for them to serve. */
async function startOnSmallDisks(): Promise<TestCluster> {
  if (spawnSync('unshare', ['-rm', 'true']).status !== 0) {
    throw new Error(
      'this test mounts small disks, but `unshare -rm` is not permitted on this machine',
    );
  }
  const cluster = await TestCluster.prepare(3, { token: clusterToken });
  for (const node of cluster.nodes) {
    node.start([], { disk: { directory: node.dataDirectory, mib: diskMib } });
  }
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

/** Writes until a write fails. Returns the acknowledged keys and the failure. */
async function writeUntilFull(
  node: TestNode,
): Promise<{ readonly written: readonly string[]; readonly failure: WriteResult }> {
  const written: string[] = [];
  for (let number = 0; number < writesMax; number += 1) {
    const key = `k${number}`;
    const result = await node.client.set(key, text, 20_000);
    if (result.kind !== 'committed') return { written, failure: result };
    written.push(key);
  }
  throw new Error('the disks did not fill up');
}

test('nodes with full disks refuse writes, serve reads, and accept writes once space is freed', async () => {
  await using cluster = await startOnSmallDisks();
  const { nodes } = cluster;
  const leader = await cluster.waitForLeader(startMsMax);
  for (const node of nodes) fill(node, reserveMib + 16);
  const { written, failure } = await writeUntilFull(leader);
  expect(written.length).toBeGreaterThan(10);
  expect(failure).toMatchObject({ kind: 'failed', outcome: 'not-applied' });

  for (const node of nodes) {
    const refused = await node.client.set('more', text);
    expect(refused).toMatchObject({ kind: 'failed', outcome: 'not-applied' });
    expect(JSON.stringify(refused)).toMatch(/RESOURCE_EXHAUSTED: the disks of n\d, n\d/);
    expect(await node.client.getText(written[0] ?? '')).toBe(text);
    const eventual = await node.client.get([stringKey(written[0] ?? '')], { eventual: true });
    expect(eventual.kind).toBe('read');
  }
  const value = { data: Buffer.of(1), encoding: 3 };
  const mutations = [{ key: encodeKey(['more']), value, mutation_type: 1 }];
  const body = Uint8Array.from(encodeWrite({ mutations }));
  const headers = await dataHeadersOf(leader.httpUrl, clusterToken);
  const response = await post(`${leader.httpUrl}/v2/atomic_write`, body, headers);
  expect([response.status, response.body.toString()]).toEqual([
    429,
    expect.stringContaining('nearly full, so nothing was written'),
  ]);
  const removal = { key: stringKey('none'), kind: 'MUTATION_KIND_DELETE' };
  expect((await leader.client.atomic({ mutations: [removal] })).kind).toBe('committed');

  for (const node of nodes) rmSync(fillerOf(node));
  await waitFor('writes to resume', async () =>
    (await leader.client.set('more', text)).kind === 'committed' ? true : undefined,
  );
  for (const key of [...written, 'more']) expect(await leader.client.getText(key)).toBe(text);
  expect(nodes.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
});

test('a leader whose disk is full transfers leadership, and writes continue', async () => {
  await using cluster = await startOnSmallDisks();
  const full = await cluster.waitForLeader(startMsMax);
  fill(full, reserveMib / 2);
  const next = await waitFor('another leader', async () => {
    expect((await full.client.set('k', 'v')).kind).toBe('committed');
    const leader = await cluster.waitForLeader();
    return leader === full ? undefined : leader;
  });
  expect((await next.client.set('k', 'w')).kind).toBe('committed');
  expect(await full.client.getText('k')).toBe('w');
});
