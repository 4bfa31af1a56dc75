/** The client over real sockets, against servers with a fake gateway. */
import { afterEach, describe, expect, test, vi } from 'vitest';
import { kvMethods } from '../../../api/methods.ts';
import { AtomicResponse, ListResponse, WatchResponse } from '../../../protos/gen/kv.ts';
import { deadlineError } from '../../../client/core/call-failures.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import {
  DivergedError,
  InvalidRequestError,
  NoLeaderError,
  OutcomeUnknownError,
  StoppingError,
} from '../../../api/errors.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { freePorts } from '../../support/free-ports.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import {
  bytesValue,
  FakeGateway,
  keyOf,
  sampleStatus,
  stamp,
} from '../../rpc/grpc/fake-gateway.ts';
import { respond, serveHttp2, serveTcp } from '../../net/http2/support.ts';
import { failure as nodeFailure, ScriptedChannel } from './scripted-channel.ts';
import type { ClientChannel } from '../../../client/core/transport.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { openGuard } from '../../../service/index.ts';

const write = { checks: [], mutations: [{ kind: 'delete', key: keyOf('a') }] } as const;
const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

async function startNode() {
  const gateway = new FakeGateway();
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs: 0 },
    { gateway, guard: openGuard, clock: systemClock, onBug: () => undefined },
  );
  toClose.push(async () => await server.stop());
  return { gateway, endpoint: `127.0.0.1:${server.port}` };
}

function open(endpoints: readonly string[], timeoutMs = 5000): KvorumClient {
  const client = new KvorumClient({ endpoints, timeoutMs }, { clock: systemClock });
  toClose.push(() => client.close());
  return client;
}

/** Fails the first `count` writes with `error`, and commits the others. */
function failWrites(gateway: FakeGateway, error: Error, count = Number.POSITIVE_INFINITY): void {
  gateway.onWrite = async () => {
    if (gateway.writes.length <= count) throw error;
    return await Promise.resolve({ kind: 'committed', versionstamp: stamp(9) });
  };
}

/** Returns an endpoint with no listener. */
async function deadEndpoint(): Promise<string> {
  const [port] = await freePorts(1);
  return `127.0.0.1:${port}`;
}

async function failureOf(call: Promise<unknown>): Promise<unknown> {
  return await call.then(
    () => 'a response',
    (error: unknown) => error,
  );
}

/** Fails each attempt until the timeout. On a real clock, a stall would let the last attempt time out instead. */
async function failureAtTimeout(
  error: KvorumCallError,
  call: (client: KvorumClient) => Promise<unknown>,
): Promise<unknown> {
  const clock = new ManualClock();
  const node = new ScriptedChannel('n1', []);
  const unary = vi.spyOn(node, 'unary').mockRejectedValue(error);
  const failed = failureOf(
    call(
      new KvorumClient({ endpoints: ['n1'], timeoutMs: 600 }, { clock, openChannel: () => node }),
    ),
  );
  await clock.advance(600);
  expect(unary.mock.calls.length).toBeGreaterThan(1);
  return await failed;
}

