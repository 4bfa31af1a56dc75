// Runs early: it takes minutes.
/** With one group on this build and the other on 0.6.0, every command works or is refused, and both backups restore. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import { runProgram } from '../../../cmd/program.ts';
import { declareCommands, descendantsOf, nameOf } from '../../cmd/command-tree.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';

const groups = ['g1', 'g2'];
const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });

/** These administer no running cluster, or only combine other commands. */
const otherCommands =
  /^(?:up|console|connect|start|setup|init|cert|sim|chaos|bench|help|completion|kv|queue listen|backup keygen|cluster recover)\b/;

/**
 * Runs through a node of each group, for a database of each group. A line must succeed, or fail with a code after its "?".
 * The database $GROUP-data has every feature that its group allows, and must stay as it is.
 */
const script = `
  status --group $GROUP
  doctor ? findings
  members --group $GROUP
  group list
  group balancer off
  group reconnect
  group add g2 --peers $SECOND
  group remove g2 --cancel
  cluster regions --group $GROUP
  cluster prefer-leader none --group $GROUP
  cluster read-leases off --group $GROUP
  compact --group $GROUP
  scrub --group $GROUP
  top --interval 100ms ? UNAVAILABLE,UPGRADE_REQUIRED
  db create $DB --group $GROUP
  db quota $DB --size 1GiB --writes 5000
  db list
  token create --db $DB --prefix users --expire-in 1h
  token revoke $ID --yes
  token list
  token reset-admin --peer $PEER --data $DATA --dry-run
  signing-key create --db $DB
  signing-key add $DIR/key.json --id k --db $DB
  signing-key list --db $DB
  signing-key remove k --db $DB --yes
  issuer set id-$DB --audience app --read users/$sub --keys $DIR/key.json --db $DB
  issuer list --db $DB
  issuer remove id-$DB --db $DB --yes
  export $DIR/$DB.ndjson --db $GROUP-data --prefix users/
  import $DIR/$DB.ndjson --db $DB
  index create plain --on users/ --field email --db $DB
  index create live --on users/ --field email --depth 1 --db $DB
  index create led --on users/ --field email --leading-parts 1 --db $DB
  index list --db $DB
  index verify --db $DB
  index drop plain --db $DB --yes
  queue send 1 --db $DB
  queue send 2 --ordering-key a --db $DB
  queue peek --db $DB
  queue cancel $ID --db $DB
  queue stats --db $DB
  queue length --db $DB
  queue purge --db $DB --yes
  queue release --db $DB
  queue dlq list --db $DB
  queue dlq retry --db $DB --yes
  queue dlq purge --db $DB --yes
  queue schedule set yearly 0_0_1_1_* 1 --db $DB
  queue schedule list --db $DB
  queue schedule run yearly --db $DB ? UPGRADE_REQUIRED
  queue schedule runs yearly --db $DB ? UPGRADE_REQUIRED
  queue schedule delete yearly --db $DB
  undo --prefix users/ --from 1s --to now --dry-run --db $GROUP-data ? UPGRADE_REQUIRED
  backup save $DIR/$DB.kvbackup --db $GROUP-data
  backup restore $DIR/$DB.kvbackup --as $DB-copy ? UPGRADE_REQUIRED
  backup restore $DIR/$DB.kvbackup --replace $GROUP-data --keep-as $DB-kept ? UPGRADE_REQUIRED
  backup restore $DIR/$DB.kvbackup --db $GROUP-data --replace $DB ? UPGRADE_REQUIRED
  db create $DB-plain --group $OTHER
  import $DIR/$GROUP-plain.ndjson --db $DB-plain
  db move $DB-plain --to $GROUP
  db replace $DB --with $DB-plain --keep-as $DB-last --yes
  db drop $DB-last --yes
  backup start $DIR/backups
  backup list $DIR/backups`;

/** Runs for each group, through a node of the other group. The group has the learner n2. */
const membership = `
  cluster add $LEARNER --learner --group $GROUP --yes
  cluster safe-to-stop n2 --wait 1m --group $GROUP
  cluster promote n2 --group $GROUP --yes --force
  cluster transfer-leader n1 --group $GROUP --yes
  cluster demote n2 --group $GROUP --yes --force
  cluster replace n1 n2 --group $GROUP --dry-run --force
  cluster remove n2 --group $GROUP --yes`;

const ending = `
  backup stop --wait 30s
  backup verify $DIR/backups --replay`;

const linesOf = (text) => text.trim().split(/\n\s*/);

