/** The snippets of `kvorum console`, on two groups with a private CA. The last test locks them with an admin token. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { createCa, issueCertificate } from '../../../../cmd/init/certificates.ts';
import { TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { expectAccessible, useBrowser } from '../support/browser.ts';
import { runSnippet } from './run-snippet.ts';

const directory = mkdtempSync(join(tmpdir(), "kvorum it's $odd-"));
const runtimes = ['Deno', 'Node.js', 'Worker', 'curl'];
const consoles: TestProcess[] = [];
const browser = useBrowser();
let cluster: GroupCluster;
let ca: string;
let link: string;

function write(name: string, text: string) {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const endpoint = () => `https://${cluster.node('g1').endpoint}`;
const originOf = (group: string) => cluster.node(group).httpUrl.replace('http:', 'https:');

async function startConsole(...flags: readonly string[]) {
  const args = [
    'console',
    '--listen=127.0.0.1:0',
    `--endpoint=${endpoint()}`,
    '--tls-ca=ca.pem',
    '--timeout=20s',
  ];
  const running = new TestProcess([...args, ...flags], { cwd: directory });
  consoles.push(running);
  return await waitFor('the console', () => /^http:\S+$/m.exec(running.output)?.[0]);
}

beforeAll(async () => {
  const authority = await createCa(Date.now());
  const { cert, key } = await issueCertificate(authority, {
    nodeName: 'n1',
    hosts: ['127.0.0.1', 'localhost'],
    nowMs: Date.now(),
    days: 1,
  });
  ca = authority.cert;
  write('ca.pem', ca);
  cluster = await GroupCluster.start(2, {
    tls: { certificate: write('cert.pem', cert + ca), key: write('key.pem', key) },
  });
  await cluster.createDatabase('shop', 'g2');
  link = await startConsole();
});

afterAll(async () => {
  await Promise.all([cluster.close(), ...consoles.map(async (each) => await each.kill())]);
  rmSync(directory, { recursive: true });
});

async function open(path: string, base = link) {
  return await browser.open(new URL(path + new URL(base).hash, base).href);
}

async function press(page: Page, ...names: readonly string[]) {
  for (const name of names) await page.getByRole('button', { name, exact: true }).last().click();
}

async function createToken(access: string, prefixes?: string) {
  const page = await open('/databases');
  await press(page, 'Connect to shop', 'New token');
  await page.getByLabel('Access').selectOption(access);
  if (prefixes !== undefined) await page.getByLabel('Key prefixes').fill(prefixes);
  await press(page, 'Create');
  return page;
}

const connect = async (database: string) =>
  await openKv({ endpoints: [endpoint()], tls: { ca }, database });

test('the snippets beside a narrowed token write under its prefix, at the group of its database', async () => {
  const odd = '"\'`$HOME` \\ /%?#&+\né';
  const page = await createToken(
    'full',
    `[${JSON.stringify(odd)}, "..", "", 7, {"$bigint":"7"}, {"$bytes":"ff"}, true]\nother`,
  );
  const key = [odd, '..', '', 7, 7n, Uint8Array.of(255), true, 'kvorum-example'];
  await page
    .getByRole('figure', { name: 'URL' })
    .getByText(`${originOf('g2')}/shop`)
    .waitFor();
  await expectAccessible(page);
  await using kv = await connect('shop');
  for (const runtime of runtimes) {
    expect(`${runtime}: ${await runSnippet(page, runtime, { ca })}`).toContain('hello');
    expect([runtime, (await kv.get(key)).value]).toEqual([runtime, 'hello']);
    await kv.delete(key);
  }
});

test('the snippets beside a read-only token only read', async () => {
  await using kv = await connect('shop');
  await kv.set(['users', 7, 'kvorum-example'], 'stored');
  const page = await createToken('readOnly', 'users/#7/');
  for (const runtime of runtimes)
    expect(`${runtime}: ${await runSnippet(page, runtime, { ca })}`).toContain('stored');
});

test.each(['..', 'v2', 'db', 'metrics'])('the snippets open a database named %s', async (name) => {
  const { token } = await cluster.createDatabase(name, 'g1');
  const page = await open('/databases');
  await press(page, `Connect to ${name}`);
  await using kv = await connect(name);
  for (const runtime of runtimes) {
    expect(`${runtime}: ${await runSnippet(page, runtime, { ca, token })}`).toContain('hello');
    expect([runtime, (await kv.get(['kvorum-example'])).value]).toEqual([runtime, 'hello']);
    await kv.delete(['kvorum-example']);
  }
});

test('the table has each URL, and its actions line up', async () => {
  const page = await open('/databases');
  await page.getByText(`${originOf('g1')}/default`).waitFor();
  await page.getByText(`${originOf('g2')}/shop`).waitFor();
  const leftOf = async (name: string) => (await page.getByLabel(name).boundingBox())?.x;
  expect(await leftOf('Move default')).toBe(await leftOf('Move shop'));
});

test("an admin token gets snippets, and so does a console with only a database's token", async () => {
  const { token } = await cluster.createDatabase('tenant', 'g2');
  expect(await runSnippet(await createToken('admin'), 'curl', { ca })).toContain('hello');
  const page = await open('/data', await startConsole('--token-file', write('token', token)));
  await press(page, 'Connect');
  expect(await runSnippet(page, 'Deno', { ca, token })).toBe('hello');
  await press(page, 'Done');
  await page.getByRole('row', { name: /kvorum-example.*hello/ }).waitFor();
});
