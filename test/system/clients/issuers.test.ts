/** The tokens of a real provider (U-6) in every front end. g2 owns the database, and g1 relays. Each test continues from the one before. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { openIdProvider } from '../../support/openid-provider.ts';
import { makeKey, signClaims } from '../../support/signing.ts';
import { root } from './client-process.ts';
import { key, openClient, readInDeno, reads } from './front-ends.ts';

const groups = ['g1', 'g2'];
const audience = 'https://kv.example';
const [first, second] = [makeKey('first', 'RS256'), makeKey('second', 'RS256')];
const value = 'green tea';
const untrusted = 'no database trusts';
let cluster, shop, admin, provider, firstToken, secondToken;

const at = (group, token) => ({ node: cluster.node(group), token, databaseId: shop.id });

async function kvorum(token, line) {
  const environment = { DENO_KV_ACCESS_TOKEN: token, KVORUM_ENDPOINT: cluster.node('g1').endpoint };
  const io = Object.assign(new FakeIo(), { environment });
  const { code, stdout, stderr } = await runCommand([...line.split(' '), '--timeout=60s'], { io });
  return `${code} ${stdout}${stderr}`.trim();
}

const trust = (token, more = '') =>
  kvorum(
    token,
    `issuer set ${provider.issuer} --db shop --audience ${audience} --read users/$sub --write users/$sub${more}`,
  );

async function expectEverywhere(token, expected) {
  const callers = groups.map((group) => at(group, token));
  const results = await Promise.all(
    callers.flatMap((caller) =>
      Object.values(reads).map((read) => read(caller).then(String, String)),
    ),
  );
  for (const result of [...results, ...(await readInDeno(callers, cluster.group('g1').directory))])
    expect(result).toContain(expected);
}

beforeAll(async () => {
  [cluster, provider] = await Promise.all([GroupCluster.start(2), openIdProvider()]);
  await provider.start(first);
  shop = await cluster.createDatabase('shop', 'g2');
  admin = /^0 (\S+)/.exec(await kvorum('', 'token create --admin --output raw'))[1];
});
afterAll(async () => await Promise.all([cluster.close(), provider.stop()]));

test('only an admin may give a URL, and a prefix that lost its claim to the shell is refused', async () => {
  expect(await trust(shop.token)).toContain('needs an admin token');
  for (const prefix of ['users/', 'orgs//users'])
    expect(await trust(admin, ` --write ${prefix}`)).toMatch(/^2 .*single quotes/);
  expect(await trust(admin, ` --keys-url ${provider.issuer}/absent`)).toContain('HTTP status 404');
  expect(await kvorum(shop.token, 'issuer list --output json')).toBe('0 []');
  expect(await trust(admin)).toMatch(/^0 .*keys: first$/);
  expect(await kvorum(shop.token, 'issuer list')).toMatch(/users\/\$sub\/ +1 from http/);
});

test('a user signs in, and reaches their own data', async () => {
  firstToken = await provider.signIn('ada', audience);
  await (await openClient('web', at('g1', firstToken))).set(key, value);
  await expectEverywhere(firstToken, value);
  const bob = await openClient('web', at('g1', await provider.signIn('bob', audience)));
  await expect(bob.get(key)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

test('a token of another audience or issuer is refused', async () => {
  await expectEverywhere(await provider.signIn('ada', 'https://other.example'), untrusted);
  await expectEverywhere(
    signClaims(first.privateKey, {
      iss: 'https://other.example',
      aud: audience,
      sub: 'ada',
      exp: 4e9,
    }),
    untrusted,
  );
});

test('the first token after a rotation works, and so do the streams of the old key', async () => {
  const watch = (await openClient('web', at('g1', firstToken))).watch([key]).getReader();
  await watch.read();
  await provider.start(second, first);
  secondToken = await provider.signIn('ada', audience);
  await (await openClient('main', at('g2', secondToken))).set(key, `${value}, again`);
  expect((await watch.read()).value?.[0].value).toContain('again');
  await expectEverywhere(secondToken, value);
});

test('a stream resumes when the settings change', async () => {
  const ada = await openClient('web', at('g1', firstToken));
  const watch = ada.watch([key]).getReader();
  await watch.read();
  expect(await trust(admin, ' --read ["teams","$https://app.example/team"]')).toMatch(/^0 /);
  await ada.set(key, `${value}, later`);
  expect((await watch.read()).value?.[0].value).toContain('later');
});

test("the example's route exchanges a token for one with the user's boards", async () => {
  const source = readFileSync(join(root, 'examples/tokens/exchange.mjs'), 'utf8');
  const outfile = join(cluster.group('g1').directory, 'exchange.mjs');
  const stdin = {
    contents: source.replaceAll('https://id.example', provider.issuer),
    resolveDir: root,
  };
  await build({ stdin, outfile, bundle: true, format: 'esm' });
  const { exchange } = await import(outfile);
  const ownKey = /\{.*\}/.exec(await kvorum(shop.token, 'signing-key create'))[0];
  await using backend = await openKv({
    endpoints: [cluster.node('g2').endpoint],
    token: shop.token,
    timeoutMs: 60_000,
  });
  const ada = await openClient(
    'web',
    at('g1', () => exchange(backend, ownKey, secondToken)),
  );
  await ada.renewToken();
  await backend.set(['members', 'ada', 'home'], true);
  expect(await ada.set(['tasks', 'home', 1], 'Buy tea')).toMatchObject({ ok: true });
  expect((await ada.list({ prefix: ['members', 'ada'] }).next()).value?.key[2]).toBe('home');
  await expect(ada.set(['members', 'ada', 'work'], true)).rejects.toMatchObject({
    code: 'PERMISSION_DENIED',
  });
  await expect(
    exchange(backend, ownKey, await provider.signIn('ada', 'https://other.example')),
  ).rejects.toThrow('"aud"');
});

test('tokens work while the provider is down, even after the nodes restart', async () => {
  const unused = await provider.signIn('ada', audience);
  await provider.stop();
  for (const group of groups) {
    await cluster.node(group).kill();
    cluster.node(group).start();
  }
  await expect.poll(() => kvorum(shop.token, 'issuer list')).toContain('2 from http');
  await expectEverywhere(unused, value);
  await expectEverywhere(
    signClaims(makeKey('unknown').privateKey, {
      iss: provider.issuer,
      aud: audience,
      sub: 'ada',
      exp: 4e9,
    }),
    untrusted,
  );
});

test("the database's own token sets fixed keys, and removes the issuer", async () => {
  const { kty, n, e, kid } = JSON.parse(second.privateKey);
  const api = async (method, query, body?) => {
    const init = {
      method,
      headers: { authorization: `Bearer ${shop.token}` },
      body: JSON.stringify(body),
    };
    return await (
      await fetch(`${cluster.node('g1').httpUrl}/v2/json/issuers${query}`, init)
    ).json();
  };
  const terms = { name: provider.issuer, audiences: [audience], read: [['users', '$sub']] };
  expect(await api('POST', '', { ...terms, keys: { keys: [{ kty, n, e, kid }] } })).toEqual({
    keyIds: ['second'],
  });
  expect(await api('GET', '')).toMatchObject({
    issuers: [{ ...terms, read: ['users/%24sub'], write: [], keysUrl: '' }],
  });
  await expectEverywhere(secondToken, value);
  await expectEverywhere(firstToken, untrusted);
  expect(await api('DELETE', `?name=${encodeURIComponent(provider.issuer)}`)).toEqual({
    existed: true,
  });
  await expectEverywhere(secondToken, untrusted);
  expect(await kvorum(shop.token, `issuer remove ${provider.issuer}`)).toMatch(/^3 /);
});
