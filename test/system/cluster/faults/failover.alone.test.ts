/** Kills and restarts real nodes: no acknowledged write is lost, and writes resume. */
import { performance } from 'node:perf_hooks';
import { expect, onTestFailed, test } from 'vitest';
import { stringKey, textOf } from '../../../support/cluster/cluster-client.ts';
import { RecordedLoad } from '../../../support/cluster/cluster-load.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { writeMany } from '../../../support/cluster/many-writes.ts';
import { Stopwatch } from '../../../support/stopwatch.ts';

/** The documented bound. It covers the longest election timeout (E-2) plus the vote. */
const writePauseMsMax = 2000;
/** Timeouts are random, so a vote can split. That costs another timeout. */
const splitVoteMs = 1000;

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

function startLoad(cluster: TestCluster, seed: number): RecordedLoad {
  return new RecordedLoad({
    nodes: cluster.nodes,
    clients: 8,
    space: 'load',
    seed,
  });
}

test('every node accepts writes and strong reads, whether or not it leads', async () => {
  await using cluster = await startCluster();
  for (const writer of cluster.nodes) {
    const key = `by-${writer.name}`;
    expect(await writer.client.set(key, writer.name)).toMatchObject({ kind: 'committed' });
    for (const reader of cluster.nodes) expect(await reader.client.getText(key)).toBe(writer.name);
  }
});

test('killing the leader under load loses no acknowledged write, and writes resume within 2 s', async () => {
  await using cluster = await startCluster();
  const load = startLoad(cluster, 1);
  await load.advance(200);
  const leader = await cluster.waitForLeader();
  const { term } = await leader.status();
  await using stopwatch = new Stopwatch();
  const [killedAt, since] = [performance.now(), Date.now()];
  await leader.kill();
  const resumedAt = await waitFor('a write after the kill', () => load.acknowledgedAfter(killedAt));
  const splitVotes = (await (await cluster.waitForLeader()).status()).term - term - 1;
  expect(stopwatch.elapsed(since, since + resumedAt - killedAt)).toBeLessThan(
    writePauseMsMax + (splitVotes > 0 ? splitVoteMs : 0),
  );
  await load.advance(200);
  leader.start();
  await cluster.waitForCatchUp(leader);
  expect(await load.check()).toBeUndefined();
});

test('killing all nodes at once loses no acknowledged write', async () => {
  await using cluster = await startCluster();
  const load = startLoad(cluster, 2);
  await load.advance(300);
  await Promise.all(cluster.nodes.map(async (node) => await node.kill()));
  await load.stop();
  for (const node of cluster.nodes) node.start();
  await cluster.waitForLeader();
  expect(await load.check()).toBeUndefined();
});

test('a paused leader serves no stale strong read when it resumes', async () => {
  await using cluster = await startCluster();
  const old = await cluster.waitForLeader();
  expect(await old.client.set('k', 'before')).toMatchObject({ kind: 'committed' });
  old.process.signal('SIGSTOP');
  const others = cluster.nodes.filter((node) => node !== old);
  await waitFor('another leader', async () => {
    const statuses = await Promise.all(others.map(async (node) => await node.status()));
    return statuses.find(({ role }) => role === 'ROLE_LEADER');
  });
  expect(await others[0]?.client.set('k', 'after')).toMatchObject({ kind: 'committed' });
  // Send the reads while it is paused, so that it handles them first when it resumes.
  const reads = Array.from({ length: 10 }, async () => await old.client.getText('k'));
  old.process.signal('SIGCONT');
  for (const text of await Promise.all(reads)) expect(text).toBe('after');
});

test('a follower that missed 50 000 writes catches up, and serves them', async () => {
  await using cluster = await startCluster();
  const follower = await cluster.waitForFollower();
  await follower.kill();
  const leader = await cluster.waitForLeader();
  await writeMany(leader, 50_000, (number) => `v${number}`);
  follower.start();
  await cluster.waitForCatchUp(follower);
  const keys = [0, 1, 24_999, 49_998, 49_999].map((number) => stringKey(`k${number}`));
  const result = await follower.client.get(keys, { eventual: true });
  expect(result.kind === 'read' ? result.entries.map(textOf) : result).toEqual([
    'v0',
    'v1',
    'v24999',
    'v49998',
    'v49999',
  ]);
});
