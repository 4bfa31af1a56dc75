/** The gRPC server over real sockets, called through grpc-js and with raw HTTP/2. */
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { credentials, loadPackageDefinition, status } from '@grpc/grpc-js';
import type { ServiceError } from '@grpc/grpc-js';
import { loadSync, type PackageDefinition } from '@grpc/proto-loader';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AtomicRequest, GetRequest, GetResponse, ListRequest } from '../../../protos/gen/kv.ts';
import { NoLeaderError, StoppingError } from '../../../api/errors.ts';
import { frameFlag, frameType } from '../../../net/http2/frames.ts';
import { CatalogAccess } from '../../../service/access/access.ts';
import { CatalogService } from '../../../rpc/grpc/admin/catalog-service.ts';
import { callsInFlightMax } from '../../../api/limits.ts';
import { KvorumServer, type GrpcServerKind } from '../../../rpc/grpc/server.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import type { CatalogReads } from '../../../storage/index.ts';
import { CATALOG_CLUSTER, CatalogFixture } from '../../support/rpc/catalog-fixture.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { TestClient } from '../../support/cluster/cluster-client.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { bytesValue, FakeGateway, keyOf, sampleStatus, stamp } from './fake-gateway.ts';
import { headers, RawPeer } from '../../net/http2/server-support.ts';
import { frame } from '../../net/http2/support.ts';
import { framed, RawClient, readResponse } from '../../support/rpc/raw-client.ts';
import { healthy, unreadyFor } from '../../support/sample-health.ts';
import { openGuard } from '../../../service/index.ts';

const getPath = '/kvorum.kv.v1.KV/Get';
const atomicPath = '/kvorum.kv.v1.KV/Atomic';
const setA = framed(AtomicRequest.encode({ mutations: [{ key: keyOf('a'), kind: 2 }] }).finish());

let grpcServer: GrpcServerKind;
const open: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map(async (server) => await server.stop()));
});

async function startServer(drainMs = 200) {
  const gateway = new FakeGateway();
  gateway.put(keyOf('a'), bytesValue('1'));
  const bugs: unknown[] = [];
  const reported = { health: healthy };
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs, grpcServer },
    {
      gateway,
      guard: openGuard,
      health: () => reported.health,
      clock: systemClock,
      onBug: (error) => bugs.push(error),
    },
  );
  open.push(server);
  return { gateway, bugs, server, reported };
}

/** Blocks writes until the test releases them. */
function holdWrites(gateway: FakeGateway) {
  const events = new EventEmitter();
  const arrived = once(events, 'arrived');
  gateway.onWrite = async () => {
    events.emit('arrived');
    await once(events, 'release');
    return { kind: 'committed', versionstamp: stamp(9) };
  };
  return { arrived, release: () => events.emit('release') };
}

const healthDefinition = loadSync(join(import.meta.dirname, '../../../protos/health.proto'), {
  enums: String,
  defaults: true,
});

/** A dynamic grpc-js client. */
function stockClient(
  port: number,
  definition: PackageDefinition,
  service: readonly string[],
): StockClient {
  let found: unknown = loadPackageDefinition(definition);
  for (const name of service) found = (found as Record<string, unknown>)[name];
  const Constructor = found as new (address: string, credential: unknown) => StockClient;
  return new Constructor(`127.0.0.1:${port}`, credentials.createInsecure());
}

type Done = (error: ServiceError | null, response: unknown) => void;
type StockClient = {
  Check(request: object, done: Done): void;
  List(request: object, done: Done): void;
  Watch(request: object): EventEmitter & { cancel(): void };
  ServerReflectionInfo(): EventEmitter & { write(request: object): void; end(): void };
  close(): void;
};

