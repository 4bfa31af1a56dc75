/** A narrowed token on a real cluster, through every kind of client. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import type * as Web from '../../../client/web.ts';
import { run } from '../interop/tools.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { denoPath, root } from './client-process.ts';
import { runKvorum } from '../../support/cluster/command.ts';

let cluster: TestCluster;
let [url, endpoint, token] = ['', '', ''];

async function kvorum(line: string): Promise<string> {
  const args = [...line.split(' '), '--timeout=30s', `--endpoint=${endpoint}`];
  return (await runKvorum(args)).stdout.trim();
}

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  ({ httpUrl: url, endpoint } = await cluster.waitForFollower());
  await kvorum('index create ada_notes --on users/ada/ --field title --unique');
  await kvorum('index create everyone --on users/ --field title');
  token = await kvorum(
    'token create --prefix users/ada --prefix everyone --prefix later --expire-in 1h --output raw',
  );
});
afterAll(async () => await cluster.close());

test('unmodified Deno', async () => {
  const script = `
    const kv = await Deno.openKv('${url}');
    const key = ['users', 'ada', 'deno'];
    const watch = kv.watch([key]).getReader();
    await watch.read();
    await kv.set(key, { title: 'deno' });
    console.log(JSON.stringify([
      (await watch.read()).value[0].value.title,
      (await kv.get(['ada_notes', 'deno'])).value.title,
      (await Array.fromAsync(kv.list({ prefix: ['users', 'ada'] }))).length,
      await kv.get(['users', 'adam']).catch(String),
      await kv.set(['users', 'adam'], 1).catch(String),
    ]));
    Deno.exit();`;
  const environment = {
    DENO_KV_ACCESS_TOKEN: token,
    DENO_NO_UPDATE_CHECK: '1',
    DENO_DIR: join(cluster.directory, 'deno'),
  };
  const { stdout } = await run(denoPath, ['eval', '--no-config', '--unstable-kv', script], {
    environment,
  });
  const refusal: unknown = expect.stringContaining("token's prefixes");
  expect(JSON.parse(String(stdout))).toEqual(['deno', 'deno', 1, refusal, refusal]);
});

test.each(['main', 'web'])('the %s client', async (name) => {
  const web = (await import(join(root, 'dist/web/index.js'))) as typeof Web;
  const kv = await (name === 'web'
    ? web.openKv({ endpoints: url, token })
    : openKv({ endpoints: [endpoint], token }));
  const key = ['users', 'ada', name];
  const watch = kv.watch([key]).getReader();
  await watch.read();
  await kv.set(key, { title: name });
  expect((await watch.read()).value?.[0].value).toEqual({ title: name });
  await watch.cancel();
  expect((await kv.get(['ada_notes', name])).value).toEqual({ title: name });
  for (const bytes of [100_000, 1_000_000]) {
    await kv.setBlob([...key, 'photo'], new Uint8Array(bytes));
    expect((await kv.getBlob([...key, 'photo'])).value).toHaveLength(bytes);
  }
  await kv.deleteBlob([...key, 'photo']);
  const denied = { code: 'PERMISSION_DENIED' };
  await expect(kv.get(['everyone', name])).rejects.toMatchObject(denied);
  await expect(kv.set(['users', 'adam'], 1)).rejects.toMatchObject(denied);
  await expect(kv.list({ prefix: ['users'] }).next()).rejects.toMatchObject(denied);
  await kv.transaction(async (tx) => {
    const entries = await tx.getMany(Array.from({ length: 101 }, (_, at) => [...key, at]));
    tx.set([...key, 'count'], entries.length);
  });
  await expect(kv.transaction((tx) => tx.get(['users', 'adam']))).rejects.toMatchObject(denied);
  await expect(kv.enqueue(1)).rejects.toMatchObject(denied);
  kv.close();
});

test('a watch ends when an index of other entries takes the name of its key (Y-10)', async () => {
  const kv = await openKv({ endpoints: [endpoint], token });
  await kv.set(['users', 'ada', 'early'], { title: 'early' });
  const watch = kv
    .watch([
      ['ada_notes', 'early'],
      ['later', 'early'],
    ])
    .getReader();
  await watch.read();
  const next = watch.read().catch((error: unknown) => error);
  await kvorum('index create later --on users/ --field title');
  expect(await next).toMatchObject({ code: 'PERMISSION_DENIED' });
  kv.close();
});
