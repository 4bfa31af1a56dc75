/** `kvorum doctor` and the audit log on real processes, which log errors only. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { KvorumClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import type { Diagnosis } from '../../../tools/doctor/index.ts';
import { program, TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const [root, app] = ['the-secret-of-the-admin', 'the-secret-of-the-app'];

test('doctor follows a cluster from health to the loss of its quorum, and actions are logged', async () => {
  await using files = await TestCluster.prepare(0);
  const rootFile = join(files.directory, 'root');
  writeFileSync(rootFile, root, { mode: 0o600 });
  const nodeOptions = ['--log-level', 'error', '--admin-token-file', rootFile];
  await using cluster = await TestCluster.prepare(3, { token: app, nodeOptions });
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')];
  const n4 = await cluster.prepareJoining('n4', n1, [
    ...nodeOptions,
    '--learner',
    '--grpc-server',
    'library',
  ]);
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const kvorum = (token: string, ...args: readonly string[]) =>
    spawnSync(process.execPath, [program, ...args], {
      encoding: 'utf8',
      env: { KVORUM_ENDPOINT: endpoints.join(','), DENO_KV_ACCESS_TOKEN: token },
    });
  const doctor = (token: string) => {
    const { status, stdout } = kvorum(token, 'doctor', '--json');
    const { findings = [] } = JSON.parse(stdout || '{}') as Partial<Diagnosis>;
    // A busy machine has slow disks and elections.
    const codes = findings.map(({ code }) => code).filter((code) => !/SLOW|FREQUENT/.test(code));
    return { status, codes };
  };
  const audited = async (...patterns: readonly RegExp[]) =>
    await waitFor(`the audit log to have ${patterns.join(' ')}`, () => {
      const lines = cluster.nodes.flatMap(({ log }) => log.split('\n'));
      return lines.find((line) =>
        [/"level":"audit"/, ...patterns].every((each) => each.test(line)),
      );
    });
  const local = /"address":"127\.0\.0\.1"/;

  for (const node of cluster.nodes) node.start();
  await audited(/member\.join/, /"name":"n4"/, /"done"/);
  await audited(/version\.raise/, /"done"/);
  await audited(/token\.load/, /"kind":"admin"/);
  await audited(/token\.load/, /"kind":"full"/);

  // n4 is a member before it serves, and before the leader has heard from it.
  const settled = async () =>
    await waitFor('doctor to find every node in order', () => {
      const result = doctor(root);
      return result.codes.every((code) => code.includes('BACKUP')) ? result : undefined;
    });
  expect(await settled()).toEqual({ status: 11, codes: ['NO_RECENT_BACKUP'] });
  expect(kvorum(root, 'backup', 'save', join(cluster.directory, 'saved')).status).toBe(0);
  await audited(/backup\.save/, /"done"/, local);
  expect((await settled()).codes).toEqual([]);
  expect(kvorum(root, 'doctor').stdout).not.toContain('Node.js');
  expect(doctor(app)).toEqual({ status: 5, codes: [] });

  expect(kvorum(app, 'db', 'create', 'shop', '--endpoint', n4.endpoint).status).toBe(5);
  await audited(
    /"node":"n4"/,
    /database\.create/,
    /"refused"/,
    /"label":"token file of a node"/,
    local,
  );
  for (const [name, endpoint] of [
    ['grpc', n1.endpoint],
    ['http', `${n1.httpUrl}/default`],
  ] as const) {
    using kv = await openKv({ endpoints: [endpoint], token: app });
    await kv.deleteRange({ prefix: [name] });
    await audited(/range\.delete/, new RegExp(`"prefix":".{3}${name}`), /"done"/, local);
  }
  const client = new KvorumClient(
    { endpoints, timeoutMs: 10_000, token: root },
    { clock: systemClock },
  );
  // The clients may have sent their writes straight to the leader.
  const details = await Promise.all(
    endpoints.map(async (endpoint) => (await client.status(endpoint, { details: true })).details),
  ).finally(() => client.close());
  const writes = details.map((each) => each?.totals?.writes.requests ?? 0);
  expect(Math.max(...writes)).toBeGreaterThan(0);
  expect(details.flatMap((each) => each?.events ?? []).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['election', 'admin']),
  );
  expect(cluster.logs()).not.toContain('the-secret');

  await Promise.all([n1.kill(), n2.kill()]);
  const outage = await waitFor('n3 to give up its leader', () => {
    const result = doctor(root);
    return result.codes[0] === 'NO_LEADER' ? result : undefined;
  });
  expect([outage.status, ...outage.codes.slice(1, 3)]).toEqual([12, 'NODE_DOWN', 'NODE_DOWN']);
});
