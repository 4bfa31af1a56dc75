import { beforeEach, describe, expect, test } from 'vitest';
import {
  DivergedError,
  InvalidRequestError,
  NoLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  StoppingError,
} from '../../../api/errors.ts';
import type { HttpResponse, HttpHandler, HttpRequest } from '../../../rpc/http/http-port.ts';
import { outcomeUnknownText, stoppingText } from '../../../rpc/kvconnect/failures.ts';
import { holdMs } from '../../../rpc/kvconnect/limits.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { bytesValue, FakeGateway, keyOf } from '../grpc/fake-gateway.ts';
import {
  collect,
  TestAccess,
  databaseId,
  makeHandler,
  pointRange,
  readOnlyToken,
  request,
  setOf,
  token,
} from './connect-client.ts';
import {
  decodeReadOutput,
  decodeWriteOutput,
  encodeRead,
  encodeWrite,
} from './datapath-reference.ts';

let clock: ManualClock;
let gateway: FakeGateway;
let handle: HttpHandler;
beforeEach(() => {
  clock = new ManualClock();
  gateway = new FakeGateway();
  handle = makeHandler({ gateway, clock });
});

const supported = (...versions: readonly unknown[]) =>
  Buffer.from(JSON.stringify({ supportedVersions: versions }));
const setA = encodeWrite({ mutations: [setOf(keyOf('a'), Buffer.of(1))] });
const getA = encodeRead({ ranges: [pointRange(keyOf('a'))] });

async function text(of: HttpRequest): Promise<string> {
  const { status, type, body } = await collect(handle(of));
  return `${status} ${type ?? '-'} ${body.toString()}`;
}

const plain = (of: string) => of.replace(' ', ' text/plain ');

describe('the order of validation', () => {
  const bad = { authorization: undefined, 'x-denokv-version': '9', 'x-denokv-database-id': 'x' };
  /** Each step fixes one more error and keeps all later ones. */
  test.each<readonly [string, string, Readonly<Record<string, string | undefined>>, string]>([
    ['the path', '/v2/nothing', bad, '404 Resource not found.'],
    ['the version', '/v2/atomic_write', bad, '400 Expected protocol version 2.'],
    [
      'the authorization header',
      '/v2/atomic_write',
      { ...bad, 'x-denokv-version': '3' },
      '401 Malformed authorization header.',
    ],
    [
      'the token',
      '/v2/atomic_write',
      { ...bad, 'x-denokv-version': '2', authorization: 'Bearer other' },
      '401 Invalid access token.',
    ],
    [
      'the database',
      '/v2/atomic_write',
      { ...bad, 'x-denokv-version': '3', authorization: `Bearer ${token}` },
      '400 Invalid database id.',
    ],
    [
      'the body',
      '/v2/atomic_write',
      {},
      '400 Request protobuf is invalid: a field is longer than its message.',
    ],
  ])('%s comes next', async (_, path, headers, expected) => {
    expect(await text(request(path, '0a05', { headers }))).toBe(plain(expected));
  });

  test.each([
    ['x-denokv-version', undefined, '400 Expected protocol version 2.'],
    ['x-denokv-version', '1', '400 Expected protocol version 2.'],
    ['x-denokv-version', '4', '400 Expected protocol version 2.'],
    ['authorization', '', '401 Malformed authorization header.'],
    ['authorization', token, '401 Malformed authorization header.'],
    ['authorization', `Basic ${token}`, '401 Invalid access token.'],
    ['authorization', `Bearer  ${token}`, '401 Invalid access token.'],
    ['authorization', 'Bearer ', '401 Invalid access token.'],
    ['x-denokv-database-id', undefined, '400 Invalid database id.'],
    ['x-denokv-database-id', '00000000-0000-0000-0000-000000000000', '400 Invalid database id.'],
  ])('the header %s: %s', async (name, value, expected) => {
    for (const path of ['/v2/snapshot_read', '/v2/atomic_write', '/v2/watch']) {
      expect(await text(request(path, '', { headers: { [name]: value } }))).toBe(plain(expected));
    }
  });

  test('header values are accepted in every spelling that clients use', async () => {
    for (const headers of [
      { authorization: `bearer ${token}` },
      { authorization: `BEARER ${token}` },
      { 'x-denokv-database-id': databaseId.toUpperCase() },
      { 'x-denokv-version': '2' },
      { 'content-type': undefined },
    ]) {
      expect((await collect(handle(request('/v2/atomic_write', setA, { headers })))).status).toBe(
        200,
      );
    }
  });

  test('version 2 has no watches', async () => {
    const headers = { 'x-denokv-version': '2', authorization: undefined };
    expect(await text(request('/v2/watch', new Uint8Array(), { headers }))).toBe(
      '400 text/plain Expected protocol version 3.',
    );
  });

  test('a method other than POST is 405, and an unknown path 404', async () => {
    for (const path of ['/', '/v2/snapshot_read', '/v2/atomic_write', '/v2/watch']) {
      expect(await text(request(path, '', { method: 'GET' }))).toBe('405 - ');
    }
    for (const path of ['/nothing', '/v2', '/v2/', '/v2/snapshot_read/', '//', '']) {
      expect(await text(request(path))).toBe('404 text/plain Resource not found.');
    }
  });
});

