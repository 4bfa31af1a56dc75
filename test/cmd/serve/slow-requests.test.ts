import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { kvMethods, NoLeaderError, PermissionDeniedError } from '../../../api/index.ts';
import { logSlowRequests } from '../../../cmd/serve/slow-requests.ts';
import { RequestMeter } from '../../../rpc/index.ts';
import { defaultDatabaseId, encodeKey } from '../../../api/model/index.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  CATALOG_CLUSTER,
  CatalogFixture,
  tokenIdOf,
  uuidOf,
} from '../../support/rpc/catalog-fixture.ts';
import { captureLog } from '../single-node.ts';

const anonymous = grpc(undefined);

function grpc(token: string | undefined, database?: string) {
  const head = { authorization: token && `Bearer ${token}`, database, cluster: undefined };
  return { head, method: kvMethods.Get, request: new Uint8Array() };
}

function http(token: string, id: string) {
  const headers = { authorization: `Bearer ${token}`, 'x-denokv-version': '3' };
  const header = (name: string) => headers[name] ?? id;
  const head = { method: 'POST', path: '/v2/snapshot_read', header, identity: {} };
  return { head, request: new Uint8Array() };
}

function commit(token: string, ...paths: string[]) {
  const value = { data: Buffer.from('private value'), encoding: 3 };
  const mutations = paths.map((path) => ({ kind: 1, key: encodeKey(path.split('/')), value }));
  const { Atomic: method } = kvMethods;
  return { ...grpc(token), method, request: method.request.encode({ mutations }).finish() };
}

const nameOfDatabase = (database: number) => ['default', 'shop'][database];

function open() {
  const clock = new ManualClock();
  const fixture = new CatalogFixture();
  fixture.createDatabases('shop');
  fixture.createToken(1, 'secret-of-shop', 'full', 1);
  fixture.createToken(2, 'secret-of-admin', 'admin');
  const { logger, lines } = captureLog();
  const requests = new RequestMeter(clock);
  const catalog = () => fixture.catalog;
  const guard = new CatalogAccess({
    clusterId: CATALOG_CLUSTER,
    catalog,
    clock,
    gateway: { state: { now: 0 } },
    hasState: true,
    ageMs: () => 0,
    hasLease: () => true,
  });
  requests.watchSlow(500, logSlowRequests({ guard, catalog, nameOfDatabase, clock, logger }));
  const take = (ms: number, messages = anonymous, error?: Error, meter = requests.operations.get) =>
    meter.end(meter.begin() - ms, error)?.(messages);
  const logged = () => lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  return { clock, requests, take, lines, logged };
}

test('a request is logged from the threshold on, unless it is a stream', () => {
  const { requests, take, logged } = open();
  take(499);
  take(500, anonymous, new NoLeaderError());
  take(60_000, anonymous, undefined, requests.operations.queue_poll);
  expect(logged()).toMatchObject([
    { level: 'warn', msg: 'slow request', operation: 'get', durationMs: 500, code: 'NO_LEADER' },
  ]);
});

test.each([
  [anonymous, undefined, undefined],
  [grpc('secret-of-shop'), tokenIdOf(1), 'shop'],
  [grpc('secret-of-admin', 'shop'), tokenIdOf(2), 'shop'],
  [grpc('secret-of-admin', 'misplaced-secret'), tokenIdOf(2), undefined],
  [grpc('mistyped-secret'), undefined, undefined],
  [http('secret-of-admin', uuidOf(1)), tokenIdOf(2), 'shop'],
  [
    http('secret-of-admin', defaultDatabaseId(CATALOG_CLUSTER, createHash)),
    tokenIdOf(2),
    'default',
  ],
])('the caller is named from the catalog, never from a header (%#)', (head, tokenId, database) => {
  const { take, lines, logged } = open();
  take(600, head);
  expect(logged().map((line) => [line['tokenId'], line['database']])).toEqual([
    [tokenId, database],
  ]);
  expect(lines.join('')).not.toContain('secret');
});

test('the line has the first key part with the most entries, and no later part or value', () => {
  const { take, lines, logged } = open();
  take(600, commit('secret-of-shop', 'counts/private', 'orders/private/1', 'orders/private/2'));
  take(600, commit('secret-of-shop', `\n${'a'.repeat(1000)}`), new NoLeaderError());
  expect(logged()).toMatchObject([
    { database: 'shop', prefix: 'orders/', entries: 3 },
    { prefix: `%0A${'a'.repeat(60)}…/`, entries: 1, code: 'NO_LEADER' },
  ]);
  expect(lines.join('')).not.toContain('private');
});

test('a refused or malformed request is logged without keys', () => {
  const { take, logged } = open();
  take(600, commit('mistyped-secret', 'orders/1'), new NoLeaderError());
  take(600, commit('secret-of-shop', 'orders/1'), new PermissionDeniedError('no'));
  take(600, { ...commit('secret-of-shop'), request: Buffer.of(0x0f) });
  expect(logged().map(({ prefix }) => prefix)).toEqual([undefined, undefined, undefined]);
});

test('at most 10 lines are logged in 10 seconds, and the next one counts the others', () => {
  const { clock, requests, take, logged } = open();
  for (let count = 0; count < 1000; count += 1) take(600);
  expect(logged()).toHaveLength(10);
  clock.jump(10_000);
  take(600);
  take(600);
  expect(
    logged()
      .slice(9)
      .map(({ skipped }) => skipped),
  ).toEqual([undefined, 990, undefined]);
  expect(requests.operations.get.slowCount).toBe(1002);
});

test('the totals cover reads and writes that have ended', () => {
  const { requests, take } = open();
  const { atomic, status } = requests.operations;
  take(1);
  take(20_000, anonymous, new NoLeaderError(), atomic);
  take(1, anonymous, new NoLeaderError(), status);
  atomic.begin();
  const { reads, writes } = requests.totals();
  expect(reads).toMatchObject({ requests: 1, errors: 0, latencySumMs: 1 });
  expect(writes).toMatchObject({ requests: 1, errors: 1, latencySumMs: 20_000 });
  expect(reads.latencyBuckets.slice(2, 4)).toEqual([
    { upToMs: 0.5, count: 0 },
    { upToMs: 1, count: 1 },
  ]);
  expect(reads.latencyBuckets.at(-1)).toEqual({ upToMs: 10_000, count: 1 });
});