/** Returns the output of the last line. $ID is the first id in the output of the line before. */
async function run(node, text, variables = {}) {
  let output = '';
  for (const line of linesOf(text)) {
    const [command, refusals = ''] = line.split(' ? ');
    const known = { ...variables, ID: /"id": ?"(\w+)"/.exec(output)?.[1] };
    const args = command
      .split(' ')
      .map((word) => word.replaceAll('_', ' ').replaceAll(/\$([A-Z]+)/g, (_, name) => known[name]));
    const [io, clock] = [new FakeIo(), new SystemClock()];
    io.environment = { KVORUM_ENDPOINT: node.endpoint };
    io.files.set(`${variables.DIR}/key.json`, publicKey);
    const openClient = (options) => new ClusterClient(options, { clock });
    const deps = { io, clock, openClient, randomBytes, version: '0' };
    const code = await runProgram([...args, '--output=json', '--timeout=30s'], deps);
    const failure =
      code === 11 || code === 12 ? 'findings' : /"code": ?"(\w+)"/.exec(io.stderr)?.[1];
    expect(
      code === 0 || refusals.split(',').includes(failure),
      `${variables.DB}: ${args.join(' ')}: ${io.stderr}`,
    ).toBe(true);
    output = io.stdout;
  }
  return output;
}

const open = (node, database) =>
  openKv({ endpoints: [node.endpoint], database, timeoutMs: 30_000 });

async function fill(cluster, group) {
  const { token } = await cluster.createDatabase(`${group}-data`, group);
  await using kv = await open(cluster.node(group), `${group}-data`);
  await kv.createIndex('by_email', {
    on: ['users'],
    fields: ['email'],
    unique: true,
    where: { deletedAt: null },
  });
  for (const n of [1, 2, 3]) {
    await kv.set(['users', n], { email: `${n}@${group}.example` }, { expireIn: 3_600_000 });
    await kv.enqueue(n, { orderingKey: 'order' });
  }
  expect(await post(cluster.node(group), token, 'increment/visits')).toBeUndefined();
  return token;
}

/** Writes the users without their index, which the replaced database must keep. */
function writePlainExport(directory, group) {
  const lines = [1, 2, 3].map((n) => {
    const key = [
      { type: 'string', value: 'users' },
      { type: 'number', value: n },
    ];
    const email = { type: 'string', value: `${n}@${group}.example` };
    return `${JSON.stringify({ key, value: { type: 'object', value: { email } } })}\n`;
  });
  writeFileSync(join(directory, `${group}-plain.ndjson`), lines.join(''));
}

/** Returns the error, if any. Each request stores its result. */
async function post(node, token, path) {
  const headers = {
    authorization: `Bearer ${token}`,
    'idempotency-key': randomBytes(8).toString('hex'),
  };
  const response = await fetch(`${node.httpUrl}/v2/json/${path}`, {
    method: 'POST',
    headers,
  });
  return (await response.json()).error;
}

/** Sends commits on one key at once, expects them in that order, and deletes what they wrote. */
async function verifyChat(kv) {
  const last = ['chat', 'last'];
  const send = (at) => kv.atomic().set(['chat', at], at).set(last, at);
  const results = await Promise.all([
    ...[0, 1, 2].map((at) => send(at).commit()),
    send(3).check({ key: last, versionstamp: null }).commit(),
    ...[4, 5].map((at) => send(at).commit()),
  ]);
  expect(results.map(({ ok }) => ok)).toEqual([true, true, true, false, true, true]);
  const stamps: string[] = results.flatMap((result) => (result.ok ? [result.versionstamp] : []));
  expect([...new Set(stamps)].toSorted((a, b) => a.localeCompare(b))).toEqual(stamps);
  await Promise.all([0, 1, 2, 4, 5, 'last'].map((part) => kv.delete(['chat', part])));
}

async function countTwice(tx) {
  return [await tx.count({ prefix: ['users'] }), await tx.count({ prefix: ['by_email'] })];
}

async function contentOf(node, database) {
  await using kv = await open(node, database);
  const entries = [];
  for (const prefix of [[], ['by_email']])
    for await (const { key, value } of kv.list({ prefix })) entries.push([key, value]);
  return { entries, messages: await run(node, `queue length --db ${database}`) };
}

async function awaitVersion(cluster, group, version) {
  const find = async () =>
    (await cluster.client(group).status(cluster.node(group).endpoint)).clusterVersion;
  await waitFor(
    `version ${version} in ${group}`,
    async () => (await find()) === version || undefined,
    60_000,
    100,
  );
}

async function restart(cluster, group) {
  await cluster.kill(group);
  cluster.node(group).start();
  await cluster.group(group).waitForLeader(90_000);
  await cluster.waitUntilActive();
}

