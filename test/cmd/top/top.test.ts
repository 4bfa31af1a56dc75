import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { pause } from '../../../base/clock.ts';
import { notApplied } from '../../../client/core/errors.ts';
import { RowScope } from '../../../protos/gen/admin.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const row = (part: string, calls: number, more = {}) => ({
  database: 'shop',
  operation: 'list',
  scope: RowScope.ROW_SCOPE_PART,
  part: encodeKey([part]),
  millicalls: 1000 * calls,
  entries: 10 * calls,
  bytes: 1024 * calls,
  timeUs: 500 * calls,
  ...more,
});

const nodesOf = (name: string) =>
  ['n1', 'n2', ...(name === 'n1' ? [] : ['n3'])].map((each) => ({
    name: each,
    grpcAddress: `${each}:1`,
  }));

/** The endpoint `forward:1` reaches n1. Only n2 knows of n3, as of a read replica in its group. */
function setUp(rows = [row('users', 400)]) {
  const [clock, io] = [new ManualClock(), new FakeIo()];
  const failures = new Map<string, string>();
  const asked: { address: string; prefix: Uint8Array[]; durationMs: number }[] = [];
  const sampleTraffic = async (address: string, request) => {
    asked.push({ address, ...request });
    const failure = failures.get(address);
    if (failure !== undefined) throw notApplied(failure, `${address} failed`);
    if (request.durationMs > 0) await pause(clock, request.durationMs);
    const name = address.replace('forward', 'n1').slice(0, 2);
    return { nodeId: name, grpcAddress: `${name}:1`, nodes: nodesOf(name), rows, ...request };
  };
  const servingNodes = async () => (await sampleTraffic('forward:1', { durationMs: 0 })).nodes;
  const openClient = () => ({ admin: { sampleTraffic, servingNodes }, close: () => undefined });
  const start = (...args: string[]) =>
    runCommand(['top', '--endpoint', 'forward:1', ...args], { io, clock, openClient });
  const top = async (...args: string[]) => {
    const running = start(...args);
    await clock.advance(2000);
    return await running;
  };
  return { clock, io, failures, asked, start, top };
}

test('a pipe gets one sample of all nodes, each asked once', async () => {
  const { top, asked } = setUp([
    row('$(x) *', 2, { operation: 'write', timeUs: 900_000 }),
    row('users', 400),
    row('', 1, { operation: 'queue_write', scope: RowScope.ROW_SCOPE_NO_KEY }),
  ]);
  const { code, stdout } = await top();
  expect(code).toBe(0);
  expect(stdout).toBe(`605 calls/s on 3 nodes

PREFIX             DATABASE  OPERATION    CALLS/S  ENTRIES/S  BYTES/S    MS/S
users/             shop      list         600      6,000      600.0 KiB  300
%24%28x%29%20%2A/  shop      write        3        30         3.0 KiB    1,350
(no key)           shop      queue_write  1.5      –          –          0.8

to look deeper: kvorum top users/ --db shop
`);
  const sampled = asked.filter(({ durationMs }) => durationMs > 0).map(({ address }) => address);
  expect(sampled).toEqual(['n1:1', 'n2:1', 'n3:1']);
});

test('the parts beyond the limit are summed, so that many ids do not hide their load', async () => {
  const ids = Array.from({ length: 100 }, (_, id) => row(`id${id}`, 2));
  const { top, asked } = setUp([row('hot', 20), ...ids]);
  const { stdout } = await top('%2A/*', '--limit', '2');
  expect(stdout).toMatch(/^%2A\/\*\/\*\/ +shop +list +297 .*\n%2A\/\*\/hot\/ +shop +list +30 /m);
  expect(stdout).toContain("kvorum top '%2A/*/*/' --db shop");
  expect(asked.at(-1)?.prefix).toEqual([encodeKey(['*']), new Uint8Array()]);
});

test('a small rate is not shown as none', async () => {
  const { stdout } = await setUp([row('rare', 0.02)]).top();
  expect(stdout).toMatch(/^rare\/ +shop +list +<0\.1 /m);
});

test('JSON has rates in the chosen order, and the nodes that are missing', async () => {
  const { top, failures } = setUp([row('users', 400), row('slow', 2, { timeUs: 900_000 })]);
  failures.set('n3:1', 'UPGRADE_REQUIRED');
  const { code, stdout, stderr } = await top('--json', '--sort', 'time');
  expect(JSON.parse(stdout)).toMatchObject({
    nodeCount: 2,
    missing: [{ name: 'n3', address: 'n3:1', problem: expect.stringContaining('too old') }],
    rows: [
      { prefix: 'slow/', timeMsPerSecond: 900 },
      { prefix: 'users/', callsPerSecond: 400, entriesPerSecond: 4000, bytesPerSecond: 409_600 },
    ],
  });
  expect([code, stderr]).toEqual([6, expect.stringContaining('lacks the calls of n3')]);
});

test('an endpoint stands in for a node whose own address is unreachable', async () => {
  const { top, failures } = setUp();
  failures.set('n1:1', 'UNREACHABLE');
  expect(await top()).toMatchObject({ code: 0, stdout: expect.stringMatching(/^600 .* 3 nodes/) });
});

test('a terminal follows nodes that leave and return, until Ctrl-C', async () => {
  const { start, clock, io, failures, asked } = setUp();
  io.stdoutIsTerminal = true;
  const running = start('--no-color');
  const screen = () => io.stdout.split('\u001B[H\u001B[J').at(-1);
  await clock.advance(2000);
  expect(screen()).toMatch(/^600 calls\/s on 3 nodes/);
  for (const name of ['n2', 'n3']) failures.set(`${name}:1`, 'UNREACHABLE');
  await clock.advance(4000);
  expect(screen()).toMatch(
    /^200 calls\/s on 1 of 3 nodes\nMISSING n2 \(n2:1\): n2:1 failed\nMISSING n3/,
  );
  failures.clear();
  await clock.advance(4000);
  expect(screen()).toMatch(/^600 calls\/s on 3 nodes/);
  io.interrupt();
  expect((await running).code).toBe(0);
  const count = asked.length;
  await clock.advance(10_000);
  expect(asked).toHaveLength(count);
});

test.each([
  [['--interval', '1m'], 'must be at most 30s'],
  [['--sort', 'size'], 'is not one of calls, entries, bytes, time'],
  [['a/'.repeat(17)], 'at most 16 parts'],
  [['a//b'], 'has an empty part'],
])('%j is a usage error', async (args, message) => {
  expect(await setUp().top(...args)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
