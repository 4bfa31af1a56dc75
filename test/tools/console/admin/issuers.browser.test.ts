/** The Issuers page, and the programs for a page that use an issuer. One node, and a mock provider that also serves the page. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { connectToCluster } from '../../../../tools/console/index.ts';
import { root } from '../../../system/clients/client-process.ts';
import { runCommand } from '../../../cmd/run-command.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { makeKey, signClaims } from '../../../support/signing.ts';
import { expectAccessible, serveConsole, useBrowser } from '../support/browser.ts';

const key = makeKey('key');
const keys = JSON.stringify({ keys: [{ ...JSON.parse(key.stored.publicKey), kid: 'key' }] });
const browser = useBrowser();
let cluster, origin, script;
let isProviderDown = false;

const site = createServer(({ url }, response) => {
  const [type, text] = {
    '/.well-known/openid-configuration': [
      'application/json',
      JSON.stringify({ issuer: origin, jwks_uri: `${origin}/jwks` }),
    ],
    '/jwks': ['application/json', keys],
    '/main.js': ['text/javascript', script],
  }[url] ?? ['text/html', '<!doctype html><body><script type="module" src="/main.js"></script>'];
  response.writeHead(isProviderDown ? 503 : 200, { 'content-type': type }).end(text);
});

beforeAll(async () => {
  await once(site.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${site.address().port}`;
  cluster = await TestCluster.start(1, { nodeOptions: [`--cors-origins=${origin}`] });
});

afterAll(async () => {
  site.close().closeAllConnections();
  await cluster.close();
});

const kvorum = (...args) => runCommand([...args, `--endpoint=${cluster.node('n1').endpoint}`]);
const sign = (claims) =>
  signClaims(key.privateKey, { iss: origin, aud: 'app', sub: 'ada', exp: 4e9, ...claims });

async function statusOf(claims) {
  const url = `${cluster.node('n1').httpUrl}/v2/json/list?prefix=users/ada`;
  const response = await fetch(url, { headers: { authorization: `Bearer ${sign(claims)}` } });
  await response.arrayBuffer();
  return response.status;
}

async function open(path) {
  const endpoints = [cluster.node('n1').endpoint];
  const backend = connectToCluster({ endpoints, timeoutMs: 20_000 }, new SystemClock());
  onTestFinished(() => backend.close());
  const page = await browser.open((await serveConsole(backend)).link(path));
  const press = (name) => page.getByRole('button', { name, exact: true }).last().click();
  const field = (label) => page.getByRole('dialog').getByLabel(label, { exact: true });
  const save = async () => {
    await press('Save');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  };
  return { page, press, field, save };
}

test('adds an issuer by discovery, edits its rules, and removes it', async () => {
  const { page, press, field, save } = await open('/issuers');
  await page.getByText('trusts no issuer').waitFor();
  await press('New issuer');
  await field('Issuer').fill(origin);
  await field('Audiences').fill('app\n');
  await field('May read').fill('users/$sub\nteams/$user_metadata.team');
  await field('Require').fill('sts>1');
  await press('Save');
  await page.getByText('Require: write field=value').waitFor();
  await field('Require').fill('sts=active\nclient_id=null');
  await field('Refuse').fill('is_anonymous=true');
  await press('Save');
  await page.getByText('users can edit the claim "user_metadata.team"').waitFor();
  await field('Trusted claims').fill('user_metadata.team');
  await expectAccessible(page);
  await save();
  await page.getByText(`1 key, fetched from ${origin}/jwks`).waitFor();
  await expectAccessible(page);
  const all = [{ sts: 'active' }, { sts: 'pending' }, { sts: 'active', is_anonymous: true }];
  expect(await Promise.all(all.map(statusOf))).toEqual([200, 401, 401]);

  for (const name of ['Databases', 'Signing keys']) {
    await page.getByRole('link', { name }).click();
    await page.getByRole('heading', { name, level: 1 }).waitFor();
    await page.getByRole('link', { name: '1 issuer' }).waitFor();
    await expectAccessible(page);
    await page.getByRole('link', { name: '1 issuer' }).click();
  }
  await press(`Edit ${origin}`);
  for (const label of ['Require', 'Refuse']) await field(label).fill('');
  await field('Admit pending sessions').check();
  await save();
  await page.getByText('Also admits').waitFor();
  expect(await Promise.all(all.map(statusOf))).toEqual([200, 200, 401]);
  await press(`Remove ${origin}`);
  await press('Remove issuer');
  await page.getByText('trusts no issuer').waitFor();
  expect(await statusOf({ sts: 'active' })).toBe(401);
});

test('an edit keeps fixed keys and odd settings, and overwrites no other change', async () => {
  const { page, press, field, save } = await open('/issuers');
  let sent = '';
  page.on('request', (request) => void (sent += request.postData() ?? ''));
  await press('New issuer');
  await field('Issuer').fill('fixed');
  await field('Audiences').fill('app');
  await field('May read').fill('[]\n["$https://a.example/b", "", 7, "$$%24"]');
  await field('Require').fill('{"a":"true","b":"x, y","c=d":1,"e":"","f":"x\\ny"}');
  await field('Keys').selectOption('fixed');
  await field('Public keys').fill(key.privateKey);
  await press('Save');
  await page.getByText('so it was not sent').waitFor();
  await field('Public keys').fill(keys);
  await save();
  expect(sent).not.toContain(JSON.parse(key.privateKey).d);
  const before = (await kvorum('issuer', 'list', '--output=json')).stdout;
  expect(JSON.parse(before)).toMatchObject([{ keyIds: ['key'], require: { a: 'true', 'c=d': 1 } }]);
  await press('Edit fixed');
  await save();
  expect((await kvorum('issuer', 'list', '--output=json')).stdout).toBe(before);

  await press('Edit fixed');
  const other = ['--audience=app', '--read=a', '--require=b=1', `--keys-url=${origin}/jwks`];
  expect((await kvorum('issuer', 'set', 'fixed', ...other)).code).toBe(0);
  await press('Save');
  await page.getByText('changed or removed meanwhile').waitFor();
  await press('Cancel');
  await page.getByText('b=1', { exact: true }).waitFor();
  await press('New issuer');
  await field('Issuer').fill('fixed');
  await press('Save');
  await page.getByText('already trusts this issuer').waitFor();
});

test('warns of a failing provider, saves meanwhile, and keeps the card when a refresh fails', async () => {
  expect((await kvorum('issuer', 'set', origin, '--audience=app', '--read=users/$sub')).code).toBe(
    0,
  );
  isProviderDown = true;
  onTestFinished(() => void (isProviderDown = false));
  const { page, press, field, save } = await open('/issuers');
  const card = page.getByRole('region', { name: origin });
  await card.getByText(/cannot fetch the provider’s keys.*503/).waitFor();
  const { stdout: token } = await kvorum('token', 'create', '--output=raw');
  const own = connectToCluster(
    { endpoints: [cluster.node('n1').endpoint], token: token.trim(), timeoutMs: 20_000 },
    new SystemClock(),
  );
  onTestFinished(() => own.close());
  const confined = await browser.open((await serveConsole(own)).link('/issuers'));
  await confined.getByText(/will be refused\. An admin token shows the cause/).waitFor();
  await confined.close();
  await press(`Edit ${origin}`);
  await field('Require').fill('aal=aal2');
  await field('May write').fill('/');
  await page.getByRole('dialog').getByText('change and delete the whole database').waitFor();
  await save();
  await card.getByText('change and delete the whole database').waitFor();
  expect([await statusOf({}), await statusOf({ aal: 'aal2' })]).toEqual([401, 200]);
  await page.route(/\/api\/issuers/, async (route) => await route.abort());
  await page.getByText('This may be out of date').waitFor();
  expect([await card.count(), await page.getByText('trusts no issuer').count()]).toEqual([1, 0]);
  expect((await kvorum('issuer', 'remove', origin)).code).toBe(0);
});

/** Opens the program that Connect shows for `runtime`, as the user `sub`. `main` makes an entry point of its text. */
async function openProgram(runtime, sub, main = (text) => text) {
  const rights = ['--read=users/$sub', '--write=users/$sub'];
  expect((await kvorum('issuer', 'set', origin, '--audience=app', ...rights)).code).toBe(0);
  const { page, press } = await open('/databases');
  await press('Connect to default');
  await press(runtime);
  await expectAccessible(page);
  const text = await page.locator('dialog figure pre').last().innerText();
  const auth = `const userId = "${sub}", getToken = async () => "${sign({ sub })}", useAuth = () => ({ userId, getToken });`;
  const { outputFiles } = await build({
    stdin: { contents: main(text.replace(/.*auth\.js.*/, auth)), loader: 'jsx', resolveDir: root },
    alias: {
      'kvorum-web': join(root, 'dist/web/index.js'),
      'kvorum-web/react': join(root, 'dist/web/react.js'),
    },
    bundle: true,
    format: 'esm',
    jsx: 'automatic',
    write: false,
  });
  script = outputFiles[0].text;
  return await browser.open(origin);
}

const storedFor = async (sub) => (await kvorum('kv', 'get', `users/${sub}/kvorum-example`)).stdout;

test("the program for a page writes with its user's token", async () => {
  await (await openProgram('Page', 'bob')).getByText('hello').waitFor();
  expect(await storedFor('bob')).toContain('hello');
});

test("the program for React follows its user's entry", async () => {
  const render = `import { createRoot } from "react-dom/client"; createRoot(document.body).render(<App />);`;
  const page = await openProgram('React', 'eve', (text) => text + render);
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'hello' }).waitFor();
  expect(await storedFor('eve')).toContain('hello');
});

test('the program for React shows why it cannot reach the nodes', async () => {
  // This is all that a page learns of a refusal by CORS.
  const refuse = 'globalThis.fetch = () => Promise.reject(new TypeError("Failed to fetch"));';
  const render = `import { createRoot } from "react-dom/client"; createRoot(document.body).render(<App />);`;
  const page = await openProgram('React', 'eve', (text) => `${refuse}\n${text}\n${render}`);
  expect(await page.getByRole('alert').innerText()).toContain(`--cors-origins ${origin}`);
});