/** A server that requires tokens. */
async function startGuarded(options: { isVouchedFor: boolean; hasState: boolean }) {
  const fixture = new CatalogFixture();
  fixture.createDatabases('shop');
  fixture.createToken(1, 'root', 'admin');
  fixture.createToken(2, 'of-shop', 'full', 1);
  fixture.createToken(3, 'reads-shop', 'readOnly', 1);
  const gateway = new FakeGateway();
  const catalog = (): CatalogReads => fixture.catalog;
  const clusterId = CATALOG_CLUSTER;
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs: 0, grpcServer },
    {
      gateway,
      guard: new CatalogAccess({
        gateway,
        clock: systemClock,
        clusterId,
        catalog,
        hasState: options.hasState,
        ageMs: () => (options.isVouchedFor ? 0 : undefined),
        hasLease: () => options.isVouchedFor,
      }),
      catalog: new CatalogService({
        gateway,
        clock: systemClock,
        random: seededRandom(1),
        clusterId,
        catalog,
      }),
      clock: systemClock,
      onBug: () => undefined,
    },
  );
  open.push(server);
  const client = new RawClient(server.port);
  const call = async (path: string, body: Buffer, token?: string): Promise<number | undefined> => {
    const more = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return (await client.call(path, body, more)).status;
  };
  return { fixture, gateway, client, call, port: server.port };
}

