/** Every kind of client uses one database through g2, while it moves between three groups and while they fail. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { backupMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web/open-kv.ts';
import { Watch } from '../../../protos/gen/datapath.ts';
import { denoPath } from '../clients/client-process.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { loadReleasedClients } from '../../support/cluster/released-build.ts';
import { hashOf } from '../../support/rpc/catalog-fixture.ts';

const run = promisify(execFile);
/** Deno retries forever, and would outlive a test that fails. */
const ended = new AbortController();

let cluster: GroupCluster;
let token = '';
let url = '';

beforeAll(async () => {
  cluster = await GroupCluster.start(3);
  ({ token } = await cluster.createDatabase('shop', 'g1'));
  url = cluster.node('g2').httpUrl;
});
afterAll(async () => {
  ended.abort();
  await cluster.close();
});

async function json(path: string, body?: string, bearer = token): Promise<Response> {
  const headers = { authorization: `Bearer ${bearer}` };
  return await fetch(`${url}/v2/json/${path}`, { headers, ...(body && { method: 'POST', body }) });
}

/** Counts until the key `stop` exists. Each step must show in a get, a list and a watch. Deno runs its source too. */
async function count(
  kv: Pick<Kv, 'atomic' | 'get' | 'list' | 'watch'>,
  name: string,
): Promise<number> {
  const key = ['counts', name, 0];
  const watch = kv.watch([key]).getReader();
  // oxlint-disable-next-line unicorn/consistent-function-scoping -- it must be part of this function's source
  const numberOf = (entry?: { value: unknown }): number => Number(entry?.value?.valueOf() ?? 0);
  let steps = 0;
  while ((await kv.get(['stop'])).value === null) {
    steps += 1;
    const write = kv.atomic().sum(key, 1n).sum(['total'], 1n);
    // Deno refuses to enqueue over KV Connect.
    await (name === 'deno' ? write : write.enqueue(`${name} ${steps}`)).commit();
    const seen = [numberOf(await kv.get(key))];
    for await (const entry of kv.list({ prefix: ['counts', name] })) seen.push(numberOf(entry));
    let watched = steps - 1;
    while (watched === steps - 1) watched = numberOf((await watch.read()).value?.[0]);
    if ([...seen, watched].join() !== [steps, steps, steps].join())
      throw new Error(`${name} saw ${seen.join()} and ${watched} at step ${steps}`);
  }
  await watch.cancel();
  return steps;
}

/** Returns the value of an expression over `kv`. */
async function inDeno(expression: string, bearer = token): Promise<number> {
  const script = `const kv = await Deno.openKv('${url}'); console.log(String(${expression})); Deno.exit();`;
  const env = { DENO_KV_ACCESS_TOKEN: bearer, DENO_NO_UPDATE_CHECK: '1' };
  return Number(
    (await run(denoPath, ['eval', '--unstable-kv', script], { env, signal: ended.signal })).stdout,
  );
}

async function countInJson(): Promise<number> {
  for (let steps = 0; ; steps++) {
    const stop = await json('keys/stop');
    expect(`${stop.status} ${await stop.text()}`).toMatch(/^(200|404) /);
    if (stop.ok) return steps;
    const response = await json('increment/json', '1');
    expect(`${response.status} ${await response.text()}`).toMatch(/^200 /);
  }
}

