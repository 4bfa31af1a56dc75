/** Runs the shipped file of `kvorum/web` against a real cluster, in every runtime that it supports. */
import { execFile } from 'node:child_process';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { signingAlgorithms } from '../../../../api/model/index.ts';
import { KvU64, openKv } from '../../../../client/index.ts';
import type * as Web from '../../../../client/web.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { clusterToken as token, startKvCluster } from '../../../support/cluster/kv-cluster.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { identity } from '../../../support/tls/identities.ts';
import type { CaseResult } from '../case-runner.ts';
import { catalog } from '../cases/catalog.ts';
import { root } from '../client-process.ts';
import { faults, startFaultyProxy } from './faulty-proxy.ts';
import type { FaultyProxy } from './faulty-proxy.ts';
import { runtimeNames, startRuntimes } from './runtimes.ts';
import type { Run } from './runtimes.ts';
import { runScenarios } from './scenarios.ts';
import { sampleValues, show } from './values.ts';
import { runKvorum } from '../../../support/cluster/command.ts';

const web = (await import(join(root, 'dist/web/index.js'))) as typeof Web;
const timeoutMs = 60_000;
const closers: (() => unknown)[] = [];
let cluster: TestCluster, proxy: FaultyProxy, run: Run;
/** Found before the admin token exists, which a status then needs. */
let leader: TestCluster['nodes'][number];
let endpoints: string[], url: string, admin: string;

const node = (args: string[], env = {}) => promisify(execFile)(process.execPath, args, { env });
const open = (...urls: string[]) => web.openKv({ endpoints: urls, token: admin, timeoutMs });
const inEach = async (step: Parameters<Run>[1]) =>
  Object.fromEntries(
    await Promise.all(runtimeNames.map(async (name) => [name, await run(name, step)] as const)),
  );
const forEach = (names: readonly string[], value: unknown) =>
  Object.fromEntries(names.map((name) => [name, value]));
const advises = (advice: string, outcome: string) => ({
  message: expect.stringContaining(advice) as unknown,
  outcome,
});

beforeAll(async () => {
  proxy = await startFaultyProxy(() => url);
  closers.push(() => proxy.close());
  cluster = await startKvCluster({
    nodeOptions: ['--cors-origins', proxy.url, '--election-timeout', '2s'],
  });
  closers.push(() => cluster.close());
  leader = await cluster.waitForLeader();
  url = leader.httpUrl;
  endpoints = [...new Set([url, ...cluster.nodes.map(({ httpUrl }) => httpUrl)])];
  const kvorum = (...args: string[]) => runKvorum([...args, '--endpoint', leader.endpoint]);
  await kvorum('db', 'create', 'shop');
  const signingKeys = await Promise.all(
    signingAlgorithms.map(
      async (name) => (await kvorum('signing-key', 'create', '--algorithm', name)).stdout,
    ),
  );
  admin = (await kvorum('token', 'create', '--admin')).stdout.trim();
  const faulty = Object.fromEntries(faults.map((fault) => [fault, `${proxy.url}/${fault}`]));
  faulty['dead'] = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const [tlsPort] = await freePorts(1);
  const tlsServer = createServer(identity).listen(tlsPort, '127.0.0.1');
  closers.push(() => tlsServer.close());
  run = await startRuntimes(
    { endpoints, token, timeoutMs, faulty, signingKeys, untrusted: `https://127.0.0.1:${tlsPort}` },
    proxy.url,
    (close) => closers.push(close),
  );
});
afterAll(async () => {
  for (const close of closers.toReversed()) await close();
});

describe('in every runtime', () => {
  test('each method gives the results of the client with sockets', async () => {
    await using kv = await openKv({ endpoints: [cluster.node('n1').endpoint], token, timeoutMs });
    const expected = await runScenarios(kv, 'sockets');
    expect(await inEach('scenarios')).toEqual(forEach(runtimeNames, expected));
  });

  test('each kind of value is read as any writer wrote it, or refused at the write', async () => {
    expect(await inEach('write')).toEqual(forEach(runtimeNames, []));
    await run('deno', 'writeUnmodified');
    const values = Object.entries(sampleValues((value) => new KvU64(value)));
    const shown = Object.fromEntries(values.map(([name, value]) => [name, show(value)]));
    const expected = forEach([...runtimeNames, 'unmodified', 'json'], shown);
    const headers = { authorization: `Bearer ${token}` };
    for (const name of Object.keys(shown)) {
      const at = (writer: string) => `${url}/v2/json/keys/values/${writer}/${name}`;
      const body = await (await fetch(at('bun'), { headers })).text();
      const response = await fetch(at('json'), { method: 'PUT', headers, body });
      expect([name, response.status]).toEqual([name, 200]);
    }
    expect(await inEach('read')).toEqual(forEach(runtimeNames, expected));
    expect(await run('deno', 'readUnmodified')).toEqual(expected);
  });

  test('calls leave a faulty URL, and a resent commit is applied once', async () => {
    expect(await inEach('failover')).toEqual(
      forEach(runtimeNames, forEach([...faults, 'dead'], [1, 1])),
    );
  });

  test('signToken makes a valid token with each algorithm', async () => {
    expect(await inEach('sign')).toEqual(forEach(runtimeNames, [1, 2, 3]));
  });

  test('streams and writes continue after a signed token expires', async () => {
    const results = await Promise.all([inEach('renew'), run('chromium', 'renewEventSource')]);
    expect(results).toEqual([forEach(runtimeNames, [1, 1]), 'later']);
  });

  test('the error for an untrusted certificate says how this runtime trusts a CA', async () => {
    // The last attempt may time out before it fails, and then has no cause to name.
    await expect
      .poll(() => inEach('untrusted'))
      .toMatchObject({
        node: advises('NODE_EXTRA_CA_CERTS', 'not-applied'),
        bun: advises('NODE_EXTRA_CA_CERTS', 'not-applied'),
        deno: advises('DENO_CERT', 'not-applied'),
        workerd: advises('trustedCertificates', 'not-applied'),
        chromium: advises('into the browser', 'unknown'),
      });
  });

  test('a failure names its cause and its outcome', async () => {
    expect(await inEach('failures')).toMatchObject(
      forEach(runtimeNames, [
        { name: 'KvorumCallError', code: 'UNAUTHENTICATED', outcome: 'not-applied' },
        { code: 'DATABASE_NOT_FOUND', outcome: 'not-applied' },
        {
          name: 'OutcomeUnknownError',
          message: expect.stringContaining('HTTP status 404, not as a Kvorum database'),
        },
        { name: 'OutcomeUnknownError', outcome: 'unknown' },
      ]),
    );
  });
});

