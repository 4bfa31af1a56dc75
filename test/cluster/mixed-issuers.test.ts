/** An issuer's rules (U-9) and many keys, with g1 on this build and g2 on release 0.5.0. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { latestClusterVersion } from '../../api/model/index.ts';
import { TestProcess } from '../support/cluster/cluster-process.ts';
import { GroupCluster } from '../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../support/cluster/released-build.ts';
import { makeKey, signClaims } from '../support/signing.ts';

const key = makeKey('last');
const set = (db, count = 1) =>
  `issuer set ${db} --db ${db} --audience app --read a --keys ${count}.json`;

test('no older node, command, move or restore drops a rule', { timeout: 300_000 }, async () => {
  const { program } = await loadReleasedBuild('0.5.0');
  await using cluster = await GroupCluster.start(2, { program });
  const { directory } = cluster.group('g1');
  const run = async (group, line, options = {}) => {
    const flags = [`--endpoint=${cluster.node(group).endpoint}`, '--timeout=30s'];
    const command = new TestProcess([...line.split(' '), ...flags], { cwd: directory, ...options });
    onTestFinished(async () => await command.kill());
    return `${(await command.exited).code} ${command.output}`;
  };
  const upgrade = async (group) => {
    await cluster.kill(group);
    cluster.node(group).start([], { program: undefined });
    await cluster.waitUntilActive();
    const status = () => cluster.client(group).status(cluster.node(group).endpoint);
    await expect
      .poll(status, { timeout: 60_000 })
      .toMatchObject({ clusterVersion: latestClusterVersion });
  };
  const call = async (group, token, path, body?) => {
    const response = await fetch(`${cluster.node(group).httpUrl}/v2/json/${path}`, {
      method: body ? 'POST' : 'GET',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    });
    return { status: response.status, ...(await response.json()) };
  };
  const statusOf = async (group, claims) => {
    const token = signClaims(key.privateKey, { aud: 'app', sub: 'ada', exp: 4e9, ...claims });
    return (await call(group, token, 'list?prefix=a')).status;
  };
  const jwk = JSON.parse(key.stored.publicKey);
  const keysOf = (count) => ({
    keys: [...Array(count - 1).keys(), 'last'].map((id) => ({ ...jwk, kid: String(id) })),
  });
  for (const count of [1, 100, 1700])
    writeFileSync(join(directory, `${count}.json`), JSON.stringify(keysOf(count)));
  const rule = ' --require sts=active';

  await upgrade('g1');
  const shop = await cluster.createDatabase('shop', 'g1');
  await cluster.createDatabase('blog', 'g2');

  for (const entry of ['g1', 'g2'])
    expect(await run(entry, set('blog') + rule)).toMatch(/^[^0].*older release/s);
  expect(await run('g1', set('shop', 100))).toMatch(/^0 /);
  await cluster.move('shop', 'g2');
  expect(await statusOf('g2', { iss: 'shop' })).toBe(200);
  await cluster.move('shop', 'g1');

  // The older group copies the large record, and relays the request.
  expect(await run('g2', set('shop', 1700) + rule)).toMatch(/^0 /);
  expect(await run('g2', set('shop'), { program })).toMatch(/^[^0].*would drop/s);
  const terms = { name: 'shop', audiences: ['app'], read: ['a'], keys: keysOf(1) };
  const require = { sts: 'active' };
  for (const [entry, more] of [['g1'], ['g2'], ['g2', { require }]])
    expect((await call(entry, shop.token, 'issuers', { ...terms, ...more })).status).toBe(400);
  expect((await call('g1', shop.token, 'issuers')).issuers).toMatchObject([{ require }]);

  const lacksRules = /^[^0].*claim rules of the database need cluster version 6 in group g2/s;
  expect(await run('g1', 'db move shop --to g2')).toMatch(lacksRules);
  expect(await run('g1', 'db move shop --to g2 --force --yes')).toMatch(lacksRules);
  expect(await run('g1', 'backup save shop.kvbackup --db shop')).toMatch(/^0 /);
  expect(await run('g1', 'backup restore shop.kvbackup --data old', { program })).toMatch(
    /^[^0].*cluster version/s,
  );
  expect(await run('g1', 'backup restore shop.kvbackup --replace shop')).toMatch(/^0 /);

  const statusesAt = async (entry) => [
    await statusOf(entry, { iss: 'shop', sts: 'active' }),
    await statusOf(entry, { iss: 'shop', sts: 'pending' }),
  ];
  expect(await statusesAt('g1')).toEqual([200, 401]);
  // An older node admits no token of an issuer with rules, so it cannot relay one.
  expect(await statusesAt('g2')).toEqual([401, 401]);

  await upgrade('g2');
  await cluster.move('shop', 'g2');
  expect(await statusesAt('g2')).toEqual([200, 401]);
  expect(
    await call('g1', shop.token, 'issuers', { ...terms, require: {}, allowPending: true }),
  ).toMatchObject({
    status: 200,
  });
  expect(await statusesAt('g2')).toEqual([200, 200]);
});
