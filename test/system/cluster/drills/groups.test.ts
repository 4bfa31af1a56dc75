/** Follows the manual's procedures for a group that is lost or out of date. */
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { buildRoot } from '../../../../tools/launcher/index.ts';
import { routesVariable } from '../../../../tools/launcher/routes.ts';
import { TestCluster, waitFor, type TestNode } from '../../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../../support/cluster/command.ts';
import { expectData, readData, writeData } from '../../../support/cluster/drill-data.ts';
import {
  loseDisk,
  startBackup,
  takeCopy,
  waitForBackup,
} from '../../../support/cluster/drill-steps.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';

/** Fills `default` in g1, and `shop` in `owner`. */
async function fill(cluster: GroupCluster, owner: string) {
  const [g1, g2] = [cluster.node('g1'), cluster.node('g2')];
  await cluster.createDatabase('shop', owner);
  const { catalog } = cluster.client();
  for (const { id, name } of await catalog.databases()) {
    await writeData(g1, name, 'first');
    await catalog.setQuota(id, { bytes: 2 ** 30 });
  }
  return { g1, g2 };
}

async function waitForFinding({ endpoint }: TestNode, code: string): Promise<void> {
  await waitFor(code, async () =>
    (await tryKvorum(['doctor', '--json', '--endpoint', endpoint])).stdout.includes(code),
  );
}

test.each([
  { group: 'g1', database: 'default' },
  { group: 'g2', database: 'shop' },
])(
  '$group is restored on a new machine, and then goes back to its old node',
  async ({ group, database }) => {
    await using cluster = await GroupCluster.start(2);
    const { g1, g2 } = await fill(cluster, 'g2');
    const [old, isFirst] = [cluster.node(group), group === 'g1'];
    const backups = await startBackup(g1);
    await writeData(old, database, 'second');
    const shipped = await readData(g1);
    await Promise.all([waitForBackup(g1), waitForBackup(g2, 'shop')]);
    const repository = breakBackup(cluster, backups);
    await writeData(old, database, 'third');
    const newest = await readData(g1);
    await old.kill();

    const nodeOptions = isFirst ? [] : ['--group=g2', `--first-group=${g1.peerAddress}`];
    await using machines = await TestCluster.prepare(2, { nodeOptions });
    const [restored, practice] = [machines.node('n1'), machines.node('n2')];
    await drill('groups.md#restore-a-group', async (run) => {
      await run(restored, {
        KVORUM_ENDPOINT: (isFirst ? restored : g1).endpoint,
        's3://backups/kv': repository,
        '--group g2': `--group ${group}`,
        'g2=10.0.1.1:4514': isFirst ? '' : `g2=${restored.peerAddress}`,
      });
      return [isFirst ? g2 : g1, shipped];
    });

    await cluster.restart(group);
    await waitForFinding(old, 'GROUP_REPLACED');
    await old.kill();
    await drill('recover.md#rehearse-a-recovery', async (run) => {
      await run(practice, {
        '/var/lib/kvorum': old.dataDirectory,
        './practice': practice.dataDirectory,
        '127.0.0.1:4612': new URL(practice.httpUrl).host,
        '127.0.0.1:4613': practice.endpoint,
        '127.0.0.1:4614': practice.peerAddress,
      });
      return [{ endpoint: practice.endpoint, only: database }, { [database]: newest[database] }];
    });
    await drill('groups.md#go-back-to-a-replaced-group', async (run) => {
      await restored.kill();
      await cluster.restart(group);
      await run(g1, { 'g2=db4.internal:4514': isFirst ? '' : `g2=${g2.peerAddress}` });
      return [isFirst ? g2 : g1, newest];
    });
  },
);

test('a group is recovered, is given up, and returns with a copy that is newer', async () => {
  await using cluster = await GroupCluster.start(2);
  const { g1, g2 } = await fill(cluster, 'g1');
  await cluster.createDatabase('other', 'g2');
  await writeData(g2, 'other', 'first');
  const older = await readData(g1);
  let newer = older;
  await drill('groups.md#a-group-is-lost-for-good', async (run) => {
    await g2.kill();
    await runKvorum(['cluster', 'recover', g2.dataDirectory, '--force', '--yes']);
    await cluster.restart('g2');
    await run(g1, { 'db7.internal:4514': g2.peerAddress });
    await expectData(g1, older);

    // The source of a move keeps its copy while the backup fails.
    const backups = await startBackup(g1);
    await waitForBackup(g2, 'other');
    breakBackup(cluster, backups);
    await cluster.move('shop', 'g2');
    await writeData(g2, 'shop', 'second');
    newer = await readData(g1);
    await g2.kill();
    await run(g1, { g3: 'g1' });
    return [g1, { ...older, other: undefined }];
  });
  await drill('groups.md#undo-the-removal-of-a-group', async (run) => {
    await cluster.restart('g2');
    expect(await run(g1, { 'db4.internal:4514': g2.peerAddress })).toMatch(/^g2 .*\bactive\b/m);
    return [g2, older];
  });
  await waitForFinding(g1, 'COPY_SET_ASIDE');
  await drill('groups.md#copies-that-are-set-aside', async (run) => {
    expect(await run(g1)).toContain('g2 keeps a copy of shop');
    return [g1, older];
  });
  const takeCopyAgain = ['db', 'move', 'shop', '--to', 'g2', '--take-copy', '--yes'];
  await runKvorum([...takeCopyAgain, '--endpoint', g1.endpoint]);
  await expectData(g1, newer);

  await cluster.createDatabase('exported', 'g1');
  const file = join(cluster.group('g1').directory, 'shop-g2.ndjson');
  await runKvorum(['import', file, '--db', 'exported', '--endpoint', g1.endpoint]);
  const { exported, shop } = await readData(g1);
  expect(exported?.entries).toEqual(shop?.entries);
});

