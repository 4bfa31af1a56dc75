// Runs early: it takes minutes.
/** With one group on this build and the other on a release, every command works or is refused, and both backups restore. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { latestClusterVersion } from '../../api/model/index.ts';
import { SystemClock } from '../../base/system.ts';
import { ClusterClient } from '../../client/core/index.ts';
import { openKv } from '../../client/index.ts';
import { openKv as openWebKv } from '../../client/web.ts';
import { runProgram } from '../../cmd/program.ts';
import { declareCommands, descendantsOf, nameOf } from '../cmd/command-tree.ts';
import { FakeIo } from '../cmd/fake-io.ts';
import { TestCluster, TestProcess, waitFor } from '../support/cluster/cluster-process.ts';
import { GroupCluster } from '../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../support/cluster/released-build.ts';
import { verifyChat } from '../support/cluster/released-order.ts';

const groups = ['g1', 'g2'];
const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });

/** These administer no running cluster. */
const otherCommands =
  /^(?:up|console|start|init|cert|sim|chaos|bench|help|completion|kv|queue listen|backup keygen|cluster recover)\b/;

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
  db create $DB --group $GROUP
  db quota $DB --size 1GiB --writes 5000
  db list
  token create --db $DB --prefix users --expire-in 1h
  token revoke $ID --yes
  token list
  token reset-admin --peer $PEER --data $DATA --dry-run
  signing-key create --db $DB ? UPGRADE_REQUIRED
  signing-key add $DIR/key.json --id k --db $DB ? UPGRADE_REQUIRED
  signing-key list --db $DB ? UPGRADE_REQUIRED
  signing-key remove k --db $DB --yes ? UPGRADE_REQUIRED
  issuer set id-$DB --audience app --read users/$sub --keys $DIR/key.json --db $DB ? UPGRADE_REQUIRED
  issuer list --db $DB ? UPGRADE_REQUIRED
  issuer remove id-$DB --db $DB --yes ? UPGRADE_REQUIRED
  export $DIR/$DB.ndjson --db $GROUP-data --prefix users/
  import $DIR/$DB.ndjson --db $DB ? UPGRADE_REQUIRED
  index create plain --on users/ --field email --db $DB
  index create live --on users/ --field email --depth 1 --db $DB ? UPGRADE_REQUIRED
  index create led --on users/ --field email --leading-parts 1 --db $DB ? UPGRADE_REQUIRED
  index list --db $DB
  index verify --db $DB
  index drop plain --db $DB --yes
  queue send 1 --db $DB
  queue send 2 --ordering-key a --db $DB ? UPGRADE_REQUIRED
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
  queue schedule delete yearly --db $DB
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
  backup stop --wait $WAIT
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
      code === 0 || failure === refusals,
      `${variables.DB}: ${args.join(' ')}: ${io.stderr}`,
    ).toBe(true);
    output = io.stdout;
  }
  return output;
}

const open = (node, database) =>
  openKv({ endpoints: [node.endpoint], database, timeoutMs: 30_000 });

async function fill(cluster, group, version) {
  const { token } = await cluster.createDatabase(`${group}-data`, group);
  await using kv = await open(cluster.node(group), `${group}-data`);
  const selection = version >= 4 && { where: { deletedAt: null } };
  await kv.createIndex('by_email', {
    on: ['users'],
    fields: ['email'],
    unique: true,
    ...selection,
  });
  for (const n of [1, 2, 3]) {
    await kv.set(['users', n], { email: `${n}@${group}.example` }, { expireIn: 3_600_000 });
    await kv.enqueue(n, version >= 4 ? { orderingKey: 'order' } : {});
  }
  expect(await post(cluster.node(group), token, 'increment/visits')).toBeUndefined();
  return token;
}