describe('calls', () => {
  test('get returns one entry per key', async () => {
    const { gateway, endpoint } = await startNode();
    gateway.put(keyOf('a'), bytesValue('1'));
    const [found, missing] = await open([endpoint]).get([keyOf('a'), keyOf('b')]);
    expect(found).toMatchObject({ value: { encoding: 'bytes' }, versionstamp: stamp(1) });
    expect(missing).toMatchObject({ value: undefined, versionstamp: undefined });
  });

  test('an eventual get does not contact the leader', async () => {
    const { gateway, endpoint } = await startNode();
    gateway.leads = false;
    await open([endpoint]).get([keyOf('a')], { consistency: 'eventual' });
    expect(gateway.barriers).toBe(0);
    await open([endpoint]).get([keyOf('a')]);
    expect(gateway.barriers).toBe(1);
  });

  test('list yields all pages, and an early exit releases the view', async () => {
    const { gateway, endpoint } = await startNode();
    for (let n = 0; n < 1200; n++) gateway.put(keyOf(`k${n}`), bytesValue('v'));
    const client = open([endpoint]);
    let count = 0;
    for await (const { entries } of client.list({ prefix: new Uint8Array(0) })) {
      count += entries.length;
    }
    expect(count).toBe(1200);
    for await (const page of client.list({ prefix: new Uint8Array(0) })) {
      expect(page.cursor).not.toBe('');
      break;
    }
    await expect.poll(() => gateway.openViews).toBe(0);
  });

  test('an atomic write returns its versionstamp or its failed checks', async () => {
    const { gateway, endpoint } = await startNode();
    const client = open([endpoint]);
    expect(await client.atomic(write)).toMatchObject({ kind: 'committed', versionstamp: stamp(7) });
    gateway.onWrite = async () => await Promise.resolve({ kind: 'conflict', failedChecks: [1] });
    expect(await client.atomic(write)).toEqual({ kind: 'conflict', failedChecks: [1] });
  });

  test('an oversized write fails as not applied without being sent', async () => {
    const { gateway, endpoint } = await startNode();
    const value = bytesValue(Buffer.alloc(65_536));
    const mutations = Array.from({ length: 33 }, () => {
      return { kind: 'set', key: keyOf('a'), value } as const;
    });
    const tooLarge = { code: 'TOO_LARGE', outcome: 'not-applied', retryable: false };
    const large = { checks: [], mutations };
    const client = open([endpoint]);
    expect(await failureOf(client.atomic(large))).toMatchObject(tooLarge);
    expect(gateway.writes).toEqual([]);
    serveSession(gateway, async () => await Promise.reject(new Error('not to be sent')));
    const session = await client.openSession(1000);
    expect(await failureOf(session.atomic(large, {}))).toMatchObject(tooLarge);
  });

  test('status goes to the given node, without failover', async () => {
    const [{ endpoint }, silent] = [await startNode(), await deadEndpoint()];
    const client = open([silent, endpoint]);
    expect(await client.status(endpoint)).toEqual(sampleStatus);
    expect(await failureOf(client.status(silent))).toMatchObject({
      code: 'UNREACHABLE',
      endpoint: silent,
    });
  });
});

