/** Running programs go on with the restored data when their database is replaced. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { denoPath } from '../clients/client-process.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';

const token = 'the-token-of-the-token-file';
const denoProgram = `
  const kv = await Deno.openKv(Deno.args[0]);
  for await (const [{ value }] of kv.watch([['state']])) await kv.set(['deno saw'], value);`;

const until = async (check: () => unknown) => await vi.waitFor(check, { timeout: 30_000 });

test('reads, writes, watches, feeds and consumers follow a replacement of the default database', async () => {
  await using cluster = await TestCluster.start(3, { token });
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const env = { KVORUM_ENDPOINT: endpoints.join(',') };
  const kvorum = async (...args: string[]) => await runKvorum(args, env);
  const file = join(cluster.directory, 'good.kvbackup');
  await using kv = await openKv({ endpoints });
  await kv.set(['state'], 'good');
  await kv.enqueue('saved');
  await kvorum('backup', 'save', file, '--db', 'default');
  const { versionstamp: since } = await kv.set(['state'], 'damaged');

  const deno = spawn(denoPath, ['eval', '--unstable-kv', denoProgram, cluster.node('n2').httpUrl], {
    env: {
      DENO_KV_ACCESS_TOKEN: token,
      DENO_NO_UPDATE_CHECK: '1',
      DENO_DIR: join(cluster.directory, 'deno'),
    },
    stdio: 'ignore',
  });
  onTestFinished(() => void deno.kill());
  const seen = { watch: [] as unknown[], feed: [] as string[], queue: [] as unknown[] };
  void kv.listenQueue((message) => void seen.queue.push(message));
  void (async () => {
    for await (const [entry] of kv.watch([['state']])) seen.watch.push(entry.value);
  })();
  void (async () => {
    for await (const event of kv.changes({ prefix: ['feed'] }, { since }))
      if (event.kind !== 'progress')
        seen.feed.push(event.kind === 'resync' ? event.reason : event.kind);
  })();
  const expectState = async (value: string) =>
    await until(async () => {
      expect([seen.watch.at(-1), (await kv.get(['deno saw'])).value]).toEqual([value, value]);
    });
  await expectState('damaged');

  const written: string[] = [];
  const stop = new AbortController();
  const writing = (async () => {
    while (!stop.signal.aborted)
      written.push((await kv.set(['n', written.length], 1)).versionstamp);
  })();
  await kvorum('backup', 'restore', file, '--replace', 'default');
  const countAtEnd = written.length;
  await expectState('good');
  stop.abort();
  await writing;
  await using old = await openKv({ endpoints, database: 'default-old' });
  const stored: string[] = [];
  for await (const entry of old.list({ prefix: ['n'] })) stored.push(entry.versionstamp);
  expect(stored.length).toBeLessThanOrEqual(countAtEnd + 1);
  for await (const entry of kv.list({ prefix: ['n'] })) stored.push(entry.versionstamp);
  expect(stored).toEqual(written);

  await until(() => expect(seen.feed).toEqual(['replaced']));
  await kv.atomic().set(['state'], 'better').set(['feed', 1], 1).enqueue('new').commit();
  await expectState('better');
  await until(() =>
    expect(seen).toMatchObject({ feed: ['replaced', 'commit'], queue: ['saved', 'saved', 'new'] }),
  );
  expect(cluster.nodes.map(({ log }) => log).join('')).toMatch(
    /database\.replace.*"name":"default"/,
  );

  await kvorum('backup', 'save', file, '--db', 'default-old');
  const directory = join(cluster.directory, 'restored');
  expect((await kvorum('backup', 'restore', file, '--data', directory)).stderr).toContain(
    'without a token',
  );

  const undo = ['db', 'replace', 'default', '--with', 'default-old'];
  await kvorum(...undo);
  await expect(kvorum(...undo)).rejects.toMatchObject({ code: 3 });
  await expectState('damaged');
});
