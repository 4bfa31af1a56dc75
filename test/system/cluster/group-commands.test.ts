/** The commands on three real groups of one node, in this process. Each test continues from the one before. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatAddress } from '../../../cmd/input/address.ts';
import type { Diagnosis } from '../../../tools/doctor/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { runCommand } from '../../cmd/run-command.ts';

let g1: SingleNode, g2: SingleNode, g3: SingleNode;
let adminToken = '';

beforeAll(async () => {
  [g1, g2, g3] = await Promise.all([
    SingleNode.start(),
    SingleNode.start({ name: 'n2', region: 'eu' }, 2),
    SingleNode.start({}, 3),
  ]);
  for (const { node } of [g1, g2, g3])
    await waitFor('version 3', () => (node.status().clusterVersion ?? 0) >= 3 || undefined);
  await waitFor('the region', () => g2.node.status().members[0]?.region);
  adminToken = (await kvorum('token create --admin --output raw')).stdout.trim();
});
afterAll(async () => {
  await Promise.all([g1, g2, g3].map(async (each) => await each[Symbol.asyncDispose]()));
});

async function kvorum(line: string, at = [g1], io = new FakeIo()) {
  io.environment = {
    DENO_KV_ACCESS_TOKEN: adminToken,
    KVORUM_ENDPOINT: at.map(({ endpoint }) => endpoint).join(),
  };
  return await runCommand(line.split(' '), { io });
}

async function json(line: string, at = [g1]) {
  const { code, stdout, stderr } = await kvorum(`${line} --output json`, at);
  expect({ code, stderr }).toEqual({ code: 0, stderr });
  return JSON.parse(stdout) as Record<string, unknown>;
}

const failure = (code: number, text: string) => ({
  code,
  stderr: expect.stringContaining(text) as unknown,
});
const findings = async () =>
  (JSON.parse((await kvorum('doctor --json')).stdout) as Diagnosis).findings.map(
    ({ code }) => code,
  );

async function scrape({ config }: SingleNode) {
  const headers = { authorization: `Bearer ${adminToken}` };
  return await (await fetch(`http://${formatAddress(config.http)}/metrics`, { headers })).text();
}

test.each(['status', 'status --output json', 'doctor', 'members', 'db list'])(
  'with one group, %s does not mention groups',
  async (line) => {
    const { stdout, stderr } = await kvorum(line);
    expect(stdout).not.toBe('');
    expect(stdout + stderr).not.toMatch(/group/i);
  },
);

test.each([
  ['group add 2 --peers a', 2, 'beginning with a letter'],
  ['group add g2 --peers 0.0.0.0', 2, 'wildcard'],
  ['group reconnect 127.0.0.1:1', 2, 'is not NAME=HOST:PORT'],
  ['group reconnect g2=127.0.0.1:1, G2 = 127.0.0.1:2', 2, 'g2 is given twice'],
  ['group balancer maybe', 2, 'not on or off'],
  ['group remove g2 --force --cancel', 2, '--cancel'],
  ['db move default --to g1 --force', 2, 'pass --yes'],
  ['db move default --to g9', 3, 'the groups are g1'],
  ['members --group g9', 3, 'the groups are g1'],
])('%s is refused', async (line, code, text) => {
  expect(await kvorum(line)).toMatchObject(failure(code, text));
});

test('adds groups, and places databases in them', async () => {
  await json('group balancer OFF');
  await json(`group add G2 --peers ${formatAddress(g2.config.peer)}`);
  await json(`group add g3 --peers ${formatAddress(g3.config.peer)},`, [g2]);
  await json('group reconnect');
  await json('db create patients --region EU');
  await json('db create shop --group g1');
  expect((await kvorum('db list')).stdout).toMatch(/^NAME +GROUP +REGION[^]*^patients +g2 +eu /m);
  expect((await kvorum('group list', [g3])).stdout).toMatch(
    /^g2 +eu +active +n2 +1 [^]*balancer is off/m,
  );
  expect(await kvorum('db move patients --to g3')).toMatchObject(
    failure(1, 'must stay in region eu'),
  );
});

test('status covers all groups, from the endpoints of any', async () => {
  const groups = ['g1', 'g2', 'g3'].map((name) => ({
    name,
    health: 'healthy',
    members: [{ reachable: true }],
  }));
  for (const at of [[g2], [g2, g3, g1]])
    expect(await json('status', at)).toMatchObject({ health: 'healthy', leader: 'n2', groups });
  expect((await kvorum('status --group g3')).stdout.match(/^group \w+/gm)).toEqual(['group g3']);
  expect((await kvorum('doctor', [g3])).stdout).toContain('groups g1, g2, g3: ');
});

test('a command on members finds its group, and never guesses', async () => {
  const { clusterId, nodeId } = g3.node.status();
  expect(await json('members --group g3')).toMatchObject({ clusterId });
  expect(await json('members', [g3])).toMatchObject({ clusterId });
  expect(await json('scrub --group g2')).toMatchObject({ members: [{ name: 'n2' }] });
  expect(await kvorum('members', [g1, g3])).toMatchObject(failure(2, '--group'));
  // Two groups have an n1, so g1 may have had an n2.
  expect(await kvorum('cluster safe-to-stop n2')).toMatchObject(failure(3, 'in group g1'));
  expect(await kvorum(`cluster safe-to-stop ${nodeId}`)).toMatchObject(failure(4, 'in group g3'));
  expect(await kvorum('cluster safe-to-stop n1', [g3])).toMatchObject(failure(4, 'in group g3'));
  expect(await kvorum('cluster remove n1 --yes', [g1, g3])).toMatchObject(failure(2, '--group'));
});

test('after a move, only the new group reports the metrics of the database', async () => {
  await json('queue send 1 --db shop');
  expect(await json('db move shop --to g3', [g2])).toMatchObject({
    from: 'g1',
    to: 'g3',
    done: true,
  });
  await expect
    .poll(() => scrape(g3))
    .toContain('kvorum_queue_messages{raft_group="g3",database="shop"');
  await expect.poll(() => scrape(g1)).toContain('kvorum_queues_truncated{');
  const source = await scrape(g1);
  expect(source).not.toContain('shop');
  expect(source).toContain('kvorum_group_databases{raft_group="g1",state="sealed"} 0');
});

test('db replace brings the copy to the group of the database', async () => {
  await json('db create copy --group g1');
  await json('kv set a 7 --db copy');
  await json('db replace shop --with copy');
  expect(await json('kv get a --db shop')).toMatchObject({ value: 7 });
});

test('commands name a group that is down, and a move to it outlasts Ctrl-C', async () => {
  const revoke = `token revoke ${String((await json('token create --db shop'))['id'])}`;
  await g3.node.close();
  const io = new FakeIo();
  const moving = kvorum('db move default --to g3', [g1], io);
  const [status, list, quota, drop, revoked] = await Promise.all(
    ['status', 'db list', 'db quota shop', 'db drop gone', revoke].map((line) => kvorum(line)),
  );
  expect(status).toMatchObject(failure(6, 'no leader responded in g3'));
  expect(list).toMatchObject(failure(0, 'group g3 did not report'));
  expect(quota).toMatchObject(failure(6, 'group g3 did not report'));
  expect(drop).toMatchObject(failure(3, 'group g3 does not respond'));
  for (const result of [revoked, await kvorum(revoke)]) {
    expect(result).toMatchObject(failure(7, 'have not applied it: g3'));
    expect(result?.stderr).not.toContain('may have been made');
  }
  await expect.poll(() => io.stderr).toContain('waiting: group g3 is unavailable');
  io.interrupt();
  expect(await moving).toMatchObject(failure(130, 'the cluster goes on moving'));
  expect(await findings()).toEqual(expect.arrayContaining(['GROUP_DOWN', 'MOVE_DELAYED']));
});

test('giving up a group fails the move to it', async () => {
  const io = new FakeIo();
  const moving = kvorum('db move default --to g3', [g1], io);
  expect(await kvorum('group remove g3 --force')).toMatchObject(failure(2, 'pass --yes'));
  await expect.poll(() => io.stderr).toContain('waiting');
  await json('group remove g3 --force --yes');
  expect(await moving).toMatchObject(failure(1, 'default is in g1, not in g3'));
  expect(await kvorum('cluster safe-to-stop n2')).toMatchObject(failure(4, 'in group g2'));
});

test('the last group reports the databases without one, and then looks like a plain cluster', async () => {
  await json('db drop patients --yes');
  expect(await json('group remove g2', [g2])).toMatchObject({ state: 'removed' });
  expect(await findings()).toContain('DATABASE_OWNERLESS');
  await json('db move shop --to g1 --force --yes');
  await json('db drop shop-old --yes');
  expect(await findings()).not.toContain('DATABASE_OWNERLESS');
  expect(await json('status')).not.toHaveProperty('groups');
});