describe('failures', () => {
  test('a write skips an endpoint that is down', async () => {
    const { gateway, endpoint } = await startNode();
    const client = open([await deadEndpoint(), endpoint]);
    expect(await client.atomic(write)).toMatchObject({ kind: 'committed' });
    expect(gateway.writes).toHaveLength(1);
  });

  test('a write is retried on another node while it is known not to be applied', async () => {
    const [first, second] = [await startNode(), await startNode()];
    failWrites(first.gateway, new StoppingError());
    failWrites(second.gateway, new NoLeaderError(), 2);
    const client = open([first.endpoint, second.endpoint]);
    expect(await client.atomic(write)).toMatchObject({ kind: 'committed' });
    expect(first.gateway.writes.length).toBeGreaterThan(1);
    expect(second.gateway.writes).toHaveLength(3);
  });

  test.each([
    ['with an unknown outcome', new OutcomeUnknownError('lost'), 'OUTCOME_UNKNOWN'],
    ['that is invalid', new InvalidRequestError('no'), 'INVALID_REQUEST'],
  ])('a write %s is sent only once', async (_name, error, code) => {
    const [first, second] = [await startNode(), await startNode()];
    failWrites(first.gateway, error);
    const client = open([first.endpoint, second.endpoint]);
    const failure = await failureOf(client.atomic(write));
    expect(failure).toBeInstanceOf(KvorumCallError);
    expect(failure).toMatchObject({ code, outcome: error.outcome, endpoint: first.endpoint });
    expect([first, second].map(({ gateway }) => gateway.writes.length)).toEqual([1, 0]);
  });

  test("a proxy's error leaves a write unknown, but a read is retried", async () => {
    let calls = 0;
    const proxy = await serveHttp2((stream, _, headers) => {
      // The proxy loses its upstream after the client has connected.
      if (headers[':path']?.endsWith('/Identify') === true) {
        const identity = { clusterId: sampleStatus.clusterId, clusterVersion: 6 };
        respond(stream, [kvMethods.Identify.response.encode(identity).finish()]);
        return;
      }
      calls += 1;
      respond(stream, [], { 'grpc-status': '14', 'grpc-message': 'no upstream' });
    });
    const { endpoint } = await startNode();
    toClose.push(() => proxy.close());
    const client = open([`127.0.0.1:${proxy.port}`, endpoint]);
    expect(await failureOf(client.atomic(write))).toMatchObject({
      code: 'GRPC',
      outcome: 'unknown',
      retryable: true,
    });
    expect(calls).toBe(1);
    expect(await client.get([keyOf('a')])).toHaveLength(1);
    expect(calls).toBe(2);
  });

  test('a read is retried after a transient error, but not after an invalid request', async () => {
    const { gateway, endpoint } = await startNode();
    gateway.leads = false;
    gateway.onBarrier = async () => {
      if (gateway.barriers < 3) throw new NoLeaderError();
      await Promise.resolve();
    };
    const client = open([endpoint]);
    expect(await client.get([keyOf('a')])).toHaveLength(1);
    expect(gateway.barriers).toBe(3);
    const tooLong = Buffer.alloc(3000, 2);
    expect(await failureOf(client.get([tooLong]))).toMatchObject({ code: 'LIMIT_EXCEEDED' });
  });

  test('a strong read fails over from a leaderless node before its deadline', async () => {
    const clock = new ManualClock();
    const requested: string[] = [];
    /** The partitioned node waits for a leader until the deadline; the other one has a leader. */
    const openChannel = (endpoint: string): ClientChannel => ({
      endpoint,
      isConnected: true,
      connect: async () => await Promise.resolve(true),
      unary: async (_path, _request, { deadline }) => {
        requested.push(endpoint);
        if (endpoint === 'other') return new Uint8Array();
        await new Promise<void>((settle) => {
          clock.after(deadline - clock.wall(), settle);
        });
        throw deadlineError(endpoint, true);
      },
      stream: () => {
        throw new Error('not in this test');
      },
      close: () => undefined,
    });
    const options = { endpoints: ['partitioned', 'other'], timeoutMs: 10_000 };
    const client = new KvorumClient(options, { clock, openChannel });
    const read = client.get([]);
    await clock.advance(2_000);
    expect(await read).toEqual([]);
    expect(requested).toEqual(['partitioned', 'other']);
    const alone = new KvorumClient(
      { ...options, endpoints: ['partitioned'] },
      { clock, openChannel },
    );
    const failed = failureOf(alone.get([]));
    await clock.advance(10_000);
    expect(await failed).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  test.each([
    ['fails over to a node that has a leader', ['n1'], ['n1', 'n2'], { kind: 'committed' }],
    [
      'fails as not applied while there is no leader',
      ['n1', 'n2', 'n3'],
      ['n1', 'n2', 'n3'],
      { code: 'NO_LEADER', outcome: 'not-applied' },
    ],
  ])('a write %s', async (_, leaderless, expected, outcome) => {
    const clock = new ManualClock();
    const requested: string[] = [];
    /** Like a real node, a leaderless one holds a write for 2 s or until just before its deadline. */
    const openChannel = (endpoint: string): ClientChannel => ({
      endpoint,
      isConnected: true,
      connect: async () => await Promise.resolve(true),
      unary: async (_path, _request, { deadline }) => {
        requested.push(endpoint);
        if (!leaderless.includes(endpoint)) {
          return AtomicResponse.encode({ committed: { versionstamp: stamp(7) } }).finish();
        }
        await new Promise<void>((settle) => {
          clock.after(Math.min(2_000, deadline - clock.wall() - 100), settle);
        });
        throw new KvorumCallError('no leader', {
          code: 'NO_LEADER',
          retryable: true,
          outcome: 'not-applied',
          grpcCode: 14,
          endpoint,
        });
      },
      stream: () => {
        throw new Error('not in this test');
      },
      close: () => undefined,
    });
    const options = { endpoints: ['n1', 'n2', 'n3'], timeoutMs: 5_000 };
    const client = new KvorumClient(options, { clock, openChannel });
    const written = client.atomic(write).catch((error: unknown) => error);
    await clock.advance(5_000);
    expect(await written).toMatchObject(outcome);
    expect(requested).toEqual(expected);
  });

  test('a strong list fails over from a silent node until the first page arrives', async () => {
    const clock = new ManualClock();
    const page = ListResponse.encode({ entries: [] }).finish();
    const partitioned = new ScriptedChannel('partitioned', ['silence'], ['silence']);
    const other = new ScriptedChannel('other', [page, 'silence']);
    const channels = [partitioned, other];
    const openChannel = (endpoint: string): ClientChannel =>
      channels.find((channel) => channel.endpoint === endpoint) ?? other;
    const options = { endpoints: ['partitioned', 'other'], timeoutMs: 10_000 };
    const client = new KvorumClient(options, { clock, openChannel });
    const controller = new AbortController();
    const pages = client.list({ prefix: new Uint8Array() }, { signal: controller.signal });
    const first = pages.next();
    await clock.advance(1999);
    expect(other.requests).toEqual([]);
    await clock.advance(1);
    expect(await first).toMatchObject({ value: { entries: [] } });
    expect(partitioned.cancelled).toBe(1);
    // Later pages get the full timeout.
    const second = pages.next();
    await clock.advance(7000);
    expect(other.cancelled).toBe(0);
    controller.abort();
    await expect(second).rejects.toThrow(KvorumCallError);
  });

  test('a per-page timeout does not count the time that the reader takes', async () => {
    const clock = new ManualClock();
    const page = ListResponse.encode({ entries: [] }).finish();
    const node = new ScriptedChannel('n1', [page, page, 'silence']);
    const streamed = vi.spyOn(node, 'stream');
    const options = { endpoints: ['n1'], timeoutMs: 5_000 };
    const client = new KvorumClient(options, { clock, openChannel: () => node });
    const pages = client.list({ prefix: new Uint8Array() }, { timeoutOf: 'page' });
    for (let read = 0; read < 2; read++) {
      expect(await pages.next()).toMatchObject({ done: false });
      await clock.advance(60_000);
    }
    expect(streamed.mock.calls[0]?.[2]).toMatchObject({ deadline: Infinity });
    const third = failureOf(pages.next());
    await clock.advance(4_999);
    expect(node.cancelled).toBe(0);
    await clock.advance(1);
    expect(await third).toMatchObject({
      code: 'UNREACHABLE',
      message: 'n1 sent no entries for 5000 ms',
    });
  });

  test('a per-page timeout also applies to the first page', async () => {
    const clock = new ManualClock();
    const node = new ScriptedChannel('n1', ['silence']);
    const options = { endpoints: ['n1'], timeoutMs: 1_500 };
    const client = new KvorumClient(options, { clock, openChannel: () => node });
    const pages = client.list({ prefix: new Uint8Array() }, { timeoutOf: 'page' });
    const first = failureOf(pages.next());
    await clock.advance(1_500);
    expect(await first).toMatchObject({ code: 'UNREACHABLE' });
  });

  test('a write fails over from a diverged node, and tries each node once', async () => {
    const [first, second] = [await startNode(), await startNode()];
    failWrites(first.gateway, new DivergedError());
    const both = open([first.endpoint, second.endpoint]);
    expect(await both.atomic(write)).toMatchObject({ kind: 'committed' });
    failWrites(second.gateway, new DivergedError());
    const neither = open([first.endpoint, second.endpoint]);
    const before = first.gateway.writes.length;
    expect(await failureOf(neither.atomic(write))).toMatchObject({ code: 'DIVERGED' });
    expect(first.gateway.writes).toHaveLength(before + 1);
  });

  test('the last failure is reported on timeout', async () => {
    const failure = await failureAtTimeout(nodeFailure('NO_LEADER'), (client) =>
      client.atomic(write),
    );
    expect(failure).toMatchObject({ code: 'NO_LEADER', outcome: 'not-applied' });
  });

  test('an endpoint that accepts connections but stays silent is unreachable', async () => {
    const silent = await serveTcp(() => undefined);
    toClose.push(() => silent.close());
    const client = open([`127.0.0.1:${silent.port}`], 100);
    expect(await failureOf(client.get([keyOf('a')]))).toMatchObject({
      code: 'UNREACHABLE',
      outcome: 'not-applied',
    });
  });

  test('an aborted call is not retried', async () => {
    const { gateway, endpoint } = await startNode();
    const controller = new AbortController();
    gateway.onWrite = async () => {
      controller.abort();
      return await new Promise(() => undefined);
    };
    const failure = await failureOf(open([endpoint]).atomic(write, { signal: controller.signal }));
    expect(failure).toMatchObject({ grpcCode: 1, outcome: 'unknown' });
    expect(gateway.writes).toHaveLength(1);
  });
});

/** Opens sessions with id 5, and passes other commands to the callback. */
function serveSession(gateway: FakeGateway, onWrite: FakeGateway['onWrite']): void {
  gateway.onWrite = async (command) =>
    command.kind === 'openSession'
      ? await Promise.resolve({ kind: 'sessionOpened', session: 5 })
      : await onWrite(command);
}

test('a closed client neither retries nor dials an advertised leader', async () => {
  const clock = new ManualClock();
  const connected: string[] = [];
  const waiting: ((error: Error) => void)[] = [];
  const openChannel = (endpoint: string): ClientChannel => ({
    endpoint,
    nodeState: { term: 7, isLeader: false, isStopping: false, leader: 'n9:4513' },
    connect: async () => {
      connected.push(endpoint);
      return await Promise.resolve(true);
    },
    unary: async () =>
      await new Promise((_, reject) => {
        waiting.push(reject);
      }),
    stream: () => {
      throw new Error('not in this test');
    },
    close: () => waiting.shift()?.(deadlineError(endpoint, false)),
  });
  const client = new KvorumClient(
    { endpoints: ['n1:4513', 'n2:4513'], timeoutMs: 10_000 },
    { clock, openChannel },
  );
  const failed = failureOf(client.get([keyOf('a')]));
  await clock.run();
  expect(connected).toEqual(['n1:4513']);
  client.close();
  expect(await failed).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  await clock.advance(20_000);
  expect(connected).toEqual(['n1:4513']);
});

/** Returns a watch message with one entry at this version. */
function watchedState(version: number): Uint8Array {
  const entry = { key: keyOf('a'), versionstamp: stamp(version) };
  return WatchResponse.encode({
    state: { entries: [{ entry, changed: true }], readVersionstamp: stamp(version) },
  }).finish();
}

test('watches that leave a frozen node together all move to the next one', async () => {
  const frozen = new ScriptedChannel('n1');
  const others = ['n2', 'n3'].map((name) => new ScriptedChannel(name));
  for (let watch = 0; watch < 3; watch += 1) {
    frozen.scripts.push([watchedState(1), 'silence']);
    for (const other of others) other.scripts.push([watchedState(2), 'silence']);
  }
  // The node accepts connections but never responds.
  for (let attempt = 0; attempt < 100; attempt += 1) frozen.scripts.push(['silence']);
  const channels = [frozen, ...others];
  const clock = new ManualClock();
  const client = new KvorumClient(
    { endpoints: channels.map(({ endpoint }) => endpoint), timeoutMs: 60_000 },
    {
      clock,
      openChannel: (name) => channels.find(({ endpoint }) => endpoint === name) ?? frozen,
    },
  );
  const emitted: unknown[] = [];
  for (let watch = 0; watch < 3; watch += 1) {
    void (async () => {
      for await (const { versionstamp } of client.watch([keyOf('a')])) emitted.push(versionstamp);
    })();
  }
  await clock.advance(1000);
  expect(emitted).toEqual([1, 1, 1].map(stamp));
  // After three missed keepalives, the watches fail over.
  await clock.advance(15_000);
  expect(emitted).toEqual([1, 1, 1, 2, 2, 2].map(stamp));
});

describe('a session', () => {
  test('resends a write of unknown outcome to the next node, with the same number', async () => {
    const [first, second] = [await startNode(), await startNode()];
    serveSession(first.gateway, async () => {
      await Promise.resolve();
      throw new OutcomeUnknownError('lost');
    });
    const session = await open([first.endpoint, second.endpoint]).openSession(1000);
    expect(await session.atomic(write, {})).toMatchObject({ kind: 'committed' });
    const sent = [first, second].map(({ gateway }) => gateway.writes.at(-1));
    expect(sent).toMatchObject([
      { kind: 'atomic', session: { id: 5, seq: 1, ackedUpTo: 0 } },
      { kind: 'atomic', session: { id: 5, seq: 1, ackedUpTo: 0 } },
    ]);
  });

  test('that fails to open reports not-applied', async () => {
    const lost = nodeFailure('OUTCOME_UNKNOWN', { retryable: false, outcome: 'unknown' });
    const failure = await failureAtTimeout(lost, (client) => client.openSession(1000));
    expect(failure).toMatchObject({ code: 'OUTCOME_UNKNOWN', outcome: 'not-applied' });
  });

  test('that has expired leaves the outcome of an earlier attempt unknown', async () => {
    const { gateway, endpoint } = await startNode();
    let attempts = 0;
    serveSession(gateway, async () => {
      attempts += 1;
      if (attempts === 1) throw new OutcomeUnknownError('lost');
      return await Promise.resolve({ kind: 'sessionRefused', reason: 'expired' });
    });
    const client = open([endpoint]);
    const session = await client.openSession(1000);
    const expired = { code: 'SESSION_EXPIRED' };
    expect(await failureOf(session.atomic(write, {}))).toMatchObject({
      ...expired,
      outcome: 'unknown',
    });
    expect(await failureOf(session.atomic(write, {}))).toMatchObject({
      ...expired,
      outcome: 'not-applied',
    });
  });
});

test('a client needs an endpoint', () => {
  expect(() => open([])).toThrow('a client needs at least one endpoint');
});
