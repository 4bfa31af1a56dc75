/** History and undo on one real node with continuous backup. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { openKv } from '../../../../client/index.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { runCommand } from '../../../cmd/run-command.ts';
import { FakeIo } from '../../../cmd/fake-io.ts';
import { TestCluster, TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import { range } from '../data/data-console.ts';
import { openTestConsole } from '../server/test-console.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const repository = mkdtempSync(join(tmpdir(), 'kvorum-console-'));
let cluster: TestCluster;
let endpoints: string[];

beforeAll(async () => {
  cluster = await TestCluster.start(1);
  endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
});

afterAll(async () => {
  await cluster.close();
  rmSync(repository, { recursive: true, force: true });
});

const browser = useBrowser();

function connect(token?: string) {
  const backend = connectToCluster({ endpoints, token, timeoutMs: 20_000 }, new SystemClock());
  onTestFinished(() => backend.close());
  return backend;
}

test('previews and undoes a burst of deletes, and keeps a later write', async () => {
  const backend = connect();
  const link = (await serveConsole(backend)).link('/data?prefix=orders&history=1');
  const page = await browser.open(link, { timezoneId: 'Asia/Kolkata' });
  const press = async (name: string) =>
    await page.getByRole('button', { name, exact: true }).click();
  const dialog = page.getByRole('dialog');
  await page.getByLabel('From', { exact: true }).fill('2020-01-01T00:00');
  await page.getByLabel('To', { exact: true }).fill('2020-01-02T00:00');
  await press('Preview undo');
  await dialog
    .getByRole('alert')
    .getByText(/backup.*Nothing was written/)
    .waitFor();
  expect(await dialog.getByRole('button').allTextContents()).toEqual(['Cancel']);
  await press('Cancel');

  await using kv = await openKv({ endpoints });
  for (const id of range(40))
    await kv.atomic().set(['orders', id], id).set(['byId', id], id).commit();
  const start = new TestProcess(['backup', 'start', repository, '--endpoint', endpoints.join()]);
  expect(await start.exited).toMatchObject({ code: 0 });
  // A span begins at a whole second, which the backup must cover.
  await waitFor('the backup', async () => {
    const { backup } = await backend.cluster().status(endpoints.join(), 5000);
    return Date.now() > (backup?.lastFull?.timeMs ?? Infinity) + 2000 || undefined;
  });
  for (const id of range(30))
    await kv.atomic().delete(['orders', id]).delete(['byId', id]).commit();
  await kv.set(['orders', 0], 'later');

  await press('Refresh');
  await press('Select these deletes');
  await expectAccessible(page);
  await press('Preview undo');
  await dialog.getByText('This would undo 58 keys. Left unchanged: 2 keys.').waitFor();
  await dialog.getByText('written again since').click();
  await dialog.getByRole('region', { name: 'Left unchanged' }).getByText('"orders"').waitFor();
  await dialog.getByRole('region', { name: 'Outside the prefix' }).getByText('29 keys').waitFor();
  await expectAccessible(page);
  await dialog.getByLabel('Also undo commits in part').click();
  await dialog.getByText('This would undo 59 keys.').waitFor();
  expect((await kv.get(['orders', 1])).value).toBeNull();

  await press('Undo 59 keys');
  await dialog.getByText('Undid 59 keys. Left unchanged: 1 key.').waitFor();
  await expectAccessible(page);
  const entries = await kv.getMany([
    ['orders', 0],
    ['orders', 29],
    ['byId', 0],
  ]);
  expect(entries.map(({ value }) => value)).toEqual(['later', 29, 0]);
  await page.reload();
  await press('Show details');
  await dialog.getByText('Undid 59 keys.').waitFor();
  await press('Close');
});

test('a narrowed token learns nothing of other keys, and starts no undo', async () => {
  await using kv = await openKv({ endpoints });
  await kv.atomic().set(['users', 'ada', 'a'], 1).set(['users', 'secret', 'a'], 2).commit();
  const endpoint = ['--endpoint', endpoints.join()];
  const run = async (line: string, io = new FakeIo()) =>
    await runCommand([...line.split(' '), ...endpoint], { io });
  await run('kv delete --start users/a --end users/secret/b --yes');
  await kv.set(['users', 'ada', 'b'], 3);
  const token = (await run('token create --prefix users/ada --output raw')).stdout.trim();
  const narrowed = async (line: string) =>
    await run(line, Object.assign(new FakeIo(), { environment: { DENO_KV_ACCESS_TOKEN: token } }));

  for (const line of ['history users/ada/a', 'history --prefix users/ada', 'size users/ada']) {
    const { code, stdout } = await narrowed(`kv ${line} --json`);
    expect({ line, code }).toEqual({ line, code: 0 });
    expect(stdout).toContain('"ada"');
    expect(stdout).not.toContain('secret');
  }
  for (const line of ['history users/secret/a', 'history --prefix users', 'size users', 'size'])
    expect(await narrowed(`kv ${line}`)).toMatchObject({ code: 5, stdout: '' });

  const { request } = await openTestConsole(connect(token));
  const undo = { prefix: 'users/ada', fromMs: 0, toMs: 1, only: null, isPartial: false };
  const responses = [
    await request('GET', '/api/history/prefix?prefix=users/ada'),
    await request('GET', '/api/history/prefix?prefix=users'),
    await request('GET', '/api/history/key?key=users/secret/a'),
    await request('POST', '/api/history/undo', undo),
  ];
  expect(responses.map(({ status }) => status)).toEqual([200, 403, 403, 403]);
});
