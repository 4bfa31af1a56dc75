/** A cluster of the last release, with every kind of data, is upgraded node by node under load, as docs/operations/upgrade.md describes. */
/* oxlint-disable vitest/no-standalone-expect -- the methods run inside a test. */
// Runs early: it takes minutes, and other files run alongside.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { unpackArchive } from '../clients/install/archive.ts';
import { judgeHashes } from '../../../verify/chaos/checks/hashes.ts';
import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { systemClock as clock } from '../../support/rpc/peer-nodes.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';
import { adminToken, ReleasedData } from '../../support/cluster/released-data.ts';
import type { NodeStatus } from '../../../api/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const stepMs = 60_000;
/** A long election timeout keeps the leader where the test has put it. */
const nodeOptions = ['--compact-after', '300', '--election-timeout', '2s'];

const version = '0.6.0';
const supported = 6;

// A build blocks the process, so none may run beside a test.
beforeAll(async () => void (await loadReleasedBuild(version)), 600_000);

/** What an operator does to the cluster. */
class Operator {
  readonly #nodes: readonly TestNode[];
  readonly #client: KvorumClient;
  readonly #admin: AdminClient;

  constructor(nodes: readonly TestNode[], token?: string) {
    this.#nodes = [...nodes];
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    const options = { endpoints, timeoutMs: 10_000, token };
    this.#client = new KvorumClient(options, { clock });
    this.#admin = new AdminClient(options, { clock });
  }

  [Symbol.dispose](): void {
    this.#client.close();
    this.#admin.close();
  }