describe.each(['own', 'library'] as const)('the client port, served by %j', (kind) => {
  beforeEach(() => {
    grpcServer = kind;
  });

  test('every method serves a grpc-js client built from the published proto files', async () => {
    const { server } = await startServer();
    const client = new TestClient(`127.0.0.1:${server.port}`);
    expect(await client.get([keyOf('a'), keyOf('b')])).toMatchObject({
      kind: 'read',
      entries: [{ value: { data: Buffer.from('1') } }, {}],
    });
    expect(await client.set('k', 'v')).toEqual({ kind: 'committed', versionstamp: stamp(7) });
    expect(await client.status()).toMatchObject({
      name: sampleStatus.name,
      term: sampleStatus.term,
    });
    client.close();
  });

  test('a method that does not exist is UNIMPLEMENTED', async () => {
    const { server } = await startServer();
    using client = new RawClient(server.port);
    const response = await client.call('/kvorum.kv.v1.KV/Nothing', framed(new Uint8Array()));
    expect(response.status).toBe(status.UNIMPLEMENTED);
    expect(response.detail).toMatchObject({ code: 'UPGRADE_REQUIRED', outcome: 'not-applied' });
  });

  test('a failure carries its code, the leader, and whether the write may have happened', async () => {
    const { server, gateway } = await startServer();
    gateway.onWrite = async () => await Promise.reject(new StoppingError());
    using client = new RawClient(server.port);
    const response = await client.call(atomicPath, setA);
    expect(response.status).toBe(status.UNAVAILABLE);
    expect(response.detail).toEqual({
      code: 'STOPPING',
      outcome: 'not-applied',
      retryable: true,
      leader: '127.0.0.1:4513',
    });
  });

  test('an unexpected error is reported as a bug, and its details are hidden from the client', async () => {
    const { server, gateway, bugs } = await startServer();
    const bug = new TypeError('secret');
    gateway.onWrite = async () => await Promise.reject(bug);
    using client = new RawClient(server.port);
    const response = await client.call(atomicPath, setA);
    expect([response.status, response.message]).toEqual([status.INTERNAL, 'internal%20error']);
    expect(response.detail).toMatchObject({ code: 'INTERNAL', outcome: 'unknown' });
    expect(bugs).toEqual([bug]);
  });

  test('corruption on disk stops the node instead of only failing the call', async () => {
    const { server, gateway, bugs } = await startServer();
    const damage = new CorruptionError('the state is damaged');
    gateway.onWrite = async () => await Promise.reject(damage);
    using client = new RawClient(server.port);
    expect((await client.call(atomicPath, setA)).status).toBe(status.INTERNAL);
    expect(bugs).toEqual([damage]);
  });

  test('a call whose deadline has passed fails without effect', async () => {
    const { server, gateway } = await startServer();
    using client = new RawClient(server.port);
    const response = await client.call(atomicPath, setA, { 'grpc-timeout': '1n' });
    expect(response.status).toBe(status.DEADLINE_EXCEEDED);
    expect(gateway.writes).toEqual([]);
  });

  test('nothing is counted as in flight after all calls have ended', async () => {
    const { server } = await startServer();
    using client = new RawClient(server.port);
    const request = framed(GetRequest.encode({ keys: [keyOf('a')] }).finish());
    const responses = await Promise.all(
      Array.from({ length: 50 }, async () => await client.call(getPath, request)),
    );
    for (const { body } of responses) {
      expect(GetResponse.decode(body.subarray(5)).entries).toHaveLength(1);
    }
    await expect.poll(() => server.load).toEqual({ calls: 0, bytes: 0 });
  });

  describe('health', () => {
    const service = ['grpc', 'health', 'v1', 'Health'];

    test.each(['', 'kvorum.kv.v1.KV'])('of %j is SERVING', async (name) => {
      const { server } = await startServer();
      const client = stockClient(server.port, healthDefinition, service);
      const response = await new Promise((resolve) => {
        client.Check({ service: name }, (error, health) => resolve(error ?? health));
      });
      client.close();
      expect(response).toEqual({ status: 'SERVING' });
    });

    test('of all names is listed', async () => {
      const { server } = await startServer();
      const client = stockClient(server.port, healthDefinition, service);
      const response = await new Promise((resolve) => {
        client.List({}, (error, health) => resolve(error ?? health));
      });
      client.close();
      const serving = { status: 'SERVING' };
      expect(response).toEqual({
        statuses: { '': serving, 'kvorum.kv.v1.KV': serving, eventual: serving },
      });
    });

    test.each([
      ['kvorum.kv.v1.KV', healthy, unreadyFor('no leader')],
      ['eventual', unreadyFor('no leader'), { ...unreadyFor('diverged'), servesEventual: false }],
    ])('a watcher of %s is notified of a fault, and of its end', async (name, good, bad) => {
      const { server, reported } = await startServer();
      const client = stockClient(server.port, healthDefinition, service);
      const watch = client.Watch({ service: name });
      watch.on('error', () => undefined);
      expect(await once(watch, 'data')).toEqual([{ status: 'SERVING' }]);
      reported.health = bad;
      server.reportHealth();
      expect(await once(watch, 'data')).toEqual([{ status: 'NOT_SERVING' }]);
      reported.health = good;
      server.reportHealth();
      expect(await once(watch, 'data')).toEqual([{ status: 'SERVING' }]);
      watch.cancel();
      client.close();
    });

    test('a watcher is notified that the node is stopping', async () => {
      const { server, gateway } = await startServer(10_000);
      const { arrived, release } = holdWrites(gateway);
      const client = stockClient(server.port, healthDefinition, service);
      using raw = new RawClient(server.port);
      const held = raw.call(atomicPath, setA);
      await arrived;
      const watch = client.Watch({ service: '' });
      watch.on('error', () => undefined);
      expect(await once(watch, 'data')).toEqual([{ status: 'SERVING' }]);
      const stopped = server.stop();
      expect(await once(watch, 'data')).toEqual([{ status: 'NOT_SERVING' }]);
      watch.cancel();
      release();
      await held;
      client.close();
      await stopped;
    });
  });

  test.each(['v1', 'v1alpha'])(
    'reflection %s describes the services and their files',
    async (version) => {
      const { server } = await startServer();
      const file = `@grpc/reflection/build/proto/grpc/reflection/${version}/reflection.proto`;
      const path = join(import.meta.dirname, '../../../node_modules', file);
      const client = stockClient(server.port, loadSync(path), [
        'grpc',
        'reflection',
        version,
        'ServerReflection',
      ]);
      const stream = client.ServerReflectionInfo();
      stream.write({ listServices: '' });
      expect(await once(stream, 'data')).toMatchObject([
        {
          listServicesResponse: {
            service: [
              { name: 'kvorum.kv.v1.KV' },
              { name: 'kvorum.queue.v1.Queue' },
              { name: 'kvorum.index.v1.Indexes' },
              { name: 'kvorum.admin.v1.Admin' },
              { name: 'kvorum.backup.v1.Backup' },
              { name: 'kvorum.signing.v1.SigningKeys' },
              { name: 'grpc.health.v1.Health' },
              { name: 'kvorum.kv.json.v1.KV' },
              { name: 'kvorum.queue.json.v1.Queue' },
              { name: 'kvorum.index.json.v1.Indexes' },
            ],
          },
        },
      ]);
      stream.write({ fileContainingSymbol: 'kvorum.kv.v1.KV' });
      const [described] = (await once(stream, 'data')) as [
        { fileDescriptorResponse: { fileDescriptorProto: Buffer[] } },
      ];
      const files = Buffer.concat(described.fileDescriptorResponse.fileDescriptorProto);
      expect(files.includes('AtomicRequest')).toBe(true);
      stream.end();
      client.close();
    },
  );

  describe('stop', () => {
    test('lets a call in flight finish, and accepts no new one', async () => {
      const { server, gateway } = await startServer(10_000);
      const { arrived, release } = holdWrites(gateway);
      using client = new RawClient(server.port);
      const held = client.call(atomicPath, setA);
      await arrived;
      const stopped = server.stop();
      using late = new RawClient(server.port);
      const refused = await readResponse(late.open(getPath));
      expect(refused.status).toBe(undefined);
      release();
      expect((await held).status).toBe(status.OK);
      await stopped;
    });

    // grpc-js names the last stream in its first GOAWAY, so the client can retry elsewhere.
    test.runIf(kind === 'own')(
      'serves a call that was in transit when GOAWAY was sent',
      async () => {
        const { server } = await startServer(10_000);
        using peer = await RawPeer.open(server.port);
        await peer.settled();
        const stopped = server.stop();
        peer.send(headers(1, atomicPath), frame(frameType.data, frameFlag.endStream, 1, setA));
        expect(await peer.trailers(1)).toMatchObject({ 'grpc-status': '0' });
        const ping = await peer.find(({ type, flags }) => type === frameType.ping && flags === 0);
        peer.send(frame(frameType.ping, frameFlag.ack, 0, ping.payload));
        await peer.closed();
        await stopped;
      },
    );

    test('aborts calls that outlast the grace period, and closes idle connections', async () => {
      const { server, gateway } = await startServer(50);
      const { arrived } = holdWrites(gateway);
      using idle = new RawClient(server.port);
      using busy = new RawClient(server.port);
      await once(idle.session, 'connect');
      const held = busy.call(atomicPath, setA);
      await arrived;
      await server.stop();
      expect((await held).status).toBe(undefined);
      await expect.poll(() => idle.session.closed).toBe(true);
    });

    test('may be called twice', async () => {
      const { server } = await startServer();
      const both = Promise.all([server.stop(), server.stop()]);
      await expect(both).resolves.toHaveLength(2);
    });
  });

  test('opening fails if the address is in use', async () => {
    const { server, gateway } = await startServer();
    const second = KvorumServer.open(
      { address: `127.0.0.1:${server.port}`, drainMs: 0, grpcServer },
      { gateway, guard: openGuard, clock: systemClock, onBug: () => undefined },
    );
    await expect(second).rejects.toThrow('EADDRINUSE');
  });

  describe('authorization', () => {
    const listDatabases = framed(new Uint8Array());
    const listPath = '/kvorum.admin.v1.Admin/ListDatabases';
    const statusPath = '/kvorum.admin.v1.Admin/Status';

    test("every service checks the call's token, and a revoked one fails on the same connection", async () => {
      const node = await startGuarded({ isVouchedFor: true, hasState: true });
      using client = node.client;
      expect(client).toBeDefined();
      const { call, gateway, fixture } = node;
      const { OK, UNAUTHENTICATED, PERMISSION_DENIED } = status;
      expect(await call(atomicPath, setA)).toBe(UNAUTHENTICATED);
      expect(await call(atomicPath, setA, 'wrong')).toBe(UNAUTHENTICATED);
      expect(await call(atomicPath, setA, 'reads-shop')).toBe(PERMISSION_DENIED);
      expect(gateway.writes).toEqual([]);
      expect(await call(atomicPath, setA, 'root')).toBe(OK);
      expect(await call(atomicPath, setA, 'of-shop')).toBe(OK);
      expect(gateway.writes).toMatchObject([{ database: 0 }, { database: 1 }]);
      expect(await call(listPath, listDatabases)).toBe(UNAUTHENTICATED);
      expect(await call(listPath, listDatabases, 'of-shop')).toBe(PERMISSION_DENIED);
      expect(await call(listPath, listDatabases, 'root')).toBe(OK);
      expect(await call(statusPath, framed(new Uint8Array()))).toBe(UNAUTHENTICATED);
      expect(await call(statusPath, framed(new Uint8Array()), 'root')).toBe(OK);
      expect(await call('/grpc.health.v1.Health/Check', framed(new Uint8Array()))).toBe(OK);
      fixture.revokeToken(2);
      expect(await call(atomicPath, setA, 'of-shop')).toBe(UNAUTHENTICATED);
    });

    // The grpc-js server has no separate share for unauthenticated calls.
    test.runIf(kind === 'own')(
      'unauthenticated streams up to the call limit do not lock other clients out',
      async () => {
        const node = await startGuarded({ isVouchedFor: true, hasState: true });
        using client = node.client;
        expect(client).toBeDefined();
        const peers = await Promise.all(
          [1, 2, 3, 4].map(async () => await RawPeer.open(node.port)),
        );
        for (const peer of peers) {
          for (let at = 0; at < callsInFlightMax / peers.length; at += 1) {
            peer.send(headers(2 * at + 1, '/kvorum.kv.v1.KV/Pipeline'));
          }
          await peer.settled();
        }
        expect(await node.call(atomicPath, setA, 'root')).toBe(status.OK);
        const check = await node.call('/grpc.health.v1.Health/Check', framed(new Uint8Array()));
        expect(check).toBe(status.OK);
        expect(await node.call(atomicPath, setA)).toBe(status.UNAUTHENTICATED);
        for (const peer of peers) peer.socket.destroy();
      },
    );

    test('catalog changes are authorized only after catching up', async () => {
      const node = await startGuarded({ isVouchedFor: true, hasState: true });
      using client = node.client;
      expect(client).toBeDefined();
      node.fixture.revokeToken(1);
      // This node has not applied the new admin token yet.
      node.gateway.onBarrier = async () => {
        node.fixture.createToken(9, 'root', 'admin');
        await Promise.resolve();
      };
      expect(await node.call(listPath, listDatabases)).toBe(status.UNAUTHENTICATED);
      expect(node.gateway.barriers).toBe(1);
    });

    test('a strong get that waits for the revocation of its token is refused', async () => {
      const node = await startGuarded({ isVouchedFor: true, hasState: true });
      using client = node.client;
      expect(client).toBeDefined();
      node.gateway.leads = false;
      node.gateway.onBarrier = async () => {
        node.fixture.revokeToken(2);
        await Promise.resolve();
      };
      const get = framed(GetRequest.encode({ keys: [keyOf('a')] }).finish());
      expect(await node.call('/kvorum.kv.v1.KV/Get', get, 'of-shop')).toBe(status.UNAUTHENTICATED);
    });

    test('a list ends when its token is revoked', async () => {
      const node = await startGuarded({ isVouchedFor: true, hasState: true });
      using client = node.client;
      for (let at = 0; at < 40; at += 1) {
        node.gateway.put(keyOf(`k${at}`), bytesValue(Buffer.alloc(60_000, at)));
      }
      const list = client.open('/kvorum.kv.v1.KV/List', { authorization: 'Bearer of-shop' });
      list.end(framed(ListRequest.encode({ prefix: new Uint8Array() }).finish()));
      // The window is full now, and the rest waits.
      await once(list, 'readable');
      node.fixture.revokeToken(2);
      const { status: code, body } = await readResponse(list);
      expect(code).toBe(status.UNAUTHENTICATED);
      expect(body.length).toBeLessThan(1_500_000);
    });

    test('a node without a leader withholds its status from an unknown token', async () => {
      const node = await startGuarded({ isVouchedFor: false, hasState: true });
      using client = node.client;
      expect(client).toBeDefined();
      node.gateway.onBarrier = async () => await Promise.reject(new NoLeaderError());
      const ask = async (token?: string): Promise<number | undefined> =>
        await node.call(statusPath, framed(new Uint8Array()), token);
      expect(await ask('root')).toBe(status.OK);
      expect(await ask('made-up')).toBe(status.UNAVAILABLE);
      expect(await ask()).toBe(status.UNAUTHENTICATED);
      node.fixture.revokeToken(1);
      expect([await ask(), await ask('made-up')]).toEqual([status.OK, status.OK]);
    });

    test('a node without state serves only its status until it has caught up', async () => {
      const node = await startGuarded({ isVouchedFor: false, hasState: false });
      using client = node.client;
      expect(client).toBeDefined();
      node.fixture.revokeToken(1);
      expect(await node.call(statusPath, framed(new Uint8Array()))).toBe(status.OK);
      node.gateway.onBarrier = async () => {
        node.fixture.createToken(9, 'root', 'admin');
        await Promise.resolve();
      };
      expect(await node.call(atomicPath, setA)).toBe(status.UNAUTHENTICATED);
      expect(node.gateway.writes).toEqual([]);
      expect(await node.call(atomicPath, setA, 'of-shop')).toBe(status.OK);
      expect(node.gateway.barriers).toBe(1);
    });
  });
});
