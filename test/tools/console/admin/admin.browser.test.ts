/** The Queues, Databases, Signing keys and Backups pages, on one real node. The last test locks it with an admin token. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { openKv } from '../../../../client/index.ts';
import { signToken } from '../../../../client/token.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { TestCluster, TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import { openTestConsole } from '../server/test-console.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const markup = '<img src=x onerror=alert(1)>';
const zoneMs = 5.5 * 3_600_000;
const local = (atMs: number) => new Date(atMs + zoneMs).toISOString().slice(0, 19);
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

async function open(path: string) {
  const backend = connect();
  const served = await serveConsole(backend);
  const page = await browser.open(served.link(path), { timezoneId: 'Asia/Kolkata' });
  const press = async (name: string) =>
    await page.getByRole('button', { name, exact: true }).last().click();
  const fill = async (label: string, text: string) =>
    await page.getByRole('dialog').getByLabel(label, { exact: true }).fill(text);
  return { backend, page, press, fill };
}

test('sends a message, retries one that was given up, and deletes others', async () => {
  const { page, press, fill } = await open('/queues');
  await page.getByText('No messages are queued').waitFor();
  await press('Send message');
  await fill('Queue', 'mail');
  await fill('Value', JSON.stringify({ to: markup }));
  await expectAccessible(page);
  await press('Send');
  const waiting = page.getByRole('table', { name: 'Waiting messages' });
  await waiting.getByText(markup).waitFor();

  await using kv = await openKv({ endpoints });
  await kv.enqueue('doomed', { topic: 'mail', backoffSchedule: [] });
  const seen: unknown[] = [];
  const stop = new AbortController();
  const listening = kv.listenQueue(
    (value) => {
      seen.push(value);
      if (value === 'doomed') throw new Error(markup, { cause: 'no ink' });
    },
    { topic: 'mail', signal: stop.signal },
  );
  await page.getByRole('table', { name: 'Undelivered messages' }).getByText('doomed').waitFor();
  await page.getByText(`Error: ${markup}; caused by no ink`).waitFor();
  stop.abort();
  await listening;
  expect(seen).toEqual([{ to: markup }, 'doomed']);
  await expectAccessible(page);
  await press('Retry');
  await press('Retry 1 message');
  await waiting.getByText('doomed').waitFor();

  await kv.enqueue('unwanted', { topic: 'mail' });
  await waiting.getByRole('row', { name: 'unwanted' }).getByText('Delete').click();
  await press('Delete 1 message');
  await waiting.getByText('unwanted').waitFor({ state: 'detached' });
  expect(await kv.queue('mail').peek()).toMatchObject([{ value: 'doomed' }]);
  await press('Purge');
  await press('Delete all waiting messages');
  await page.getByText('No message is waiting').waitFor();
});

test('creates, adds and removes signing keys, and sends no private key', async () => {
  const { page, press, fill } = await open('/signing-keys');
  let sent = '';
  page.on('request', (request) => void (sent += request.postData() ?? ''));
  await press('New key');
  await fill('Label', markup);
  await press('Create');
  const saved = await page.getByRole('dialog').locator('code').innerText();
  const { d, ...publicKey } = JSON.parse(saved);
  await press('Done');
  await page.getByRole('row', { name: publicKey.kid }).getByText(markup).waitFor();
  await expectAccessible(page);
  await press(`Remove ${publicKey.kid}`);
  await press('Remove key');
  await page.getByText('This database has no signing keys').waitFor();
  await press('Add public key');
  await fill('Public key', saved);
  await press('Add');
  await page.getByText('so it was not sent').waitFor();
  await fill('Public key', JSON.stringify(publicKey));
  await press('Add');
  await page.getByRole('row', { name: publicKey.kid }).waitFor();
  expect([sent.includes(publicKey.x), sent.includes(d)]).toEqual([true, false]);
  const claims = { database: 'default', subject: 'ada', expireIn: 60_000, read: [['a']] };
  await using kv = await openKv({ endpoints, token: await signToken(saved, claims) });
  expect((await kv.get(['a'])).value).toBeNull();
});

test('shows the state of each message, and whether a consumer is connected', async () => {
  await using kv = await openKv({ endpoints });
  const topic = 'jobs';
  await kv.enqueue('first', { topic, orderingKey: markup });
  await kv.enqueue('second', { topic, orderingKey: markup });
  await kv.enqueue('third', { topic });
  await kv.enqueue('fourth', { topic, delay: 600_000 });
  const { page } = await open(`/queues?topic=${topic}`);
  const expectInRow = async (name: string, text: string) =>
    await page.getByRole('row', { name }).getByText(text, { exact: true }).waitFor();
  await expectInRow(topic, 'No consumer');
  await using queue = kv.queue({ topic, concurrency: 1 });
  await queue.receive();
  await expectInRow(topic, 'Consumer connected');
  const states = { first: 'running', second: 'held', third: 'due', fourth: 'delayed' };
  for (const [value, state] of Object.entries(states)) await expectInRow(value, state);
  await expectInRow('second', markup);
  await expectAccessible(page);
  expect(await queue.purge()).toBe(4);
});

test('restores the moment before a deletion as a new database', async () => {
  const { backend, page, press, fill } = await open('/backups');
  await page.getByText('Continuous backup is off').waitFor();
  await using kv = await openKv({ endpoints });
  await kv.set(['precious'], 'kept');
  await kv.enqueue('job', { topic: 'restored' });
  const start = new TestProcess(['backup', 'start', repository, '--endpoint', endpoints.join()]);
  expect(await start.exited).toMatchObject({ code: 0 });
  const newestAfter = async (timeMs: number) =>
    await waitFor('the backup', async () => {
      const { backup } = await backend.cluster().status(endpoints.join(), 5000);
      const newestMs = backup?.restorable?.timeMs ?? 0;
      return newestMs > timeMs ? newestMs : undefined;
    });
  await newestAfter(0);
  // The field takes whole seconds.
  const momentMs = 1000 * Math.ceil(Date.now() / 1000);
  await waitFor('the next second', () => Date.now() > momentMs || undefined);
  await kv.delete(['precious']);
  await newestAfter(momentMs);

  const dialog = page.getByRole('dialog');
  const restore = async (moment: string, name: string) => {
    await fill('Moment', moment.replace(' ', 'T').replace(/:00$/, ''));
    await fill('Name of the new database', name);
    await press('Restore');
  };
  const periods = page.getByRole('table', { name: 'Restorable periods' });
  const first = await periods.getByRole('cell').first().innerText();
  await press('Restore a moment');
  await restore('2001-02-03T04:05:06', 'rescue');
  const refusal = await dialog.getByRole('alert').innerText();
  const next = /next moment that it covers is (\S+ \S+)\.$/.exec(refusal)?.[1] ?? refusal;
  expect([0, 1000]).toContain(Date.parse(next) - Date.parse(first));
  await expectAccessible(page);
  await restore(first, 'default');
  await dialog.getByText(/already exists.*choose another name\.$/).waitFor();
  await restore(first, 'first');
  await page.getByRole('link', { name: 'Open first' }).waitFor();
  await press('Dismiss');
  await page.getByText('Restored.').waitFor({ state: 'detached' });

  const stop = new TestProcess(['backup', 'stop', '--endpoint', endpoints.join()]);
  expect(await stop.exited).toMatchObject({ code: 0 });
  // Another console has never seen the backup run.
  await page.goto((await serveConsole(backend)).link('/backups'));
  await page.getByText('Continuous backup is off').waitFor();
  await press('Restore a moment');
  await restore(local(Date.now() + 60_000), 'last');
  await page.getByText(/0 entries as of.*before the chosen moment/).waitFor();
  await dialog.waitFor({ state: 'detached' });
  await press('Restore a moment');
  await restore(local(momentMs), 'rescue');
  await dialog.waitFor({ state: 'detached' });
  await page
    .getByText(/1 entry as of.*The copy holds back 1 queued message and 0 schedules.*queue release/)
    .waitFor();
  await page.getByRole('link', { name: 'Open rescue' }).click();
  await page.getByRole('row', { name: /precious.*kept/ }).waitFor();
  // The last test lists the backups.
  const again = new TestProcess(['backup', 'start', repository, '--endpoint', endpoints.join()]);
  expect(await again.exited).toMatchObject({ code: 0 });
});

test('creates and drops a database, and creates and revokes tokens', async () => {
  const { page, press, fill } = await open('/databases?db=shop');
  await press('New database');
  await fill('Name', 'Shop');
  await press('Create');
  await page.getByRole('alert').getByText('a-z').waitFor();
  await fill('Name', 'shop');
  await press('Create');
  await page.getByRole('link', { name: 'shop' }).waitFor();
  await press('New token');
  await fill('Label', markup);
  await page.getByRole('dialog').getByLabel('Database').selectOption('shop');
  await press('Create');
  const token = (await page.getByRole('dialog').locator('code').textContent()) ?? '';
  await press('Done');
  await page.getByRole('cell', { name: markup, exact: true }).waitFor();
  await expectAccessible(page);
  await using kv = await openKv({ endpoints, token });
  await kv.set(['in shop'], 1);
  await using shop = await openKv({ endpoints, database: 'shop' });
  expect(await shop.get(['in shop'])).toMatchObject({ value: 1 });

  await press(`Revoke ${markup}`);
  expect(await page.getByRole('dialog').innerText()).toMatch(/Database: shop\s.*token <img/s);
  await press('Revoke token');
  await page.getByText('No tokens').waitFor();
  await press('Drop shop');
  await fill('Type shop to confirm', 'shop');
  await press('Drop database');
  await page.getByRole('link', { name: 'shop' }).waitFor({ state: 'detached' });
  const data = page.getByRole('link', { name: 'Data', exact: true });
  await expect.poll(async () => await data.getAttribute('href')).toBe('/data');
});

test('a dialog asks before it loses a form or a secret, and a double click creates one token', async () => {
  const { backend, page, press, fill } = await open('/signing-keys');
  const questions: string[] = [];
  let answer = false;
  page.on('dialog', (question) => {
    questions.push(question.message());
    void (answer ? question.accept() : question.dismiss());
  });
  const asked = async (count: number) => await expect.poll(() => questions.length).toBe(count);
  const dialog = page.getByRole('dialog');
  await page.getByRole('link', { name: 'Databases' }).click();
  await press('New token');
  await fill('Label', 'twice');
  // The browser does not let a page cancel every Escape in a row.
  for (const count of [1, 2, 3]) {
    await page.keyboard.press('Escape');
    await asked(count);
    await dialog.waitFor();
  }
  await page.mouse.click(2, 2);
  await dialog.getByRole('button', { name: 'Create' }).dblclick();
  await dialog.getByText('Copy it now').waitFor();
  await page.evaluate('history.back()');
  await asked(4);
  expect(questions[3]).toContain('cannot be shown again');
  await dialog.getByText('Copy it now').waitFor();
  answer = true;
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  const { catalog } = backend.cluster();
  const tokens = await catalog.tokens();
  expect(tokens).toMatchObject([{ label: 'twice' }]);
  await catalog.revokeToken(tokens[0].id);

  // With nothing to lose, a dialog stays above the next page.
  await page.getByRole('link', { name: 'Signing keys' }).click();
  await press('New key');
  await page.evaluate('history.back()');
  await expect.poll(async () => await page.title()).toBe('Databases · Kvorum');
  await dialog.getByText('Database: default').waitFor();
});

test('saving one limit keeps another that was set meanwhile', async () => {
  const { backend, page, press, fill } = await open('/databases');
  const { catalog } = backend.cluster();
  const id = randomUUID();
  await catalog.createDatabase({ name: 'limited', id });
  await press('Limits of limited');
  await catalog.setQuota(id, { bytes: 104_858 });
  await fill('Writes per second', '1');
  await press('Save');
  await page.getByRole('row', { name: /limited.*of 102 KiB.*limit 1\/s/ }).waitFor();
  await press('Limits of limited');
  expect(await page.getByLabel('Size in MiB').inputValue()).toBe('0.1');
  await fill('Size in MiB', '0');
  await press('Save');
  await page.getByRole('dialog').getByText('less than one byte').waitFor();
});

test("a database's row counts the requests over its limit", async () => {
  const { backend, page } = await open('/databases');
  const { catalog } = backend.cluster();
  const id = randomUUID();
  await catalog.createDatabase({ name: 'flooded', id });
  await catalog.setQuota(id, { writesPerSecond: 1 });
  const row = page.getByRole('row', { name: /flooded.*limit 1\/s/ });
  expect(await row.textContent()).not.toContain('refused');
  await using kv = await openKv({ endpoints, database: 'flooded', timeoutMs: 1000 });
  await Promise.allSettled(
    Array.from({ length: 20 }, (_, at) =>
      kv
        .atomic()
        .check({ key: [at], versionstamp: null })
        .set([at], at)
        .commit(),
    ),
  );
  await row.getByText(/^\d+ refused$/).waitFor();
});

test('shows usage, limits a database, and creates a token for one prefix', async () => {
  const { backend, page, press, fill } = await open('/databases');
  await backend.cluster().catalog.createDatabase({ name: 'blog', id: randomUUID() });
  await using blog = await openKv({ endpoints, database: 'blog' });
  await blog.set(['posts', 1], new Uint8Array(4096));
  const row = page.getByRole('table', { name: 'Databases' }).getByRole('row', { name: 'blog' });
  await row.getByText(/4\.\d+ KiB/).waitFor();
  await press('Limits of blog');
  await fill('Size in MiB', '0.001');
  await expectAccessible(page);
  await press('Save');
  await row.getByText('Full').waitFor();
  await expect(blog.set(['posts', 2], 1)).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' });

  await press('New token');
  await page.getByRole('dialog').getByLabel('Database').selectOption('blog');
  await fill('Key prefixes', ' posts/ \n\n');
  await fill('Expires in hours', '1');
  await expectAccessible(page);
  await press('Create');
  const token = (await page.getByRole('dialog').locator('code').textContent()) ?? '';
  await press('Done');
  await page.getByRole('cell', { name: 'posts/', exact: true }).waitFor();
  await expectAccessible(page);
  await using narrow = await openKv({ endpoints, token });
  expect((await narrow.get(['posts', 1])).value).toHaveLength(4096);
  await expect(narrow.get(['drafts', 1])).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

test('pages and searches many databases and tokens', async () => {
  const { catalog } = connect().cluster();
  const customers = Array.from({ length: 60 }, async (_, at) => {
    const [name, id] = [`customer-${10 + at}`, String(at).padStart(16, '0')];
    await catalog.createDatabase({ name, id: randomUUID() });
    await catalog.createToken({
      id,
      hash: id.repeat(4),
      tokenKind: 'full',
      database: name,
      label: '',
    });
  });
  await Promise.all(customers);
  const { page, press } = await open('/databases');
  const rowsOf = (name: string) => page.getByRole('table', { name }).locator('tbody tr');
  const pager = page.getByRole('navigation', { name: 'Pages of databases' });
  await expect.poll(() => rowsOf('Databases').count()).toBe(50);
  await expect.poll(() => rowsOf('Tokens').count()).toBe(50);
  await pager.getByText('Next').click();
  await page.getByRole('link', { name: 'customer-69' }).waitFor();
  await page.getByLabel('Search databases').fill('MER-1');
  await page.getByLabel('Search tokens').fill('customer-69');
  await expect.poll(() => rowsOf('Databases').count()).toBe(10);
  await expect.poll(() => rowsOf('Tokens').count()).toBe(1);
  await page.getByLabel('Search databases').fill('nobody');
  await pager.getByText('No databases found').waitFor();
  await expectAccessible(page);

  await press('New token');
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('searchbox').fill('69');
  await dialog.getByLabel('Database').selectOption('customer-69');
  await expectAccessible(page);
  await press('Create');
  await press('Done');
  await expect.poll(() => rowsOf('Tokens').count()).toBe(2);
});

test('a read-only token changes nothing, although the cluster has no admin token', async () => {
  const anyone = await openTestConsole(connect());
  const body = { kind: 'readOnly', database: 'default', label: '' };
  const created = await anyone.request('POST', '/api/catalog/tokens', body);
  const { id, token } = (await created.json()) as { id: string; token: string };
  const { request } = await openTestConsole(connect(token));
  const responses = [
    await request('POST', '/api/catalog/databases', { name: 'new' }),
    await request('POST', '/api/catalog/tokens', { ...body, kind: 'full' }),
    await request('DELETE', '/api/catalog/tokens', { id }),
    await request('POST', '/api/backups/restore', {
      clusterId: 'ab',
      database: 'a',
      name: 'b',
      at: null,
    }),
  ];
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 403, 403]);
  const page = await browser.open((await serveConsole(connect(token))).link('/backups'));
  await page.getByText('This page needs an admin token').waitFor();
  const pages = page.getByRole('navigation', { name: 'Pages' }).getByRole('link');
  expect(await pages.allInnerTexts()).toEqual([
    'Data',
    'Indexes',
    'Queues',
    'Signing keys',
    'Issuers',
  ]);
  await pages.getByText('Issuers').click();
  await page
    .getByRole('alert')
    .getByText(/read-only/)
    .waitFor();
});

test('only an admin token sees backups and tokens, and the last one stays', async () => {
  const anyone = await openTestConsole(connect());
  const create = async (kind: string) => {
    const body = { kind, database: 'default', label: '' };
    const response = await anyone.request('POST', '/api/catalog/tokens', body);
    return (await response.json()) as { id: string; token: string };
  };
  const { page } = await open('/databases');
  await page.getByText('There is no admin token').waitFor();
  const [user, admin] = [await create('full'), await create('admin')];
  await page.getByText('There is no admin token').waitFor({ state: 'detached' });
  const asUser = await openTestConsole(connect(user.token));
  const restore = { clusterId: 'ab', database: 'default', name: 'stolen', at: null };
  const responses = [
    await asUser.request('GET', '/api/catalog'),
    await asUser.request('GET', '/api/catalog/databases'),
    await asUser.request('GET', '/api/catalog/tokens'),
    await asUser.request('GET', '/api/backups'),
    await asUser.request('GET', '/api/backups/repository'),
    await asUser.request('POST', '/api/backups/restore', restore),
  ];
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403, 403]);
  const asAdmin = await openTestConsole(connect(admin.token));
  const revoked = await asAdmin.request('DELETE', '/api/catalog/tokens', { id: admin.id });
  expect(await revoked.text()).toContain('the last admin token');
  expect((await asAdmin.request('GET', '/api/backups/repository')).status).toBe(200);
});