/** Writes the users without their index, which a group of an older release may be unable to take. */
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
async function post(node, token, path, body?) {
  const headers = {
    authorization: `Bearer ${token}`,
    'idempotency-key': randomBytes(8).toString('hex'),
  };
  const response = await fetch(`${node.httpUrl}/v2/json/${path}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  return (await response.json()).error;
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

async function restart(cluster, group, program?) {
  await cluster.kill(group);
  cluster.node(group).start([], { program });
  await cluster.group(group).waitForLeader(90_000);
  await cluster.waitUntilActive();
}

/** Release 0.4.0 puts an index of version 4 into the log of g1, whose backup must still replay. This build refuses the index. */
async function restoreTooEarly(cluster, program, DIR) {
  const node = cluster.node('g2');
  await run(node, 'backup save $DIR/early.kvbackup --db g2-data', { DIR });
  const restore = async () => {
    const args = [
      'backup',
      'restore',
      join(DIR, 'early.kvbackup'),
      '--as=early',
      `--endpoint=${node.endpoint}`,
    ];
    const command = new TestProcess(args, { program });
    await command.exited;
    return command.output;
  };
  const early = await restore();
  expect(early).toContain('Indexes must be loaded in step 1');
  await restart(cluster, 'g2');
  expect(await restore()).toContain('group g1 is at version 3');
}

/** Restores each group from its continuous backup, and compares every database. */
async function checkBackups(cluster, DIR, olderVersion) {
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
  // A node before release 0.6.0 cannot tell what it has shipped, so a stop that waits is refused.
  await run(cluster.node('g2'), ending, { DIR, WAIT: olderVersion >= 6 ? '30s' : '0' });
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
  { release: '0.6.0', older: 'g1', versions: { g1: 6, g2: 6 } },
  { release: '0.6.0', older: 'g2', versions: { g1: latestClusterVersion, g2: 6 } },
  { release: '0.5.0', older: 'g1', versions: { g1: 5, g2: 5 } },
  { release: '0.5.0', older: 'g2', versions: { g1: latestClusterVersion, g2: 5 } },
  { release: '0.4.0', older: 'g1', versions: { g1: 4, g2: 4 } },
  { release: '0.4.0', older: 'g2', versions: { g1: latestClusterVersion, g2: 4 } },
  { release: '0.3.0', older: 'g2', versions: { g1: latestClusterVersion, g2: 3 } },
  // Release 0.4.0 has raised g2 above g1 on the way.
  { release: '0.3.0', older: 'g1', versions: { g1: 3, g2: 4 } },
])('$older runs $release', { timeout: 600_000 }, async ({ release, older, versions }) => {
  const { program } = await loadReleasedBuild(release);
  await using cluster = await GroupCluster.start(2, { program });
  const newer = groups.find((group) => group !== older);
  const DIR = cluster.group('g1').directory;
  writeFileSync(join(DIR, 'key.json'), publicKey);
  await run(cluster.node('g1'), 'backup start $DIR/backups', { DIR });
  const between =
    versions.g2 > versions.g1 ? (await loadReleasedBuild('0.4.0')).program : undefined;
  await restart(cluster, newer, between);
  const [tokens, contents] = [{}, {}];
  for (const group of groups) {
    await awaitVersion(cluster, group, versions[group]);
    tokens[group] = await fill(cluster, group, versions[group]);
    writePlainExport(DIR, group);
    contents[group] = await contentOf(cluster.node(group), `${group}-data`);
  }
  if (between !== undefined) await restoreTooEarly(cluster, between, DIR);

  for (const entry of versions[older] >= 4 ? groups : []) {
    const connect = () => open(cluster.node(entry), `${older}-data`);
    // Each client learns from its first refusal to do without views and count checks.
    await using reporter = await connect();
    await using counter = await connect();
    expect(await reporter.transaction(countTwice, { readOnly: true })).toEqual([3, 3]);
    expect(await counter.transaction((tx) => countTwice(tx.delete(['absent'])))).toEqual([3, 3]);
  }

  // Commits that would travel together must reach the older group one by one, also through a newer node.
  for (const entry of groups) {
    for (const token of Object.values(tokens)) {
      const options = { endpoints: [cluster.node(entry).httpUrl], token, timeoutMs: 30_000 };
      await using web = await openWebKv(options);
      await verifyChat(web);
      await using kv = await openKv({ ...options, endpoints: [cluster.node(entry).endpoint] });
      await verifyChat(kv);
    }
  }

  const requests = [
    [5, 'increment/visits?max=1'],
    [5, 'atomic', { countChecks: [{ prefix: 'seats', count: 0 }] }],
    [4, 'atomic', { rangeChecks: [{ prefix: 'seats', entries: [] }] }],
    [4, 'atomic', { enqueues: [{ value: 1, orderingKey: 'a' }] }],
  ].filter(([version]) => version > versions[older]);
  for (const [, path, body] of requests) {
    expect(await post(cluster.node(newer), tokens[older], path, body)).toMatchObject({
      code: 'UPGRADE_REQUIRED',
      message: expect.stringContaining(`group ${older}`),
    });
    expect(await post(cluster.node(older), tokens[newer], path, body)).toMatchObject({
      code: 'INVALID_REQUEST',
    });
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
      // The database keeps the index that the import gave it. An older release may have refused the index.
      const count = versions[older] >= 6 ? Infinity : 3;
      expect((await contentOf(cluster.node(entry), DB)).entries.slice(0, count)).toEqual(
        contents[GROUP].entries.filter(([[first]]) => first !== 'visits').slice(0, count),
      );
    }
  }

  for (const group of groups) {
    expect(await contentOf(cluster.node(group), `${group}-data`)).toEqual(contents[group]);
    await awaitVersion(cluster, group, versions[group]);
  }
  await checkBackups(cluster, DIR, versions[older]);
  expect(cluster.logs()).not.toMatch(/damaged|fatal/);
  await restart(cluster, older);
  for (const group of groups) await awaitVersion(cluster, group, latestClusterVersion);
});