/** Puts a file in place of the repository, and returns the repository's new path. */
function breakBackup({ nodes }: GroupCluster, repository: string): string {
  const moved = join(repository, '../moved/');
  for (const node of nodes) node.process.signal('SIGSTOP');
  renameSync(repository, moved);
  writeFileSync(resolve(repository), '');
  for (const node of nodes) node.process.signal('SIGCONT');
  return moved;
}

test('a database comes back from the backup after a drop, and after the loss of its group', async () => {
  await using cluster = await GroupCluster.start(2);
  const { g1, g2 } = await fill(cluster, 'g2');
  await cluster.createDatabase('other', 'g2');
  const values = { 's3://backups/kv': await startBackup(g1) };
  await waitForBackup(g2, 'other');
  await writeData(g2, 'shop', 'second');
  await drill('backup.md#bring-back-a-dropped-database', async (run) => {
    const expected = await readData(g1);
    await runKvorum(['db', 'drop', 'shop', '--yes', '--endpoint', g1.endpoint]);
    await Promise.all([waitForBackup(g1), waitForBackup(g2, 'other')]);
    await run(g1, values);
    return [g1, expected];
  });

  await cluster.move('shop', 'g1');
  await writeData(g2, 'other', 'first');
  await runKvorum(['db', 'quota', 'other', '--size', '1GiB', '--endpoint', g1.endpoint]);
  await drill('groups.md#a-database-has-no-group', async (run) => {
    const expected = await readData(g1);
    await waitForBackup(g2, 'other');
    await loseDisk(g2);
    await cluster.client().groups.remove('g2', { force: true });
    await run(g1, { ...values, '--replace shop': '--replace other' });
    return [g1, expected];
  });
});

test('a database of a lost group starts again without its data', async () => {
  await using cluster = await GroupCluster.start(2);
  const { g1, g2 } = await fill(cluster, 'g2');
  await cluster.createDatabase('empty', 'g1');
  const before = await readData(g1);
  await loseDisk(g2);
  await cluster.client().groups.remove('g2', { force: true });
  await drill('groups.md#start-a-lost-database-empty', async (run) => {
    await run(g1);
    return [g1, { ...before, shop: before['empty'] }];
  });
});

test('a stale g1 reconnects, and loses only its own later writes', async () => {
  await using cluster = await GroupCluster.start(2);
  const { g1, g2 } = await fill(cluster, 'g1');
  const copy = await takeCopy(g1);
  await cluster.restart('g1');
  await cluster.createDatabase('later', 'g2');
  await cluster.move('shop', 'g2');
  for (const database of ['shop', 'later']) await writeData(g2, database, 'second');
  const expected = await readData(g1);
  await writeData(g1, 'default', 'lost');
  await loseDisk(g1, copy);
  await cluster.restart('g1');
  await waitForFinding(g1, 'GROUP_STALE');
  await drill('groups.md#g1-is-stale', async (run) => {
    expect(await run(g1)).not.toContain('#a-group-is-stale');
    return [g1, expected];
  });
});

const metricsToken = 'the-token-for-metrics';

async function hasSealed({ httpUrl }: TestNode): Promise<boolean> {
  const headers = { authorization: `Bearer ${metricsToken}` };
  const response = await fetch(`${httpUrl}/metrics`, { headers });
  return (await response.text()).includes('state="sealed"} 1');
}

/** Restarts `source` behind a proxy, which kills `target` in place of passing on the first bytes after a seal. */
async function killAtSeal(source: TestNode, target: TestNode): Promise<void> {
  const port = Number(target.peerAddress.split(':')[1]);
  async function* forward(chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks) {
      if (await hasSealed(source)) await target.kill();
      yield chunk;
    }
  }
  const proxy = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    void Promise.allSettled([pipeline(near, forward, far), pipeline(far, near)]);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const routes = { [port]: (proxy.address() as AddressInfo).port };
  const { href } = pathToFileURL(join(buildRoot, 'tools/launcher/routes-preload.js'));
  const setRoutes = `process.env.${routesVariable} = '${JSON.stringify(routes)}'`;
  const tokenFile = `${source.dataDirectory}.token`;
  writeFileSync(tokenFile, metricsToken, { mode: 0o600 });
  await source.kill();
  source.args = [...source.args, `--metrics-token-file=${tokenFile}`];
  source.start(['--import', `data:text/javascript,${setRoutes}`, '--import', href]);
  onTestFinished(() => void proxy.close());
}

test('a database that is sealed for a lost group returns to its source', async () => {
  await using cluster = await GroupCluster.start(2);
  const { g1, g2 } = await fill(cluster, 'g1');
  const expected = await readData(g1);
  await killAtSeal(g1, g2);
  await cluster.waitUntilActive();
  await runKvorum(['db', 'move', 'shop', '--to', 'g2', '--no-wait', '--endpoint', g1.endpoint]);
  await waitFor('the seal', () => !g2.isRunning, 60_000);
  expect(await hasSealed(g1)).toBe(true);
  await drill('groups.md#the-destination-of-a-move-is-lost', async (run) => {
    await run(g1);
    return [g1, expected];
  });
});
