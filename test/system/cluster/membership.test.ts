/** Adds, removes and restarts real nodes while clients write. No client may see an error. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, test } from 'vitest';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { writeMany } from '../../support/cluster/many-writes.ts';
import { waitForVoters, Writers } from '../../support/cluster/membership.ts';
import { scaled } from '../../support/share.ts';

async function startCluster(
  count: number,
  nodeOptions: readonly string[] = [],
): Promise<TestCluster> {
  const cluster = await TestCluster.start(count, { nodeOptions });
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

test('a cluster grows from one node to five under load, and a dead one is replaced', async () => {
  await using cluster = await startCluster(1);
  const [first] = cluster.nodes;
  if (first === undefined) throw new Error('no node');
  const writers = new Writers([first], 8);
  for (const name of ['n2', 'n3']) (await cluster.prepareJoining(name, first)).start();
  await waitForVoters(cluster, ['n1', 'n2', 'n3']);
  for (const name of ['n4', 'n5']) (await cluster.prepareJoining(name, first)).start();
  await waitForVoters(cluster, ['n1', 'n2', 'n3', 'n4', 'n5']);
  await cluster.drop(cluster.node('n4'));
  const second = cluster.node('n2');
  (await cluster.prepareJoining('n6', second, ['--replace', 'n4'])).start();
  await waitForVoters(cluster, ['n1', 'n2', 'n3', 'n5', 'n6']);
  await waitFor('enough writes', () => writers.writes > 1000);
  await writers.stop();
  expect(writers.errors).toEqual([]);
  for (const node of cluster.nodes) await cluster.waitForCatchUp(node);
});

test('a bootstrap node that lost its disk does not bootstrap a second cluster', async () => {
  await using cluster = await startCluster(1);
  const [first] = cluster.nodes;
  if (first === undefined) throw new Error('no node');
  for (const name of ['n2', 'n3']) (await cluster.prepareJoining(name, first)).start();
  await waitForVoters(cluster, ['n1', 'n2', 'n3']);
  await first.kill();
  rmSync(first.dataDirectory, { recursive: true });
  expect(await first.start().exited).toEqual({ code: 2, signal: null });
  expect(first.process.output).toContain('look for a member at its address');
});

test('a node cannot join a cluster with the data directory of another', async () => {
  await using ours = await startCluster(1);
  await using theirs = await startCluster(1);
  const [member] = theirs.nodes;
  const [foreign] = ours.nodes;
  if (member === undefined || foreign === undefined) throw new Error('no node');
  const again = await ours.prepareJoining('n1', member);
  await foreign.kill();
  renameSync(foreign.dataDirectory, again.dataDirectory);
  expect(await again.start().exited).toEqual({ code: 2, signal: null });
  expect(again.process.output).toContain('start it with an empty data directory');
});

test('a rolling restart of all nodes causes no client error', async () => {
  await using cluster = await startCluster(3);
  const writers = new Writers(cluster.nodes, 8);
  await waitFor('the load', () => (writers.writes > 500 ? true : undefined));
  for (const node of cluster.nodes) {
    node.process.signal('SIGTERM');
    expect((await node.process.exited).code).toBe(0);
    node.start();
    await cluster.waitForLeader();
    await cluster.waitForCatchUp(node);
  }
  const { writes } = writers;
  await waitFor('the load to continue', () => (writers.writes > writes + 500 ? true : undefined));
  await writers.stop();
  expect(writers.errors).toEqual([]);
});

test('a follower behind the compacted log, and one that lost its state, each get a snapshot', async () => {
  const writes = scaled(130_000);
  const valueOf = (number: number): string => `v${number}`.padEnd(39_000_000 / writes, '.');
  await using cluster = await startCluster(3, ['--compact-after', String(scaled(100_000))]);
  const follower = await cluster.waitForFollower();
  await follower.kill();
  const leader = await cluster.waitForLeader();
  // More entries than the log retains, and more bytes than the leader caches.
  await writeMany(leader, writes, valueOf);
  follower.start();
  await cluster.waitForCatchUp(follower);
  await untilInstalled(follower);
  expect(await follower.client.getText('k0')).toBe(valueOf(0));
  // The log is compacted by now, so a node that loses its state cannot rebuild it by replay.
  const other = cluster.nodes.find((node) => node !== follower && node !== leader);
  if (other === undefined) throw new Error('no third node');
  await other.kill();
  rmSync(join(other.dataDirectory, 'state'), { recursive: true });
  other.start();
  await cluster.waitForCatchUp(other);
  await untilInstalled(other);
  expect(await other.client.getText(`k${writes - 1}`)).toBe(valueOf(writes - 1));
  expect(cluster.nodes.map((node) => node.process.output).join()).not.toContain(
    'snapshots as records',
  );
});

/** The log line may come a moment after the state is installed. */
async function untilInstalled(node: TestNode): Promise<void> {
  await waitFor(`${node.name} to log that it installed a snapshot`, () =>
    node.process.output.includes('installed a snapshot') ? true : undefined,
  );
}