test('no call fails, and each write is applied once, across moves and outages of other groups', async () => {
  const options = { endpoints: [cluster.node('g2').endpoint], token };
  const released = {};
  onTestFinished(() => Object.values(released).forEach((kv) => kv.close()));
  for (const [version, client] of await loadReleasedClients())
    released[version] = await client.openKv(options);
  await using today = await openKv(options);
  await using web = await openWebKv({ endpoints: [url], token });
  const clients = Object.entries({ ...released, today, web });
  const keys = [
    ['json'],
    ...['deno', ...clients.map(([name]) => name)].map((name) => ['counts', name, 0]),
  ];
  const read = async () =>
    (await today.getMany(keys)).map(({ value }) => Number(value?.valueOf() ?? 0));
  const messages = new Set<unknown>();
  const consuming = released['0.6.0'].listenQueue((message) => void messages.add(message));
  const counting = Promise.all([
    countInJson(),
    inDeno(`await (${String(count)})(kv, 'deno')`),
    ...clients.map(async ([name, kv]) => await count(kv, name)),
  ]);
  const progress = async () => [...(await read()), messages.size];
  const awaitProgress = async (): Promise<void> => {
    const before = await progress();
    const stuck = async () =>
      (await progress()).flatMap((now, at) =>
        now < (before[at] ?? 0) + 3 ? [keys[at] ?? 'consumer'] : [],
      );
    await expect.poll(stuck).toEqual([]);
  };
  const disturb = async (): Promise<void> => {
    await awaitProgress();
    // Between two other groups, to the entry's own, and away from it.
    for (const group of ['g3', 'g2', 'g1']) {
      await cluster.move('shop', group);
      await awaitProgress();
    }
    await cluster.kill('g3');
    await awaitProgress();
    await cluster.restart('g3');
    await today.set(['stop'], true);
  };
  const [counts] = await Promise.race([
    Promise.all([counting, disturb()]),
    consuming.then(() => expect.unreachable('the consumer ended')),
  ]);
  expect(await read()).toEqual(counts);
  const total = counts.slice(1).reduce((sum, steps) => sum + steps, 0);
  expect((await today.get(['total'])).value?.valueOf()).toBe(BigInt(total));
  await expect.poll(() => messages.size).toBe(total - counts[1]);
});

test('at a move, a KV Connect watch continues, and server-sent events ask to reconnect at once', async () => {
  const database = await cluster.createDatabase('events', 'g1');
  const events = await json('watch/key', undefined, database.token);
  const watch = await fetch(`${url}/v2/watch`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${database.token}`,
      'x-denokv-version': '3',
      'x-denokv-database-id': database.id,
    },
    body: Buffer.from(Watch.encode({ keys: [{ key: encodeKey(['key']) }] }).finish()),
  });
  await cluster.move('events', 'g3');
  expect(await events.text()).toMatch(/retry: 10\nevent: failure\n.*DATABASE_MOVING/);
  await using kv = await openWebKv({ endpoints: [url], token: database.token });
  await kv.set(['key'], 'after the move');
  let frames = '';
  for await (const text of watch.body?.pipeThrough(new TextDecoderStream()) ?? [])
    if ((frames += text).includes('after the move')) break;
  expect(frames).toContain('after the move');
});

test("the owner enforces the limits of the client's token", async () => {
  await cluster.client().catalog.createToken({
    id: '1'.repeat(16),
    hash: hashOf('reader'),
    tokenKind: 'readOnly',
    database: 'shop',
    label: '',
  });
  expect((await json('list/counts', undefined, 'reader')).status).toBe(200);
  expect((await json('increment/n', '1', 'reader')).status).toBe(403);
  expect((await json('increment/n', '1', 'wrong')).status).toBe(401);
});

test('large responses and a backup come from the owner, which audits the client', async () => {
  const large = await cluster.createDatabase('large', 'g3');
  await using kv = await openWebKv({ endpoints: [url], token: large.token });
  await Promise.all(
    Array.from({ length: 40 }, async (_, at) => await kv.set([at], 'x'.repeat(60_000))),
  );
  const values = 'await Array.fromAsync(kv.list({ prefix: [] }), ({ value }) => value)';
  expect(await inDeno(`(${values}).join('').length`, large.token)).toBe(2_400_000);

  const file = `${cluster.group('g2').directory}/large.backup`;
  await run(process.execPath, [
    program,
    'backup',
    'save',
    file,
    '--db=large',
    `--endpoint=${cluster.node('g2').endpoint}`,
  ]);
  const audited = (group: string) =>
    cluster
      .node(group)
      .log.split('\n')
      .filter((line) => line.includes(backupMethods.Save.audit));
  await expect.poll(() => audited('g3')).toEqual([expect.stringContaining('127.0.0.1')]);
  expect(audited('g2')).toEqual([]);
});

test('while the first group is down, only its databases fail, with an error that names it', async () => {
  const [lost, kept] = [
    await cluster.createDatabase('lost', 'g1'),
    await cluster.createDatabase('kept', 'g3'),
  ];
  await cluster.kill('g1');
  expect((await json('increment/n', '1', kept.token)).status).toBe(200);
  const response = await json('keys/n', undefined, lost.token);
  expect(response.status).toBe(503);
  expect(await response.text()).toContain('group g1 is unavailable');
});
