/** The Backups page's routes, with encrypted backups in a real S3 server. */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { generateKey } from '../../../../storage/backup/index.ts';
import type { Backups, Repository } from '../../../../tools/console/server/backups/types.ts';
import type { Catalog } from '../../../../tools/console/server/catalog/types.ts';
import { waitFor, type TestNode } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { lacksS3, S3Server } from '../../../support/s3.ts';
import type { Call } from '../server/sign-in.ts';
import { runConsole, startNode } from './processes.ts';

async function open({ endpoint }: TestNode, database: string) {
  const kv = await openKv({ endpoints: [endpoint], database, timeoutMs: 30_000 });
  onTestFinished(() => kv.close());
  return kv;
}

async function entriesOf(node: TestNode, database: string) {
  const entries = await Array.fromAsync((await open(node, database)).list({ prefix: [] }));
  return entries.map(({ key, value }) => [key, value]);
}

/** Returns how the restore has ended. */
async function restore(call: Call, clusterId: string, name: string, at: string | null = null) {
  expect(await call('/api/backups/restore', { clusterId, database: 'shop', name, at })).toEqual({});
  const findEnd = async () => {
    const { restore: latest } = await call<Backups>('/api/backups');
    return latest?.state !== 'running' && latest;
  };
  return await waitFor('the end of the restore', findEnd, 60_000, 200);
}

const namesOf = async (call: Call): Promise<string[]> =>
  (await call<Catalog>('/api/catalog')).databases.map(({ name }) => name).toSorted();

test.skipIf(lacksS3)('the console lists and restores the backups in an S3 store', async () => {
  await using s3 = await S3Server.start();
  const variables = { ...s3.environment, AWS_MAX_ATTEMPTS: '1' };
  const target = `${s3.url}/prod`;
  const [node, key] = await Promise.all([startNode(variables), generateKey()]);
  const identityFile = join(node.dataDirectory, '../identity');
  writeFileSync(identityFile, key.identity, { mode: 0o600 });
  const call = await runConsole(node, variables, [`--identity=${identityFile}`]);
  await call('/api/catalog/databases', { name: 'shop' });
  const shop = await open(node, 'shop');
  const { versionstamp: first } = await shop.set(['orders', 1], { at: new Date(0), cents: 5n });
  await runKvorum(
    ['backup', 'start', target, `--encrypt-to=${key.recipient}`, `--endpoint=${node.endpoint}`],
    variables,
  );
  const listUpTo = (versionstamp: string) =>
    waitFor(`${versionstamp} to be restorable`, async () => {
      const { clusters } = await call<Repository>('/api/backups/repository');
      return (clusters[0]?.restorable[0]?.to.versionstamp ?? '') >= versionstamp && clusters;
    });
  await listUpTo(first);

  // Only the shipped log has these commits.
  const { versionstamp: beforeMistake } = await shop.set(['orders', 2], 'tea');
  const earlier = await entriesOf(node, 'shop');
  await shop.deleteRange({ prefix: ['orders'] });
  const { versionstamp: last } = await shop.set(['orders', 3], 'coffee');
  const clusters = await listUpTo(last);
  expect(clusters).toMatchObject([{ fulls: [{ encrypted: true }], restorable: [{}], gaps: [] }]);
  const [{ clusterId, fulls }] = clusters;
  expect(statSync(join(s3.directory, 'prod', fulls[0].name)).size).toBe(fulls[0].bytes);
  expect(await call('/api/backups')).toMatchObject({
    source: target,
    continuous: { target, isEncrypted: true, problem: null },
  });

  expect(await restore(call, clusterId, 'earlier', beforeMistake)).toMatchObject({
    state: 'done',
    name: 'earlier',
    entries: 2,
  });
  expect(await entriesOf(node, 'earlier')).toEqual(earlier);
  expect(await entriesOf(node, 'shop')).toEqual([[['orders', 3], 'coffee']]);

  // The cluster is lost, and a new cluster has only the store.
  await node.kill();
  const successor = await startNode({});
  const flags = [`--identity=${identityFile}`, `--backup-source=${target}`];
  const callSuccessor = await runConsole(successor, variables, flags);
  await s3.stop();
  expect(await callSuccessor('/api/backups/repository')).toMatchObject({
    error: { code: 'BACKUP_UNREADABLE' },
  });
  expect(await restore(callSuccessor, clusterId, 'shop')).toMatchObject({ state: 'failed' });
  expect(await namesOf(callSuccessor)).toEqual(['default']);

  await s3.resume();
  expect(await callSuccessor('/api/backups/repository')).toMatchObject({
    clusters: [{ clusterId, fulls }],
  });
  expect(await restore(callSuccessor, clusterId, 'shop')).toMatchObject({
    state: 'done',
    entries: 1,
  });
  expect(await entriesOf(successor, 'shop')).toEqual([[['orders', 3], 'coffee']]);
  expect(await namesOf(callSuccessor)).toEqual(['default', 'shop']);
});