const ask = async (body: Uint8Array, authorization = `Bearer ${token}`) =>
  await collect(handle(request('/', body, { headers: { authorization } })));

describe('metadata', () => {
  test('has exactly the fields that all clients accept, and needs no leader', async () => {
    gateway.leads = false;
    const { status, type, body } = await ask(supported(1, 2, 3));
    expect({ status, type }).toEqual({ status: 200, type: 'application/json' });
    expect(JSON.parse(body.toString())).toEqual({
      version: 3,
      databaseId,
      endpoints: [{ url: 'v2', consistency: 'strong' }],
      token,
      expiresAt: new Date(clock.wall() + 86_400_000).toISOString(),
    });
    expect(gateway.barriers).toBe(0);
  });

  test('requires a valid bearer token', async () => {
    const body = supported(3);
    expect((await ask(body, 'Basic x')).body.toString()).toBe('Invalid access token.');
    expect((await ask(body, 'Bearer x')).status).toBe(401);
    expect((await ask(body, `bearer ${token}`)).status).toBe(200);
    const without = request('/', body, { headers: { authorization: undefined } });
    expect(await text(without)).toBe('401 text/plain Malformed authorization header.');
  });
});

describe('an unknown token on a node that may be stale', () => {
  const headers = { authorization: `Bearer ${token}` };
  let access: TestAccess;
  beforeEach(() => {
    access = new TestAccess({ gateway, clock });
    access.node.isCurrent = false;
    access.revoke();
    handle = makeHandler({ gateway, clock, access });
  });
  const both = (): readonly HttpRequest[] => [
    request('/', supported(3), { headers }),
    request('/v2/atomic_write', setA, { headers }),
  ];

  test('is accepted if the node finds it after catching up', async () => {
    for (const requested of both()) {
      access.revoke();
      gateway.onBarrier = async () => {
        await Promise.resolve();
        access.create();
      };
      expect((await collect(handle(requested))).status).toBe(200);
    }
  });

  test('gets 401 only after the node has caught up', async () => {
    for (const requested of both())
      expect(await text(requested)).toMatch(/^401 .*Invalid access token.$/);
    expect(gateway.barriers).toBe(2);
    gateway.permits = [false];
    for (const requested of both()) expect(await text(requested)).toMatch(/^503 .*No leader/);
  });

  test('gets 503 if no leader is elected in time', async () => {
    const deadlines: number[] = [];
    gateway.onBarrier = async (deadline) => {
      deadlines.push(deadline - clock.monotonic());
      await Promise.reject(new NoLeaderError());
    };
    for (const requested of both()) expect(await text(requested)).toMatch(/^503 .*No leader/);
    expect(deadlines).toEqual([5000, 5000]);
    expect(gateway.writes).toEqual([]);
  });
});

const writeA = async () => await collect(handle(request('/v2/atomic_write', setA)));

