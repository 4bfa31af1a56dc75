/** Watches over real sockets, with well-behaved and misbehaving clients. */
import { once } from 'node:events';
import { status } from '@grpc/grpc-js';
import { afterEach, describe, expect, test } from 'vitest';
import { WatchRequest, WatchResponse } from '../../../protos/gen/kv.ts';
import { CatalogAccess } from '../../../service/access/access.ts';
import type { CallGuard } from '../../../service/ports/access.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { WatchHub } from '../../../service/watch/watch-hub.ts';
import { WatchedKeys } from '../../../storage/index.ts';
import { Catalog } from '../../../storage/kv/catalog/catalog.ts';
import { textOfBytes, userDataPrefix } from '../../../storage/kv/model/keyspace.ts';
import { CATALOG_CLUSTER, CatalogFixture, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { bytesValue, FakeGateway, keyOf, stamp } from './fake-gateway.ts';
import { framed, RawClient, readResponse } from '../../support/rpc/raw-client.ts';
import { backupMethods } from '../../../api/index.ts';
import { openGuard } from '../../../service/index.ts';

const watchPath = '/kvorum.kv.v1.KV/Watch';
const a = keyOf('a');
const watchA = framed(WatchRequest.encode({ keys: [a] }).finish());

const open: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(async (server) => await server.stop()));
});

async function startServer(guard: CallGuard = openGuard, catalog: Catalog = new Catalog()) {
  const gateway = new FakeGateway();
  const watchedKeys = new WatchedKeys();
  const hub = new WatchHub({ clock: systemClock, gateway, watchedKeys, catalog: () => catalog });
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs: 200 },
    { gateway, watch: hub, guard, clock: systemClock, onBug: () => undefined },
  );
  const stop = async (): Promise<void> => {
    hub.stop();
    await server.stop();
  };
  open.push({ stop });
  const put = (text: string): void => {
    gateway.appliedIndex++;
    gateway.put(a, bytesValue(text), stamp(gateway.appliedIndex));
    watchedKeys.onApplied([userDataPrefix(0) + textOfBytes(a)]);
  };
  return { hub, server, gateway, put, stop };
}

/** Returns the values in a response body, in order. */
function valuesOf(body: Buffer): readonly string[] {
  const values: string[] = [];
  for (let at = 0; at + 5 <= body.length;) {
    const end = at + 5 + body.readUInt32BE(at + 1);
    if (end > body.length) break;
    const { state } = WatchResponse.decode(body.subarray(at + 5, end));
    const data = state?.entries[0]?.entry?.value?.data;
    values.push(data ? Buffer.from(data).toString() : 'absent');
    at = end;
  }
  return values;
}

/** A call whose messages are read as they come. */
function openWatch(client: RawClient, headers: Readonly<Record<string, string>> = {}) {
  const stream = client.open(watchPath, headers);
  const response = readResponse(stream);
  stream.end(watchA);
  return { stream, response, message: async () => void (await once(stream, 'data')) };
}

test('a watch sends the state, then the changes, and says what to do when the node stops', async () => {
  const { server, put, stop } = await startServer();
  using client = new RawClient(server.port);
  const { response, message } = openWatch(client);
  await message();
  for (const text of ['1', '2']) {
    const delivered = message();
    put(text);
    await delivered;
  }
  await stop();
  const { body, status: code, message: text, detail } = await response;
  expect(valuesOf(body)).toEqual(['absent', '1', '2']);
  expect(code).toBe(status.UNAVAILABLE);
  expect(decodeURIComponent(text)).toContain('watch again on another node');
  expect(detail).toMatchObject({ code: 'STOPPING', retryable: true, outcome: 'not-applied' });
});

test('a caller that cancels, and one whose connection breaks, free their watches at once', async () => {
  const { hub, server } = await startServer();
  const client = new RawClient(server.port);
  const [first, second] = [openWatch(client), openWatch(client)];
  await Promise.all([first.message(), second.message()]);
  expect(hub.load.watches).toBe(2);
  first.stream.close(8);
  await until(() => hub.load.watches === 1);
  client.session.destroy();
  await until(() => hub.load.watches === 0);
  await until(() => server.load.calls === 0);
});

test('a deadline ends the call, and frees the watch', async () => {
  const { hub, server } = await startServer();
  using client = new RawClient(server.port);
  const { response } = openWatch(client, { 'grpc-timeout': '100m' });
  const { status: code, detail } = await response;
  expect([code, detail?.code]).toEqual([status.DEADLINE_EXCEEDED, 'DEADLINE_EXCEEDED']);
  expect(hub.load.watches).toBe(0);
});