/** Restores each group from its continuous backup, and compares every database. */
async function checkBackups(cluster, DIR) {
  const databases = await cluster.client().catalog.databases();
  for (const group of groups) {
    const { endpoint } = cluster.node(group);
    await using kv = await open(cluster.node(group), `${group}-data`);
    const { appliedIndex } = await cluster.client(group).status(endpoint);
    await kv.delete(['absent']);
    await waitFor(
      'the backup',
      async () =>
        (await cluster.client(group).status(endpoint)).backup?.restorable?.index > appliedIndex ||
        undefined,
    );
  }
  await run(cluster.node('g2'), ending, { DIR });
  for (const group of groups) {
    await using restored = await TestCluster.prepare(1);
    const node = restored.node('n1');
    await run(node, `backup restore $DIR/backups --group ${group} --data $DATA`, {
      DIR,
      DATA: node.dataDirectory,
    });
    node.start();
    await restored.waitForLeader(60_000);
    const names = databases.filter((each) => each.group === group).map(({ name }) => name);
    expect(names).toContain(`${group}-data`);
    for (const name of names)
      expect(await contentOf(node, name), `${name} of ${group}`).toEqual(
        await contentOf(cluster.node(group), name),
      );
  }
}

test('the scripts have every administrative command', () => {
  const lines = linesOf(script + membership + ending);
  const missing = descendantsOf(declareCommands())
    .filter(({ commands }) => commands.length === 0)
    .map((command) => nameOf(command).replace('kvorum ', ''))
    .filter(
      (name) =>
        !otherCommands.test(name) && !lines.some((line) => `${line} `.startsWith(`${name} `)),
    );
  expect(missing).toEqual([]);
});

test.for([
  { older: 'g1', versions: { g1: 6, g2: 6 } },
  { older: 'g2', versions: { g1: latestClusterVersion, g2: 6 } },
])('$older runs 0.6.0', { timeout: 600_000 }, async ({ older, versions }) => {
  const { program } = await loadReleasedBuild('0.6.0');
  await using cluster = await GroupCluster.start(2, { program });
  const newer = groups.find((group) => group !== older);
  const DIR = cluster.group('g1').directory;
  writeFileSync(join(DIR, 'key.json'), publicKey);
  await run(cluster.node('g1'), 'backup start $DIR/backups', { DIR });
  await restart(cluster, newer);
  const [tokens, contents] = [{}, {}];
  for (const group of groups) {
    await awaitVersion(cluster, group, versions[group]);
    tokens[group] = await fill(cluster, group);
    writePlainExport(DIR, group);
    contents[group] = await contentOf(cluster.node(group), `${group}-data`);
  }

  for (const entry of groups) {
    await using kv = await open(cluster.node(entry), `${older}-data`);
    expect(await kv.transaction(countTwice, { readOnly: true })).toEqual([3, 3]);
    expect(await kv.transaction((tx) => countTwice(tx.delete(['absent'])))).toEqual([3, 3]);
  }

  for (const entry of groups) {
    for (const token of Object.values(tokens)) {
      const options = { endpoints: [cluster.node(entry).httpUrl], token, timeoutMs: 30_000 };
      await using web = await openWebKv(options);
      await verifyChat(web);
      await using kv = await openKv({ ...options, endpoints: [cluster.node(entry).endpoint] });
      await verifyChat(kv);
    }
  }

  for (const [GROUP, OTHER] of [groups, groups.toReversed()]) {
    const { peerAddress: PEER, dataDirectory: DATA } = cluster.node(GROUP);
    const variables = { DIR, GROUP, OTHER, PEER, DATA, SECOND: cluster.node('g2').peerAddress };
    const learner = await cluster
      .group(GROUP)
      .prepareJoining('n2', cluster.node(GROUP), ['--learner']);
    learner.start([], GROUP === older ? { program } : {});
    await cluster.group(GROUP).waitForLeader(90_000);
    await cluster.group(GROUP).waitForCatchUp(learner);
    await run(cluster.node(OTHER), membership, { GROUP, LEARNER: learner.peerAddress });
    await cluster.group(GROUP).drop(learner);
    for (const entry of groups) {
      const DB = `${GROUP}-via-${entry}`;
      await run(cluster.node(entry), script, { ...variables, DB });
      expect((await contentOf(cluster.node(entry), DB)).entries).toEqual(
        contents[GROUP].entries.filter(([[first]]) => first !== 'visits'),
      );
    }
  }

  for (const group of groups) {
    expect(await contentOf(cluster.node(group), `${group}-data`)).toEqual(contents[group]);
    await awaitVersion(cluster, group, versions[group]);
  }
  await checkBackups(cluster, DIR);
  expect(cluster.logs()).not.toMatch(/damaged|fatal/);
  await restart(cluster, older);
  for (const group of groups) await awaitVersion(cluster, group, latestClusterVersion);
});
