import { expect, test } from 'vitest';
import { runBench } from '../../../cmd/bench/bench.ts';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { runProgram } from '../../../cmd/program.ts';
import { SystemClock } from '../../../base/system.ts';
import { openKv } from '../../../client/index.ts';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/admin/catalog-client.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { SingleNode } from '../single-node.ts';

/** Stub for the commands that this test does not run. */
const unusedCommand = async (): Promise<number> => await Promise.resolve(exitCodes.otherError);

/** Runs `kvorum bench` through the real command line. */
async function run(
  endpoint: string,
  output: string,
  args: readonly string[],
  io = new FakeIo(),
): Promise<{ readonly code: number; readonly io: FakeIo }> {
  io.files.set('token', 'the-admin-token\n');
  const clock = new SystemClock();
  const code = await runProgram(['bench', '--endpoint', endpoint, '--output', output, ...args], {
    io,
    clock,
    version: '1.2.3',
    randomBytes: () => new Uint8Array(0),
    openClient: () => new FakeClient(),
    serve: unusedCommand,
    up: unusedCommand,
    bench: async (raw, global) =>
      await runBench(raw, { io, global, clock, random: seededRandom(9) }),
    sim: unusedCommand,
    chaos: unusedCommand,
  });
  return { code, io };
}

const short = ['--duration', '150ms', '--warmup', '0', '--keys', '100', '--concurrency', '4'];

test('bench prints its results as a table or as JSON', async () => {
  await using single = await SingleNode.start();
  const table = await run(single.endpoint, 'table', short);
  expect(table.code).toBe(0);
  for (const label of ['workload', 'throughput', 'latency', 'errors', 'server CPU', 'memory']) {
    expect(table.io.stdout).toMatch(new RegExp(`^${label} `, 'm'));
  }
  expect(table.io.stdout).toMatch(/^errors +none$/m);
  expect(table.io.stderr).toBe('');
  const json = await run(single.endpoint, 'json', [...short, '--workload', 'get']);
  const report: unknown = JSON.parse(json.io.stdout);
  expect(report).toMatchObject({ workload: 'get', errors: {}, nodes: [{ name: 'n1' }] });
  expect(report).toHaveProperty('operations');
  expect(report).not.toHaveProperty('regions');
  expect(table.io.stdout).not.toContain('region');
});

test.each(['put', 'mixed', 'atomic'])(
  'the workload %s leaves the database as it was',
  async (name) => {
    await using single = await SingleNode.start();
    await using kv = await openKv(single.endpoint);
    for (const n of [-1, 0, 1, 2]) await kv.set(['bench', n], 'mine');
    const before = await Array.fromAsync(kv.list({ prefix: [] }));
    const { io } = await run(single.endpoint, 'table', [...short, '--workload', name]);
    expect(io.stdout).toMatch(/^errors +none$/m);
    expect(await Array.fromAsync(kv.list({ prefix: [] }))).toEqual(before);
  },
);

test.each([
  ['its load', ['--workload', 'put']],
  ['its fill', ['--workload', 'get', '--keys', '100000000']],
])('a bench that is interrupted in %s deletes its entries', async (_, args) => {
  await using single = await SingleNode.start();
  await using kv = await openKv(single.endpoint);
  const io = new FakeIo();
  const running = run(single.endpoint, 'table', ['--duration', '1h', ...args], io);
  await expect.poll(() => kv.count({ prefix: ['kvorum.bench'] }), { timeout: 20_000 }).not.toBe(0);
  io.interrupt();
  expect((await running).code).toBe(exitCodes.interrupted);
  expect(await kv.count({ prefix: [] })).toBe(0);
});

test('with regions, bench also prints the latency of each kind of operation', async () => {
  await using single = await SingleNode.start({ region: 'eu' });
  await waitFor('the region', () => single.node.status().members[0]?.region);
  const table = await run(single.endpoint, 'table', short);
  expect(table.io.stdout).toMatch(
    /^REGION +THROUGH +STRONG GET +EVENTUAL GET +LIST +PUT +ATOMIC$/m,
  );
  expect(table.io.stdout).toMatch(/^eu +n1 \(leader\)(?: +[\d.]+ \/ [\d.]+){5}$/m);
  const json = await run(single.endpoint, 'json', short);
  const measured = { operations: 2, errors: {} };
  expect(JSON.parse(json.io.stdout)).toMatchObject({
    workload: 'put',
    regions: [
      {
        region: 'eu',
        node: { name: 'n1', isLeader: true },
        workloads: {
          get: measured,
          'get-eventual': measured,
          list: measured,
          put: measured,
          atomic: measured,
        },
      },
    ],
  });
});

test('bench sends the token and the database name', async () => {
  await using single = await SingleNode.start();
  const options = { endpoints: [single.endpoint], timeoutMs: 5_000 };
  const admin = new AdminClient(options, { clock: new SystemClock() });
  const catalog = new CatalogClient(admin);
  await catalog.createDatabase({ name: 'shop', id: uuidOf(1) });
  const hash = hashOf('the-admin-token');
  const token = { id: tokenIdOf(1), hash, tokenKind: 'admin', label: '' } as const;
  await catalog.createToken({ ...token, database: undefined });
  const refused = await run(single.endpoint, 'table', short);
  expect(refused.code).toBe(exitCodes.notAllowed);
  expect(refused.io.stderr).toContain('requires a token');
  const named = [...short, '--token-file', 'token', '--db', 'shop'];
  const { code, io } = await run(single.endpoint, 'table', named);
  expect(code).toBe(0);
  expect(io.stdout).toMatch(/^errors +none$/m);
  admin.close();
});

test('all invalid options are reported together, before connecting', async () => {
  const args = ['--workload', 'x', '--concurrency', '0', '--keys', '5', '--duration', 'long'];
  const { code, io } = await run('127.0.0.1:1', 'table', [...args, '--target', 'all']);
  expect(code).toBe(exitCodes.usage);
  expect(io.stderr).toBe(
    'error: --workload: "x" is not one of put, get, get-eventual, mixed, list, atomic; ' +
      '--target: "all" is not one of leader, spread; ' +
      '--concurrency: "0" must be at least 1; ' +
      '--keys: "5" must be at least 100; ' +
      '--duration: "long" is not a duration such as 500ms, 30s, 1h30m or 7d\n',
  );
});

test('bench exits with 6 and names the endpoints if no node responds', async () => {
  const { code, io } = await run('127.0.0.1:1', 'table', short);
  expect(code).toBe(exitCodes.unavailable);
  expect(io.stderr).toBe('error: no node responded at 127.0.0.1:1\n');
});