test('a watch without a deadline stays open alongside other calls', async () => {
  const { server, put } = await startServer();
  using client = new RawClient(server.port);
  const { message, stream, response } = openWatch(client);
  await message();
  const get = await client.call('/kvorum.kv.v1.KV/Get', framed(new Uint8Array()));
  expect(get.status).toBe(0);
  const delivered = message();
  put('late');
  await delivered;
  stream.close(8);
  expect(valuesOf((await response).body)).toEqual(['absent', 'late']);
});

test('a stalled reader costs one message, and gets the newest state when it resumes', async () => {
  const { server, put, gateway } = await startServer();
  using client = new RawClient(server.port);
  const { stream, response, message } = openWatch(client);
  await message();
  stream.pause();
  // A message fills the window of the stream, so none is buffered beyond the next.
  const large = 'x'.repeat(65_000);
  for (let count = 0; count < 200; count++) {
    put(`${count} ${large}`);
    await new Promise(setImmediate);
  }
  expect(server.load.bytes).toBeLessThan(4 * 65_536);
  const last = gateway.appliedIndex;
  stream.resume();
  const bodies: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => bodies.push(chunk));
  await until(() => valuesOf(Buffer.concat(bodies)).at(-1)?.startsWith('199 ') === true);
  stream.close(8);
  const delivered = valuesOf((await response).body);
  expect(delivered.length).toBeLessThan(20);
  expect(last).toBe(207);
});

test('a node that has diverged ends its watches', async () => {
  const { hub, server, gateway } = await startServer();
  using client = new RawClient(server.port);
  const { response, message } = openWatch(client);
  await message();
  gateway.isDiverged = true;
  hub.onDiverged();
  expect((await response).detail?.code).toBe('DIVERGED');
});

/** A server that authorizes against a catalog. */
async function startGuarded() {
  const fixture = new CatalogFixture();
  const guard = new CatalogAccess({
    gateway: new FakeGateway(),
    clock: systemClock,
    clusterId: CATALOG_CLUSTER,
    catalog: () => fixture.catalog,
    hasState: true,
    ageMs: () => (isCurrent.now ? 0 : undefined),
    hasLease: () => isCurrent.now,
  });
  const isCurrent = { now: true };
  return { fixture, isVouchedFor: isCurrent, ...(await startServer(guard, fixture.catalog)) };
}

describe('a watch that loses access fails as a new call would:', () => {
  test.each<[string, Readonly<Record<string, string>>, (f: CatalogFixture) => void, string]>([
    [
      'its token was revoked',
      { authorization: 'Bearer a-token-of-shop' },
      (fixture) => fixture.revokeToken(1),
      'UNAUTHENTICATED',
    ],
    [
      'the database of its token was dropped',
      { authorization: 'Bearer a-token-of-shop' },
      (fixture) => fixture.dropDatabase(1),
      'UNAUTHENTICATED',
    ],
    [
      'the database that it names was dropped',
      { 'kvorum-database': 'shop' },
      (fixture) => fixture.dropDatabase(1),
      'DATABASE_NOT_FOUND',
    ],
    [
      'another database has the name',
      { 'kvorum-database': 'shop' },
      (fixture) => {
        fixture.dropDatabase(1);
        fixture.apply({ kind: 'createDatabase', id: uuidOf(2), name: 'shop' });
      },
      'DATABASE_NOT_FOUND',
    ],
    [
      'the cluster now requires a token',
      {},
      (fixture) => fixture.createToken(2, 'a-token-of-an-admin', 'admin'),
      'UNAUTHENTICATED',
    ],
  ])('%s', async (_name, headers, change, code) => {
    const { fixture, hub, server } = await startGuarded();
    fixture.createDatabases('shop');
    fixture.createToken(1, 'a-token-of-shop', 'full', 1);
    using client = new RawClient(server.port);
    const { response, message } = openWatch(client, headers);
    await message();
    change(fixture);
    hub.onApplied();
    expect((await response).detail?.code).toBe(code);
    expect(hub.load.watches).toBe(0);
  });

  test('its token is unknown on a node that may be behind', async () => {
    const { fixture, isVouchedFor: isCurrent, hub, server } = await startGuarded();
    isCurrent.now = false;
    fixture.createToken(1, 'a-token', 'full');
    using client = new RawClient(server.port);
    const { response, message } = openWatch(client, { authorization: 'Bearer a-token' });
    await message();
    fixture.revokeToken(1);
    hub.onApplied();
    expect((await response).detail).toMatchObject({ code: 'NO_LEADER', retryable: true });
  });
});

test('a node that serves no backups says so', async () => {
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs: 0 },
    { gateway: new FakeGateway(), guard: openGuard, clock: systemClock, onBug: () => undefined },
  );
  open.push(server);
  using client = new RawClient(server.port);
  expect((await client.call(backupMethods.Save.path, Buffer.of())).status).toBe(
    status.UNIMPLEMENTED,
  );
});

/** Spins the event loop until the condition holds; only the test's timeout bounds it. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise(setImmediate);
}