  async statuses(): Promise<readonly NodeStatus[]> {
    const running = this.#nodes.filter(({ isRunning }) => isRunning);
    return await Promise.all(
      running.map(async ({ endpoint }) => await this.#client.status(endpoint)),
    );
  }

  async until(what: string, holds: (statuses: readonly NodeStatus[]) => boolean): Promise<void> {
    await waitFor(what, async () => holds(await this.statuses()), stepMs, 100);
  }

  async lastIndex(): Promise<number> {
    const statuses = await waitFor('a status', async () => await this.statuses(), stepMs);
    return Math.max(...statuses.map(({ lastIndex }) => lastIndex));
  }

  async stop(node: TestNode): Promise<void> {
    node.process.signal('SIGTERM');
    expect(await node.process.exited).toEqual({ code: 0, signal: null });
  }

  async start(node: TestNode, program: string): Promise<void> {
    node.start([], { program });
    const goal = await this.lastIndex();
    await this.until(`${node.name} to catch up`, (all) =>
      all.every(({ appliedIndex }) => appliedIndex > goal),
    );
  }

  async restart(node: TestNode, program: string): Promise<void> {
    await this.stop(node);
    await this.start(node, program);
  }

  async lead({ name }: TestNode): Promise<void> {
    const isLeader = async (): Promise<true | undefined> => {
      const status = (await this.statuses()).find((each) => each.name === name);
      if (status?.role === 'leader') return true;
      await this.#admin.transferLeadership(name);
      return undefined;
    };
    await waitFor(`${name} to lead`, isLeader, stepMs);
  }

  /** Restarts `node` so late that it needs a snapshot. */
  async restartLate(node: TestNode, program: string, kv: Kv): Promise<void> {
    await this.stop(node);
    const missed = await this.lastIndex();
    // More than the 20 MiB of entries that a leader can send from memory.
    for (let commit = 0; commit < 30; commit += 1) {
      const write = kv.atomic();
      for (let key = 0; key < 12; key += 1) write.set(['ballast', key], new Uint8Array(64_000));
      await write.commit();
    }
    await this.until('the logs to be compacted', (all) =>
      all.every(({ logBaseIndex = 0 }) => logBaseIndex > missed),
    );
    await this.start(node, program);
    expect(node.process.output).toContain('snapshot installed');
  }

  /** Waits until the nodes have compared their state hashes of a later entry than any there is now. */
  async expectSameState(clusterVersion: number): Promise<void> {
    const index = await this.lastIndex();
    const compare = async () => judgeHashes(await this.statuses(), index, this.#nodes.length);
    expect(await waitFor('a comparison of hashes', compare, stepMs, 100)).toMatchObject({
      passed: true,
    });
    const versions = (await this.statuses()).map((status) => status.clusterVersion);
    expect(versions).toEqual(this.#nodes.map(() => clusterVersion));
  }
}

/** Each commit adds a key and counts itself. No commit may fail: a rolling upgrade has no downtime. */
function startLoad(kvs: readonly Kv[]) {
  const stopping = new AbortController();
  const acknowledged: { key: number[]; versionstamp: string }[] = [];
  const failures: unknown[] = [];
  const writers = kvs.map(async (kv, writer) => {
    for (let count = 0; !stopping.signal.aborted; count += 1) {
      const key = [writer, count];
      try {
        const result = await kv
          .atomic()
          .set(['load', ...key], key)
          .sum(['count'], 1n)
          .commit();
        if (result.ok) acknowledged.push({ key, versionstamp: result.versionstamp });
      } catch (error) {
        failures.push(error);
      }
      await pause(10);
    }
  });
  const stop = async () => {
    stopping.abort();
    await Promise.all(writers);
    return {
      failures,
      acknowledged: acknowledged.toSorted(({ key: a }, { key: b }) => (a[0] ?? 0) - (b[0] ?? 0)),
    };
  };
  return { stop, [Symbol.asyncDispose]: async () => void (await stop()) };
}

// The release's code stored a backup of its node again, in small sections and pieces. The files are never regenerated.
test('a backup of 0.5.0 in pieces is restored', async ({ onTestFinished }) => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const index = join(import.meta.dirname, '../../storage/backup/golden/release-0.5.0.kvbackup');
  const command = new TestProcess(['backup', 'restore', index, '--data', directory]);
  expect({ ...(await command.exited), output: command.output }).toMatchObject({ code: 0 });
  await using kv = await openKv(directory);
  const keys = [['title', 'work', 'tea'], ['seats'], ['large']];
  expect((await kv.getMany(keys)).map(({ value }) => value)).toEqual([
    { title: 'tea', done: true },
    3,
    'large '.repeat(500),
  ]);
  expect(await kv.count({ prefix: ['open'] })).toBe(1);
  expect(String(Buffer.from((await kv.getBlob(['blob'])).value ?? []))).toBe('a blob');
  expect(await kv.schedules()).toMatchObject([{ name: 'report' }]);
  await using queue = kv.queue({ topic: 'ordered' });
  for (const value of [1, 2]) {
    const message = await queue.receive();
    expect([message.value, await message.accept()]).toEqual([value, true]);
  }
});

test(
  'a rolling upgrade keeps all data and every acknowledged write',
  { timeout: 900_000 },
  async ({ onTestFailed, onTestFinished }) => {
    const release = await loadReleasedBuild(version);
    const cluster = await TestCluster.prepare(3, { nodeOptions });
    onTestFinished(async () => await cluster.close());
    onTestFailed(() => {
      process.stderr.write(`${cluster.logs()}\n`);
    });
    const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
    const nodes = [n1, n2, n3];
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    const released = release.program;
    // The upgrade is to the archive, and so to its own Node.js as well.
    const current = join(await unpackArchive(cluster.directory), 'bin/kvorum');
    for (const node of nodes) node.start([], { program: released });
    await cluster.waitForLeader(stepMs);
    for (const node of nodes) await cluster.waitForCatchUp(node);
    const data = new ReleasedData(release, endpoints);
    await data.fill();
    using operator = new Operator(nodes, adminToken);
    await using kv = await data.open();
    await using newKv = await openKv({ endpoints, token: adminToken, timeoutMs: 30_000 });
    await using load = startLoad([kv, newKv]);

    // A snapshot from the release to the new build.
    await operator.lead(n1);
    await operator.restartLate(n3, current, kv);
    await data.verify(n3.endpoint);
    await operator.restart(n2, current);
    await operator.expectSameState(supported);

    // Under a new leader, a node goes back: on the state that the new build wrote, and then with a snapshot from the new build.
    await operator.lead(n2);
    await operator.restart(n3, released);
    await data.verify(n3.endpoint);
    await operator.restartLate(n3, released, kv);
    await data.verify(n3.endpoint);
    await operator.restart(n3, current);
    await operator.expectSameState(supported);

    // The last node is upgraded while it leads.
    await operator.lead(n1);
    await kv.set(['short-lived'], true, { expireIn: 5000 });
    await operator.restart(n1, current);
    await operator.until('the latest cluster version', (all) =>
      all.every(({ clusterVersion }) => clusterVersion === latestClusterVersion),
    );
    await operator.expectSameState(latestClusterVersion);

    // Now the release refuses a data directory, and leaves it usable.
    await operator.stop(n3);
    const refused = n3.start([], { program: released });
    await waitFor('the release to exit', () => !refused.isRunning || undefined, stepMs);
    expect(await refused.exited).toEqual({ code: 9, signal: null });
    expect(refused.output).toContain(`this build of Kvorum supports at most ${supported}`);
    await operator.start(n3, current);
    const n4 = await cluster.prepareJoining('n4', n1, nodeOptions);
    n4.start([], { program: released });
    const reason = `the cluster version is ${latestClusterVersion}, and the node supports at most ${supported}`;
    await waitFor(
      'n4 to be refused',
      () => n4.process.output.includes(reason) || undefined,
      stepMs,
    );
    await cluster.drop(n4);

    const { acknowledged, failures } = await load.stop();
    expect(failures).toEqual([]);
    expect(new Set(acknowledged.map(({ key }) => key[0]))).toEqual(new Set([0, 1]));
    const { versionstamp: atLeastVersionstamp } = await kv.set(['ended'], true);
    const own = { consistency: 'eventual', atLeastVersionstamp, batchSize: 1000 } as const;
    for (const { endpoint } of nodes) {
      await data.verify(endpoint);
      await using reader = await data.open({ endpoints: [endpoint] });
      const found = [];
      for await (const { value, versionstamp } of reader.list({ prefix: ['load'] }, own)) {
        found.push({ key: value, versionstamp });
      }
      expect(found).toEqual(acknowledged);
      expect((await reader.get(['count'], own)).value).toEqual(
        new release.client.KvU64(BigInt(found.length)),
      );
    }
    await waitFor(
      'an entry to expire',
      async () => (await kv.get(['short-lived'])).value === null || undefined,
    );
    await data.verifyChanges(n2.endpoint);
    await data.consumeMessages();

    const tokenFile = join(cluster.directory, 'admin-token');
    writeFileSync(tokenFile, adminToken, { mode: 0o600 });
    const cli = async (line: string): Promise<string> => {
      const target = ['--endpoint', n3.endpoint, '--token-file', tokenFile];
      const command = new TestProcess([...line.split(' '), ...target], { program: released });
      expect({ ...(await command.exited), output: command.output }).toMatchObject({ code: 0 });
      return command.output;
    };
    await cli('kv set greeting "hello" --db shop');
    expect(await cli('kv get greeting --db shop')).toContain('hello');
    const isHealthy = async () =>
      (await cli('status --output json')).includes('"health":"healthy"') || undefined;
    await waitFor('a healthy cluster', isHealthy, stepMs);
    expect(await cli('members')).not.toContain('n4');
    expect(await cli('db list')).toContain('shop');
    expect(await cli('token list')).toContain('the-read-only-token');
    expect(await cli('queue peek')).toContain('delayed');
    await cli('cluster transfer-leader n1');
  },
);

test.each(['n1', 'n2'])(
  'nodes of both releases form and join a cluster, with %s alone on the old one',
  async (older) => {
    const { program } = await loadReleasedBuild(version);
    await using cluster = await TestCluster.prepare(3);
    for (const node of cluster.nodes) node.start([], node.name === older ? { program } : {});
    // Each write may arrive before the first leader has raised the version.
    await Promise.all(
      cluster.nodes.map(async ({ name, endpoint }) => {
        await using kv = await openKv({ endpoints: [endpoint], timeoutMs: stepMs });
        await kv.set([name], true);
      }),
    );
    using operator = new Operator(cluster.nodes);
    for (const [name, leader] of [
      ['n4', older],
      ['n5', 'n3'],
    ]) {
      await operator.lead(cluster.node(leader));
      const joiner = await cluster.prepareJoining(name, cluster.node(leader), ['--learner']);
      joiner.start([], leader === older ? {} : { program });
      await cluster.waitForCatchUp(joiner);
    }
    const versions = (await operator.statuses()).map(({ clusterVersion }) => clusterVersion);
    expect(versions).toEqual([supported, supported, supported]);
  },
);
