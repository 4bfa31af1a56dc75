/** Runs the guide's line for each provider (U-9). One mock on loopback stands for all, and its tokens follow their documents. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runCommand } from '../../cmd/run-command.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';
import { makeKey, signClaims } from '../../support/signing.ts';
import { root } from './client-process.ts';

const anonymousAtFirebase = {
  email_verified: undefined,
  firebase: { sign_in_provider: 'anonymous' },
};

/** `user` is a usual token. The others change its claims. */
const providers = {
  Auth0: {
    user: { aud: ['https://kv.example', 'https://TENANT.auth0.com/userinfo'], azp: 'CLIENT_ID' },
    good: [{ gty: 'refresh_token' }],
    bad: [{ azp: 'partner' }, { azp: 'job', sub: 'job@clients' }, { aud: 'CLIENT_ID' }],
  },
  Clerk: {
    user: { azp: 'https://app.example', sid: 'sess_1', v: 2, sts: 'active' },
    good: [{ o: { id: 'org_1', rol: 'admin' } }],
    bad: [{ sts: 'pending' }, { azp: 'https://other.example' }, { azp: undefined }],
  },
  Supabase: {
    user: { aud: 'authenticated', role: 'authenticated', aal: 'aal1', is_anonymous: false },
    good: [{ user_metadata: { client_id: 'chosen', is_anonymous: true } }],
    bad: [{ is_anonymous: true }, { client_id: 'partner' }, { aud: 'anon' }],
  },
  Firebase: {
    user: { aud: 'PROJECT', email_verified: true, firebase: { sign_in_provider: 'password' } },
    good: [{ email_verified: undefined, firebase: { sign_in_provider: 'phone' } }],
    bad: [
      anonymousAtFirebase,
      { email_verified: false },
      { firebase: { sign_in_provider: 'password', tenant: 'other' } },
      { aud: 'other' },
    ],
  },
  Google: {
    user: { aud: 'CLIENT_ID', azp: 'CLIENT_ID', hd: 'company.example' },
    good: [{ azp: 'android' }],
    bad: [{ hd: undefined, email: 'a@company.example' }, { hd: 'other.example' }, { aud: 'other' }],
  },
  Cognito: {
    user: { client_id: 'CLIENT_ID', token_use: 'access', username: 'ada' },
    good: [{ 'cognito:groups': ['admin'] }],
    bad: [{ client_id: 'other' }, { username: undefined }, { aud: 'CLIENT_ID', token_use: 'id' }],
  },
  'Entra ID': {
    user: { aud: 'API_CLIENT_ID', azp: 'CLIENT_ID', scp: 'access', tid: 'TENANT_ID', ver: '2.0' },
    good: [{ scp: 'access more', roles: ['admin'] }],
    bad: [{ azp: 'other' }, { scp: undefined, roles: ['job'] }, { iss: 'another tenant' }],
  },
  Keycloak: {
    user: { aud: ['https://kv.example', 'account'], azp: 'CLIENT_ID', email_verified: true },
    good: [{ aud: 'https://kv.example' }],
    bad: [
      { azp: 'other' },
      { client_id: 'CLIENT_ID' },
      { email_verified: false },
      { aud: 'account' },
    ],
  },
  'Better Auth': {
    user: { aud: 'https://app.example', emailVerified: true },
    good: [{ isAnonymous: false }, { isAnonymous: null }],
    bad: [{ isAnonymous: true }, { emailVerified: false }, { aud: 'https://other.example' }],
  },
};

const guide = readFileSync(join(root, 'docs/guide/sign-in.md'), 'utf8');
const lines = [...guide.matchAll(/^# (.+)\nkvorum (issuer set .+)$/gm)].map(([, name, line]) => [
  name,
  line,
]);
const key = makeKey('key', 'RS256');
let cluster, origin, issuer;

const server = createServer(({ url }, response) => {
  const keys = [{ ...JSON.parse(key.stored.publicKey), kid: 'key' }];
  const body = url.endsWith('/jwks') ? { keys } : { issuer, jwks_uri: `${origin}/jwks` };
  response.end(JSON.stringify(body));
});

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${server.address().port}`;
  cluster = await TestCluster.start(1);
});
afterAll(async () => {
  server.close().closeAllConnections();
  await cluster.close();
});

const kvorum = (...args) =>
  runCommand([...args, `--endpoint=${cluster.node('n1').endpoint}`, '--timeout=60s']);

async function statusOf(claims) {
  const token = signClaims(key.privateKey, { iss: issuer, sub: 'ada', exp: 4e9, ...claims });
  const response = await fetch(`${cluster.node('n1').httpUrl}/v2/json/list?prefix=products`, {
    headers: { authorization: `Bearer ${token}` },
  });
  await response.arrayBuffer();
  return response.status;
}

test('the guide has a line for each provider', () => {
  expect(lines.map(([name]) => name)).toEqual(Object.keys(providers));
});

test.each(lines)('the line for %s admits its users, and nobody else', async (name, line) => {
  // These two are the URLs that get fetched.
  const args = line.replaceAll(/(?<=set |--keys-url )https:\//g, origin).split(' ');
  issuer = args[2];
  expect(issuer).toContain(origin);
  expect(await kvorum(...args, '--read', 'products')).toMatchObject({ code: 0, stderr: '' });
  const { user, good, bad } = providers[name];
  const statusesOf = (all) => Promise.all(all.map((each) => statusOf({ ...user, ...each })));
  expect(await statusesOf([{}, ...good])).toEqual([{}, ...good].map(() => 200));
  expect(await statusesOf(bad)).toEqual(bad.map(() => 401));
  expect((await kvorum('issuer', 'remove', issuer)).code).toBe(0);
});

test('the command lists rules, keeps them unless told otherwise, and refuses a claim that users edit', async () => {
  issuer = `${origin}/other`;
  const set = (...more) =>
    kvorum('issuer', 'set', issuer, '--audience=app', '--read=products', ...more);
  const rules = ['--require=a=1,b=null', '--refuse=user_metadata.c=x'];
  expect(await set(...rules)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('users can edit the claim "user_metadata.c"'),
  });
  expect(await set(...rules, '--trust-claim=user_metadata.c')).toMatchObject({
    code: 0,
    stderr: '',
  });
  expect((await kvorum('issuer', 'list')).stdout).toContain('require {"a":1,"b":null}, refuse');
  expect(JSON.parse((await kvorum('issuer', 'list', '--output=json')).stdout)).toMatchObject([
    { require: { a: 1, b: null }, refuse: { 'user_metadata.c': 'x' } },
  ]);
  expect((await set()).stderr).toContain("give --require '{}'");
  expect((await set('--require=a!=1')).stderr).toContain('use --refuse');
  expect(await statusOf({ aud: 'app' })).toBe(401);
  expect((await set('--require={}')).code).toBe(0);
  expect(await statusOf({ aud: 'app' })).toBe(200);
  const guarded = [{ is_anonymous: true }, { sts: 'pending' }];
  const statuses = () => Promise.all(guarded.map((each) => statusOf({ aud: 'app', ...each })));
  expect(await statuses()).toEqual([401, 401]);
  expect((await set('--allow-anonymous')).code).toBe(0);
  expect(await statuses()).toEqual([200, 401]);
  expect((await kvorum('issuer', 'list')).stdout).toMatch(/products\/ .* allow anonymous/);
});