describe('writes', () => {
  test('go into the database of their token', async () => {
    const { status, type, body } = await writeA();
    expect({ status, type }).toEqual({ status: 200, type: 'application/x-protobuf' });
    expect(decodeWriteOutput(body).status).toBe(1);
    expect(gateway.writes).toMatchObject([{ kind: 'atomic', database: 0 }]);
    expect(gateway.writes[0]).not.toHaveProperty('enqueues');
  });

  test('a read-only token can read but not write', async () => {
    const headers = { authorization: `Bearer ${readOnlyToken}` };
    expect(await text(request('/v2/atomic_write', setA, { headers }))).toBe(
      '400 text/plain This database is read only.',
    );
    expect(gateway.writes).toEqual([]);
    expect((await collect(handle(request('/v2/snapshot_read', getA, { headers })))).status).toBe(
      200,
    );
  });

  test("a rejection by the state machine keeps the state machine's text", async () => {
    gateway.onWrite = async () => ({ kind: 'rejected', message: 'unsupported value type' });
    expect(await text(request('/v2/atomic_write', setA))).toBe(
      '400 text/plain unsupported value type',
    );
  });

  test.each<readonly [Error, number, string]>([
    [
      new InvalidRequestError('the command exceeds the largest log entry'),
      400,
      'the command exceeds the largest log entry',
    ],
    [new OutcomeUnknownError('the node stopped'), 409, outcomeUnknownText],
    [new NoLeaderError(), 503, 'No leader could be reached in time. Nothing was written.'],
    [new StoppingError(), 503, stoppingText],
  ])('%s', async (failure, status, expected) => {
    gateway.onWrite = async () => await Promise.reject(failure);
    expect(await text(request('/v2/atomic_write', setA))).toBe(`${status} text/plain ${expected}`);
  });

  test.each([new OverloadedError('too many writes'), new DivergedError()])(
    'the response to %s is delayed',
    async (failure) => {
      gateway.onWrite = async () => await Promise.reject(failure);
      const received: number[] = [];
      const responded = (async () => {
        received.push((await writeA()).status);
      })();
      await clock.advance(299);
      expect(received).toEqual([]);
      await clock.advance(1);
      await responded;
      expect(received).toEqual([503]);
    },
  );

  test('a bug or corruption is thrown, so that the node exits', async () => {
    gateway.onWrite = async () => await Promise.reject(new CorruptionError('a bad record'));
    await expect(writeA()).rejects.toThrow('a bad record');
    gateway.onWrite = async () => await Promise.reject(new TypeError('a bug'));
    await expect(writeA()).rejects.toThrow('a bug');
  });
});

describe('on a real node', () => {
  test('without a leader a request waits 5 s, then gets 503: nothing was written', async () => {
    const node = await startKvNode({ leads: false });
    // No leader can be elected while the log never becomes durable.
    node.log.settleAtOnce = false;
    const client = makeHandler(node);
    const received: string[] = [];
    for (const [path, body] of [
      ['/v2/atomic_write', setA],
      ['/v2/snapshot_read', getA],
    ] as const) {
      void collect(client(request(path, body))).then(({ status, body: response }) => {
        received.push(`${status} ${response.toString()}`);
      });
    }
    await node.clock.advance(4900);
    expect(received).toEqual([]);
    await node.clock.advance(200);
    const expected = '503 No leader could be reached in time. Nothing was written.';
    expect(received).toEqual([expected, expected]);
  });

  test('a request that arrives during an election is served after it', async () => {
    const node = await startKvNode({ leads: false });
    const client = makeHandler(node);
    const responses = Promise.all(
      [
        ['/v2/atomic_write', setA],
        ['/v2/snapshot_read', getA],
      ].map(([path, body]) => collect(client(request(path as string, body as Uint8Array)))),
    );
    await node.clock.advance(2000);
    await raiseVersion(node);
    expect((await node.run(responses)).map(({ status }) => status)).toEqual([200, 200]);
  });

  test("a write without an outcome is 409 before a proxy's 60 s make it a 504, which clients repeat", async () => {
    const node = await startKvNode();
    node.log.settleAtOnce = false;
    const responses: HttpResponse[] = [];
    void Promise.resolve(makeHandler(node)(request('/v2/atomic_write', setA))).then((response) =>
      responses.push(response),
    );
    // The remainder allows for checking a token that the node has not applied.
    await node.clock.advance(59_000 - holdMs);
    expect(responses).toMatchObject([{ status: 409 }]);
  });

  test('a write that is in the log waits much longer, and then has an unknown outcome', async () => {
    const node = await startKvNode();
    const client = makeHandler(node);
    node.log.settleAtOnce = false;
    const received: HttpResponse[] = [];
    void Promise.resolve(client(request('/v2/atomic_write', setA))).then((response) =>
      received.push(response),
    );
    await node.clock.advance(6000);
    expect(received).toEqual([]);
    node.gateway.stop();
    await node.clock.run();
    expect(received).toMatchObject([{ status: 409 }]);
  });
});

test('a fenced node never serves its state', async () => {
  gateway.put(keyOf('a'), bytesValue('secret'));
  gateway.isDiverged = true;
  gateway.leads = false;
  gateway.permits = [false];
  gateway.onBarrier = async () => await Promise.reject(new DivergedError());
  const responded = collect(handle(request('/v2/snapshot_read', getA)));
  await clock.advance(300);
  expect(await responded).toMatchObject({ status: 503 });
});

test('a read is retried if the lease is lost meanwhile', async () => {
  gateway.put(keyOf('a'), bytesValue('1'));
  gateway.permits = [false, false, true];
  const { body } = await collect(handle(request('/v2/snapshot_read', getA)));
  expect(decodeReadOutput(body).ranges[0]?.values).toHaveLength(1);
  expect(gateway.barriers).toBe(2);
});
