/** Read replicas as real processes, which join a cluster that has a secret and an election timeout of its own. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { planJoiningNode } from '../../../tools/launcher/index.ts';
import { stringKey, textOf } from '../../support/cluster/cluster-client.ts';
import { TestCluster, TestNode, waitFor } from '../../support/cluster/cluster-process.ts';
import { freePorts } from '../../support/free-ports.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const timeoutMs = 60_000;

async function waitUntilReady(replica: TestNode): Promise<void> {
  const probe = async () => (await fetch(`${replica.httpUrl}/readyz`)).ok || undefined;
  await waitFor(`${replica.name} to be ready`, probe, timeoutMs, 50);
}

async function readEventually(node: TestNode, key: string) {
  const result = await node.client.get([stringKey(key)], { eventual: true, timeoutMs });
  return result.kind === 'read' ? textOf(result.entries[0]) : result;
}

test('replicas join, take a nearby snapshot, replace a dead one, leave, and exit when removed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-replicas-'));
  const secret = `--cluster-secret-file=${join(directory, 'secret')}`;
  writeFileSync(join(directory, 'secret'), 's'.repeat(32), { mode: 0o600 });
  const nodeOptions = [secret, '--election-timeout=1s', '--region=us', '--replica-timeout=1h'];
  await using cluster = await TestCluster.start(1, { nodeOptions });
  const leader = await cluster.waitForLeader();
  const admin = new AdminClient(
    { endpoints: [leader.endpoint], timeoutMs },
    { clock: systemClock },
  );
  const replicas: TestNode[] = [];
  onTestFailed(() => {
    process.stderr.write([leader, ...replicas].map(({ log }) => log).join('\n'));
  });
  onTestFinished(async () => {
    admin.close();
    await Promise.all(replicas.map(async (replica) => await replica.close()));
    rmSync(directory, { recursive: true, force: true });
  });
  const prepare = async (name: string) => {
    const [http = 0, grpc = 0, peer = 0] = await freePorts(3);
    const node = { name, ports: [http, grpc, peer], members: [leader] } as const;
    const plan = planJoiningNode(node, directory, ['--replica', '--region=asia', secret]);
    const args = plan.args.filter((flag) => !flag.startsWith('--name='));
    const replica = new TestNode({ ...plan, args });
    replicas.push(replica);
    return replica;
  };
  const listed = async () => {
    const { members, removed } = await admin.members();
    expect(removed).toEqual([]);
    return members.filter(({ isReplica }) => isReplica);
  };
  await leader.client.set('greeting', 'hello', timeoutMs);

  const [first, second] = [await prepare('first'), await prepare('second')];
  for (const replica of replicas) replica.start();
  // The first response, which may come before the replica is ready, is already right.
  await waitFor('an open port', async () => await first.status(), timeoutMs);
  const early = await waitFor(
    'a read',
    async () => {
      const found = await readEventually(first, 'greeting');
      return typeof found === 'object' ? undefined : { found };
    },
    timeoutMs,
  );
  expect(early.found).toBe('hello');
  await Promise.all(replicas.map(waitUntilReady));
  const before = await listed();
  expect(before).toMatchObject([{ region: 'asia' }, { region: 'asia' }]);

  // If the neighbour stalls for seconds, the leader rightly steps in; so try again.
  await waitFor(
    'a snapshot from the neighbour',
    async () => {
      await second.kill();
      second.start();
      await waitUntilReady(second);
      return second.process.output.includes('took a snapshot from a nearby member') || undefined;
    },
    timeoutMs,
  );
  expect(await readEventually(second, 'greeting')).toBe('hello');
  expect(readdirSync(second.dataDirectory)).toHaveLength(1);
  const after = await listed();
  expect(after).toHaveLength(2);
  expect(new Set([...before, ...after].map(({ name }) => name)).size).toBe(3);

  const { name } = await first.client.status(timeoutMs);
  const request = { basedOn: asLogIndex(0), force: false };
  // While the replica lags, that is the reason given.
  const promote = async () =>
    await admin.changeMembership({ ...request, change: { kind: 'promote', member: name } }).then(
      () => 'promoted',
      (error: unknown) => (String(error).includes('read replica') ? 'refused' : undefined),
    );
  expect(await waitFor('a verdict', promote, timeoutMs)).toBe('refused');
  await admin.changeMembership({ ...request, change: { kind: 'remove', member: name } });
  second.process.signal('SIGTERM');
  expect(await second.process.exited).toMatchObject({ code: 0 });
  expect(await first.process.exited).toMatchObject({ code: 1 });
  expect(first.process.output).toContain('no longer a member');
  await waitFor('no replica', async () => (await listed()).length === 0 || undefined, timeoutMs);
  expect(replicas.flatMap(({ dataDirectory }) => readdirSync(dataDirectory))).toEqual([]);
}, 180_000);
