/** Manages signing keys on two real groups, through a node that relays. Each test continues from the one before. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { signToken } from '../../../../client/token.ts';
import { FakeIo } from '../../../cmd/fake-io.ts';
import { TestCluster, TestProcess } from '../../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';
import { runCommand } from '../../../cmd/run-command.ts';

let cluster: GroupCluster;
let [admin, full, key] = ['', '', ''];

async function kvorum(token, line, stdin = '') {
  const environment = { DENO_KV_ACCESS_TOKEN: token, KVORUM_ENDPOINT: cluster.node('g1').endpoint };
  const io = Object.assign(new FakeIo(), { environment, stdin });
  const { code, stdout, stderr } = await runCommand(line.split(' '), { io });
  return { code, out: stdout.trim(), err: stderr };
}

async function outputOf(token, line, stdin?) {
  const { code, out, err } = await kvorum(token, line, stdin);
  expect({ code, err }).toEqual({ code: 0, err });
  return out;
}

async function api(token, line, body?, { httpUrl } = cluster.node('g1')) {
  const [method, path] = line.split(' ');
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${httpUrl}/v2/json/${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  return { status: response.status, ...(await response.json()) };
}

const sign = (saved, database = 'shop') =>
  signToken(saved, { database, subject: 'ada', expireIn: 600_000, read: [[]], write: [[]] });
const statusWith = async (saved, database?, node?) =>
  (await api(await sign(saved, database), 'GET indexes', undefined, node)).status;

beforeAll(async () => {
  cluster = await GroupCluster.start(2);
  full = (await cluster.createDatabase('shop', 'g2')).token;
  admin = await outputOf('', 'token create --admin');
}, 120_000);
afterAll(async () => await cluster.close());

test.each(['RS256', 'EdDSA', 'ES256'])(
  "the database's token creates, removes and adds a key for %s",
  async (algorithm) => {
    key = await outputOf(full, `signing-key create --algorithm ${algorithm}`);
    const { kid, d } = JSON.parse(key);
    expect([await statusWith(key), await statusWith(key, 'default')]).toEqual([200, 401]);
    await outputOf(full, `signing-key remove ${kid} --dry-run`);
    await outputOf(full, `signing-key remove ${kid}`);
    expect(await statusWith(key)).toBe(401);
    expect((await kvorum(full, `signing-key remove ${kid}`)).code).toBe(3);
    expect(await outputOf(admin, 'signing-key add - --db shop --output raw', key)).toBe(kid);
    expect(await statusWith(key)).toBe(200);
    const listed = await outputOf(full, 'signing-key list --output json');
    expect(JSON.parse(listed).at(-1)).toMatchObject({ id: kid, algorithm });
    const { output } = cluster.node('g2').process;
    expect(output).toMatch(new RegExp(`signingKey.add.*${kid}[^]*signingKey.remove.*${kid}`));
    expect(listed + output).not.toContain(d);
  },
);

test('the JSON API manages keys, and refuses a private key', async () => {
  const { d, ...jwk } = JSON.parse(key);
  const id = '2030/ä 1';
  const add = (body) => api(admin, 'POST signing-keys', body);
  expect(await add({ key: { ...jwk, d } })).toMatchObject({ status: 400 });
  for (const given of [jwk, JSON.stringify(jwk)])
    expect(await add({ key: given, id })).toEqual({ status: 200, id, algorithm: 'ES256' });
  expect(await add({ key: jwk })).toMatchObject({ error: { code: 'ALREADY_EXISTS' } });
  expect((await api(admin, 'GET signing-keys')).keys).toMatchObject([{ id, key: { x: jwk.x } }]);
  for (const existed of [true, false])
    expect(await api(admin, `DELETE signing-keys/${encodeURIComponent(id)}`)).toEqual({
      status: 200,
      existed,
    });
});

test.each([
  '--db shop --read-only',
  '--db shop --prefix a',
  '--db shop --expire-in 1h',
  '--db default',
  'signed',
])('a token that is %s manages no key', async (options) => {
  const token = await (options === 'signed'
    ? sign(key)
    : outputOf(admin, `token create ${options}`));
  for (const line of ['create', 'list', `remove ${JSON.parse(key).kid}`])
    expect(await kvorum(token, `signing-key ${line} --db shop`)).toMatchObject({
      code: 5,
      out: '',
    });
});

test('keys survive a move, and a restore into a new cluster', async () => {
  await outputOf(admin, 'db move shop --to g1');
  expect(await statusWith(key, 'shop', cluster.node('g2'))).toBe(200);
  await using restored = await TestCluster.prepare(1);
  const [node, file] = [restored.node('n1'), join(restored.directory, 'shop.kvbackup')];
  await outputOf(admin, `backup save ${file} --db shop`);
  await new TestProcess(['backup', 'restore', file, '--data', node.dataDirectory]).exited;
  node.start();
  await restored.waitForLeader();
  expect(await statusWith(key, 'shop', node)).toBe(200);
});

test('a new database does not get the keys of a dropped database with its name', async () => {
  await outputOf(admin, 'db drop shop --yes');
  await outputOf(admin, 'db create shop');
  expect(await statusWith(key)).toBe(401);
});
