/** Sets and deletes that the client batches into one request must behave like separate commits. */
import { expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import type { Kv } from '../../../../client/index.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { DroppingProxy } from '../../../support/net/dropping-proxy.ts';
import {
  clusterToken as token,
  slowElections,
  startKvCluster,
} from '../../../support/cluster/kv-cluster.ts';

/** A commit with a single change. */
type Commit = { readonly versionstamp: string; readonly key: unknown; readonly value: unknown };

const prefix = ['row'];

async function connect(cluster: TestCluster): Promise<Kv> {
  return await openKv({ endpoints: cluster.nodes.map(({ endpoint }) => endpoint), token });
}

async function set(kv: Kv, key: number, value: number): Promise<Commit> {
  const { versionstamp } = await kv.set([...prefix, key], value);
  return { versionstamp, key, value };
}

async function setMany(kv: Kv, count: number): Promise<Commit[]> {
  return await Promise.all(
    Array.from({ length: count }, async (_, key) => await set(kv, key, key)),
  );
}

/** Returns all commits to the rows after `since`, as the change feed reports them. */
async function commitsSince(kv: Kv, since: string): Promise<Commit[]> {
  const { versionstamp: now } = await kv.set(['mark'], 0);
  const commits: Commit[] = [];
  let position = since;
  for await (const event of kv.changes({ start: ['mark'], end: ['rox'] }, { since })) {
    expect([event.kind, event.versionstamp >= position]).toEqual([
      expect.not.stringMatching('resync'),
      true,
    ]);
    position = event.versionstamp;
    if (position >= now) break;
    for (const change of event.kind === 'commit' ? event.changes : []) {
      const value = change.kind === 'set' ? change.value : undefined;
      if (change.key[0] === 'row')
        commits.push({ versionstamp: position, key: change.key[1], value });
    }
  }
  return commits;
}

function isBatched({ versionstamp }: Commit): boolean {
  return !versionstamp.endsWith('0000');
}

test('each batched write has its own versionstamp in reads, checks and changes, also after a restart', async () => {
  await using cluster = await startKvCluster(slowElections);
  await using kv = await connect(cluster);
  const { versionstamp: since } = await kv.set(['before'], 0);
  const commits = await setMany(kv, 262);
  const stamps = commits.map(({ versionstamp }) => versionstamp);
  expect(commits.filter(isBatched)).toHaveLength(260);
  expect([...new Set([since, ...stamps])].toSorted()).toEqual([since, ...stamps]);
  const entries = await Promise.all(commits.map(async (_, key) => await kv.get([...prefix, key])));
  expect(entries.map(({ versionstamp }) => versionstamp)).toEqual(stamps);
  const check = async (versionstamp = ''): Promise<boolean> =>
    (
      await kv
        .atomic()
        .check({ key: [...prefix, 5], versionstamp })
        .commit()
    ).ok;
  expect([await check(stamps[5]), await check(stamps[6])]).toEqual([true, false]);

  for (const node of cluster.nodes) {
    node.process.signal('SIGTERM');
    await node.process.exited;
    node.start();
  }
  await cluster.waitForLeader();
  expect(await commitsSince(kv, since)).toEqual(commits);
  for (const count of [1, 30, 255, 256, 257, 262]) {
    expect(await commitsSince(kv, stamps[count - 1] ?? '')).toEqual(commits.slice(count));
  }

  await Promise.all([1, 2, 999].map(async (key) => await kv.delete([...prefix, key])));
  const deletions = await commitsSince(kv, stamps[261] ?? '');
  expect(deletions).toMatchObject([1, 2, 999].map((key) => ({ key, value: undefined })));
  expect(new Set(deletions.map(({ versionstamp }) => versionstamp)).size).toBe(3);
  expect(await kv.count({ prefix })).toBe(260);
});

test('writes started in one tick apply in order, whether batched or not', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  await using kv = await connect(cluster);
  const results = await Promise.all([
    kv.set(['a'], 1),
    kv.set(['b'], 1),
    kv.set(['a'], 2, { expireIn: 60_000 }),
    kv.set(['a'], 3),
    kv.atomic().set(['a'], 4).commit(),
    kv.set(['a'], 5),
  ]);
  const stamps = results.map((result) => (result.ok ? result.versionstamp : ''));
  expect(stamps.toSorted()).toEqual(stamps);
  expect((await kv.get(['a'])).value).toBe(5);
});

test('batched writes apply once if their response is lost', async () => {
  await using cluster = await startKvCluster({ count: 1 });
  await using direct = await connect(cluster);
  const { hostname, port } = new URL(`http://${cluster.nodes[0]?.endpoint}`);
  await using proxy = await DroppingProxy.open({ host: hostname, port: Number(port) });
  await using kv = await openKv({ endpoints: [`127.0.0.1:${proxy.port}`], token });
  const { versionstamp: since } = await kv.set(['before'], 0);
  proxy.dropResponses();
  const commits = setMany(kv, 10);
  await waitFor('the commits', async () => (await direct.count({ prefix })) === 10 || undefined);
  proxy.closeConnections();
  expect(await commits).toEqual(await commitsSince(direct, since));
});

test('the change feed has exactly the acknowledged commits while leaders are killed', async () => {
  await using cluster = await startKvCluster();
  await using kv = await openKv({
    endpoints: cluster.nodes.map(({ endpoint }) => endpoint),
    token,
    timeoutMs: 60_000,
  });
  const { versionstamp: since } = await kv.set(['before'], 0);
  const commits: Commit[] = [];
  const end = new AbortController();
  let count = 0;
  const writers = Array.from({ length: 20 }, async () => {
    while (!end.signal.aborted) commits.push(await set(kv, count % 50, count++));
  });
  const waitForProgress = async (): Promise<void> => {
    const wanted = commits.length + 500;
    await waitFor(
      'commits',
      async () => await Promise.resolve(commits.length > wanted || undefined),
    );
  };
  for (let kills = 0; kills < 2; kills += 1) {
    await waitForProgress();
    const leader = await cluster.waitForLeader();
    await leader.kill();
    leader.start();
  }
  await waitForProgress();
  end.abort();
  await Promise.all(writers);
  expect(commits.filter(isBatched).length).toBeGreaterThan(commits.length / 2);
  const inOrder = commits.toSorted((a, b) => (a.versionstamp < b.versionstamp ? -1 : 1));
  expect(await commitsSince(kv, since)).toEqual(inOrder);
});