test("concurrent requests share the client in a worker's global scope", async () => {
  const numbers = Array.from({ length: 20 }, (_, at) => at + 1);
  expect(new Set(await Promise.all(numbers.map(() => run('workerd', 'count'))))).toEqual(
    new Set(numbers),
  );
});

test("the cases of Deno's API pass, except those that wait or make thousands of calls", async () => {
  const only = catalog
    .filter(
      (it) =>
        'run' in it && !it.waits && it.only === undefined && !/\bscaled\b/.test(String(it.run)),
    )
    .map(({ number }) => number);
  const args = [
    join(root, 'dist/test/system/clients/web/cases-main.js'),
    '--target',
    `${url}/shop`,
    '--only',
    only.join(),
  ];
  const { stdout } = await node(args, { DENO_KV_ACCESS_TOKEN: admin });
  const results = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as CaseResult);
  expect(results.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
  expect(results.length).toBeGreaterThan(50);
});

const get = async (at: string, database: string) =>
  await (await web.openKv({ endpoints: at, token: admin, database })).get(['cold']);

test('a cold commit or get is one request, at any URL of a database', async () => {
  proxy.paths.length = 0;
  await (await open(`${proxy.url}/kv/shop`)).set(['cold'], 1);
  expect((await (await open(`${proxy.url}/kv/db/shop/`)).get(['cold'])).value).toBe(1);
  expect((await (await open(`${proxy.url}/kv`)).get(['cold'])).value).toBeNull();
  expect(proxy.paths.map((path) => path.split('/').at(-1))).toEqual(['AtomicOnce', 'Get', 'Get']);

  expect((await get(endpoints.join(', '), 'shop')).value).toBe(1);
  await expect(get(`${url}/shop`, 'other')).rejects.toThrow('the options name another');
});

test('a network error names its reason', async () => {
  const kv = await open(`http://127.0.0.1:${(await freePorts(1))[0]}`);
  await expect(kv.queue().purge({ timeoutMs: 2100 })).rejects.toMatchObject({
    message: expect.stringContaining('ECONNREFUSED') as unknown,
    outcome: 'not-applied',
  });
});

function shiftClock(ms: number): void {
  const now = Date.now.bind(Date);
  const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() + ms);
  onTestFinished(() => spy.mockRestore());
}

test.each([-1, 48])(
  'a commit is applied once with a clock that is off by %i hours',
  async (hours) => {
    shiftClock(hours * 3_600_000);
    expect((await (await open(url)).increment(['skewed', hours])).value).toBe(1);
  },
);

test('a commit whose key may be forgotten is not sent anew', async () => {
  shiftClock(-3_600_000);
  const kv = await open(`${proxy.url}/reset`, url);
  await expect(kv.increment(['forgotten'])).rejects.toThrow(web.OutcomeUnknownError);
  expect((await kv.increment(['forgotten'])).value).toBe(1);
});

test('a process that was frozen beyond the deadline of a commit goes on', async () => {
  const script = `
    import { openKv } from ${JSON.stringify(join(root, 'dist/web/index.js'))};
    const kv = await openKv(${JSON.stringify({ endpoints: [`${proxy.url}/hung`, url], token, timeoutMs })});
    const first = await kv.increment(['frozen'], 1, { timeoutMs: 2000 }).catch(({ code }) => code);
    console.log(first, (await kv.increment(['frozen'])).value);`;
  proxy.paths.length = 0;
  const running = node(['--input-type=module', '-e', script]);
  onTestFinished(() => void running.child.kill('SIGKILL'));
  await waitFor('the commit', () => proxy.paths[0]);
  running.child.kill('SIGSTOP');
  const deadline = Date.now() + 2000;
  await waitFor('its deadline', () => Date.now() > deadline);
  running.child.kill('SIGCONT');
  expect((await running).stdout).toBe('OUTCOME_UNKNOWN 2\n');
});

test('sums and a feed are exact across the death of the leader', async () => {
  const kv = await open(...endpoints);
  const feed = kv.changes({ prefix: ['sums'] });
  await feed.next();
  const writers = Array.from({ length: 10 }, async () => {
    for (let count = 0; count < 20; count++) await kv.atomic().sum(['sums', 1], 1n).commit();
  });
  let count = 0n;
  for await (const event of feed) {
    if (event.kind === 'progress') continue;
    expect(event).toMatchObject({ changes: [{ value: { value: ++count } }] });
    if (count === 30n) await leader.kill();
    if (count === 200n) break;
  }
  await Promise.all(writers);
  expect(String((await kv.get(['sums', 1])).value)).toBe('200');
});
