/** `KV.Pipeline` over real sockets, with well-behaved and misbehaving clients. */
import { once } from 'node:events';
import { afterEach, describe, expect, test } from 'vitest';
import type { Clock } from '../../../base/clock.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { CallGuard } from '../../../service/ports/access.ts';
import { NoLeaderError, UnauthenticatedError } from '../../../api/errors.ts';
import { Connection } from '../../../net/grpc/client-connection.ts';
import type { CallEnd } from '../../../net/grpc/call.ts';
import type { RequestStream } from '../../../net/grpc/client-connection.ts';
import { pipelinedRequestsMax, requestBytesMax } from '../../../api/limits.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { TestClient } from '../../support/cluster/cluster-client.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { bytesValue, FakeGateway, keyOf, stamp } from './fake-gateway.ts';
import { framed, RawClient } from '../../support/rpc/raw-client.ts';
import { openGuard } from '../../../service/index.ts';

const path = '/kvorum.kv.v1.KV/Pipeline';
const setA = { mutations: [{ key: keyOf('a'), kind: 2 }] };
const getA = { keys: [keyOf('a')] };

const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

type Reply = wire.IPipelineAnswer;

/** Opens a stream and records its responses. */
class Pipe {
  readonly responses = new Map<number, Reply>();
  readonly nodes: wire.IPipelineNode[] = [];
  readonly ended: Promise<CallEnd>;
  responseCount = 0;
  messageCount = 0;
  #stream: RequestStream | undefined;
  readonly #awaited = new Map<number, (response: Reply) => void>();

  static async open(port: number, fields: readonly [string, string][] = []): Promise<Pipe> {
    const signal = new AbortController().signal;
    const connection = await Connection.open({ host: '127.0.0.1', port, fields }, signal);
    toClose.push(() => connection.close());
    return new Pipe(connection);
  }

  constructor(connection: Connection) {
    this.ended = new Promise((resolve) => {
      this.#stream = connection.stream(path, {
        onMessage: (message) => this.#onMessage(message),
        onEnd: resolve,
      });
    });
  }

  send(...requests: wire.IPipelineRequest[]): void {
    this.sendBytes(wire.PipelineRequests.encode({ requests }).finish());
  }

  sendBytes(message: Uint8Array): void {
    this.#stream?.write(message, () => undefined);
  }

  end(): void {
    this.#stream?.end();
  }

  async response(id: number): Promise<Reply> {
    const known = this.responses.get(id);
    if (known !== undefined) return known;
    return await new Promise((resolve) => this.#awaited.set(id, resolve));
  }

  #onMessage(message: Uint8Array): void {
    this.messageCount += 1;
    const { answers: responses, node } = wire.PipelineAnswers.decode(Uint8Array.from(message));
    if (node) this.nodes.push(node);
    for (const response of responses) {
      const { id } = response;
      this.responseCount += 1;
      this.responses.set(id, response);
      this.#awaited.get(id)?.(response);
    }
  }
}

async function startNode({ drainMs = 0, clock = systemClock, guard = openGuard } = {}) {
  const gateway = new FakeGateway();
  gateway.put(keyOf('a'), bytesValue('1'));
  const bugs: unknown[] = [];
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs },
    { gateway, guard, clock, onBug: (error) => bugs.push(error) },
  );
  toClose.push(async () => await server.stop());
  return { gateway, server, bugs, port: server.port };
}

/** Blocks writes until the test releases them. */
function holdWrites(gateway: FakeGateway): () => void {
  const gate = new AbortController();
  const released = once(gate.signal, 'abort');
  gateway.onWrite = async () => {
    await released;
    return { kind: 'committed', versionstamp: stamp(9) };
  };
  return () => gate.abort();
}

describe('requests', () => {
  test('get the same responses as individual calls, batched, the fast ones first', async () => {
    const { gateway, port } = await startNode();
    const release = holdWrites(gateway);
    const pipe = await Pipe.open(port);
    pipe.send(
      { id: 1, atomic: setA },
      { id: 2, get: getA },
      { id: 3, list: { prefix: new Uint8Array() } },
    );
    const read = await pipe.response(2);
    expect(read.get?.entries?.[0]?.versionstamp).toHaveLength(10);
    const listed = await pipe.response(3);
    expect(listed.list?.entries).toHaveLength(1);
    expect(pipe.responses.has(1)).toBe(false);
    release();
    const written = await pipe.response(1);
    expect(written.atomic?.committed).toBeTruthy();
  });

  test('of one message get their responses in one message', async () => {
    // With this clock requests take no time, so the stream never yields.
    const now = systemClock.monotonic();
    const clock: Clock = {
      monotonic: () => now,
      wall: () => systemClock.wall(),
      after: (...timer) => systemClock.after(...timer),
      soon: (callback) => systemClock.soon(callback),
    };
    const { port } = await startNode({ clock });
    const pipe = await Pipe.open(port);
    pipe.send(...Array.from({ length: 100 }, (_, at) => ({ id: at + 1, get: getA })));
    await pipe.response(100);
    expect([pipe.responses.size, pipe.messageCount]).toEqual([100, 1]);
  });

  test('fail individually, with the status of the equivalent call', async () => {
    const { gateway, port } = await startNode();
    gateway.onWrite = async () => await Promise.reject(new NoLeaderError());
    const pipe = await Pipe.open(port);
    pipe.send({ id: 1, atomic: setA }, { id: 2, get: { keys: [Buffer.alloc(3000)] } }, { id: 3 });
    pipe.send({ id: 4, timeoutMs: 1, atomic: setA }, { id: 5, get: getA });
    using single = new RawClient(port);
    const atomic = framed(wire.AtomicRequest.encode(setA).finish());
    const expected = await single.call('/kvorum.kv.v1.KV/Atomic', atomic);
    const { failure } = await pipe.response(1);
    expect(failure).toMatchObject({
      code: expected.status,
      message: decodeURIComponent(expected.message),
      detail: {
        code: expected.detail?.code,
        retryable: expected.detail?.retryable,
        leader: expected.detail?.leader,
        outcome: wire.WriteOutcome.WRITE_OUTCOME_NOT_APPLIED,
      },
    });
    expect((await pipe.response(2)).failure?.detail?.code).toBe('LIMIT_EXCEEDED');
    expect((await pipe.response(3)).failure?.detail?.code).toBe('INVALID_REQUEST');
    expect((await pipe.response(4)).failure?.detail?.code).toBe('DEADLINE_EXCEEDED');
    expect((await pipe.response(5)).failure).toBeFalsy();
  });

  test('a request of the greatest length fits', async () => {
    const { port } = await startNode();
    const pipe = await Pipe.open(port);
    const capacity = requestBytesMax - 5;
    const atomic = { checks: [{ key: Buffer.alloc(capacity - 10) }] };
    pipe.send({ id: 2 ** 32 - 1, timeoutMs: 60_000, atomic });
    const { failure } = await pipe.response(2 ** 32 - 1);
    expect(failure?.detail?.code).toBe('LIMIT_EXCEEDED');
  });
});

test('a revoked token stops working on an open stream', async () => {
  let isRevoked = false;
  const guard: CallGuard = {
    ...openGuard,
    authorize: (...call) => {
      if (isRevoked) throw new UnauthenticatedError('the token is not valid');
      return openGuard.authorize(...call);
    },
  };
  const { port, gateway } = await startNode({ guard });
  const pipe = await Pipe.open(port);
  pipe.send({ id: 1, get: getA });
  expect((await pipe.response(1)).get).toBeTruthy();
  isRevoked = true;
  pipe.send({ id: 2, get: getA }, { id: 3, atomic: setA });
  for (const id of [2, 3]) {
    const { failure } = await pipe.response(id);
    expect([failure?.code, failure?.detail?.code]).toEqual([16, 'UNAUTHENTICATED']);
  }
  expect(gateway.writes).toEqual([]);
});

describe('stream shutdown', () => {
  test('happens when the client has half-closed and all responses are sent', async () => {
    const { gateway, port, server } = await startNode();
    const release = holdWrites(gateway);
    const pipe = await Pipe.open(port);
    pipe.send({ id: 1, atomic: setA });
    pipe.end();
    await expect.poll(() => gateway.writes.length).toBe(1);
    release();
    expect(await pipe.ended).toMatchObject({ kind: 'responded', code: 0 });
    expect(pipe.responses.get(1)?.atomic?.committed).toBeTruthy();
    expect(server.load.calls).toBe(0);
  });

  test('a stopping node asks its clients to leave, and loses no response', async () => {
    const { gateway, port, server } = await startNode({ drainMs: 20_000 });
    const release = holdWrites(gateway);
    const pipe = await Pipe.open(port);
    pipe.send({ id: 1, atomic: setA });
    await expect.poll(() => gateway.writes.length).toBe(1);
    const stopped = server.stop();
    await expect.poll(() => pipe.nodes.at(-1)?.isStopping).toBe(true);
    pipe.send({ id: 2, get: getA });
    pipe.end();
    release();
    expect(await pipe.ended).toMatchObject({ kind: 'responded', code: 0 });
    expect(new Set(pipe.responses.keys())).toEqual(new Set([1, 2]));
    await stopped;
  });

  test('a disconnected client holds nothing once its writes finish', async () => {
    const { gateway, port, server } = await startNode();
    const release = holdWrites(gateway);
    const connection = await Connection.open(
      { host: '127.0.0.1', port },
      new AbortController().signal,
    );
    const pipe = new Pipe(connection);
    pipe.send({ id: 1, atomic: setA });
    await expect.poll(() => gateway.writes.length).toBe(1);
    connection.close();
    release();
    await expect.poll(() => server.load).toEqual({ calls: 0, bytes: 0 });
  });
});

test('the client is sent the leader, and again when it changes', async () => {
  const { gateway, port } = await startNode();
  const pipe = await Pipe.open(port);
  pipe.send({ id: 1, get: getA });
  await pipe.response(1);
  expect(pipe.nodes).toMatchObject([{ isLeader: true, leader: '127.0.0.1:4513' }]);
  pipe.send({ id: 2, get: getA });
  await pipe.response(2);
  expect(pipe.nodes).toHaveLength(1);
  gateway.leaderAddress = '127.0.0.1:4523';
  pipe.send({ id: 3, get: getA });
  await pipe.response(3);
  expect(pipe.nodes.at(-1)).toMatchObject({ leader: '127.0.0.1:4523', isStopping: false });
});

/** Checks that another client is still served. */
async function serves(port: number): Promise<void> {
  const client = new TestClient(`127.0.0.1:${port}`);
  expect(await client.get([keyOf('a')])).toMatchObject({ kind: 'read' });
  expect(await client.set('k', 'v')).toMatchObject({ kind: 'committed' });
  client.close();
  const pipe = await Pipe.open(port);
  pipe.send({ id: 1, get: getA });
  expect((await pipe.response(1)).get).toBeTruthy();
}

describe('a hostile client', () => {
  test('that sends garbage loses its stream, after the responses to earlier requests', async () => {
    const { port, bugs } = await startNode();
    const pipe = await Pipe.open(port);
    const good = wire.PipelineRequests.encode({ requests: [{ id: 1, get: getA }] }).finish();
    pipe.sendBytes(Buffer.concat([good, Buffer.from([0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f, 1])]));
    expect(await pipe.ended).toMatchObject({ kind: 'responded', code: 3 });
    expect(pipe.responses.get(1)?.get).toBeTruthy();
    await serves(port);
    expect(bugs).toEqual([]);
  });

  test('that repeats an id gets a response for each request', async () => {
    const { port } = await startNode();
    const pipe = await Pipe.open(port);
    pipe.send({ id: 7, get: getA }, { id: 7, get: getA }, { id: 7 });
    await expect.poll(() => pipe.responseCount).toBe(3);
    await serves(port);
  });

  test('that sends tens of thousands of requests in one message waits for its turn', async () => {
    const { port, server } = await startNode();
    const pipe = await Pipe.open(port);
    // Each is an empty get, in six bytes.
    const one = wire.PipelineRequests.encode({ requests: [{ id: 1, get: {} }] }).finish();
    const count = 50_000;
    pipe.sendBytes(Buffer.concat(Array.from({ length: count }, () => one)));
    await serves(port);
    await expect.poll(() => pipe.responseCount, { timeout: 20_000 }).toBe(count);
    expect(server.load.bytes).toBeLessThan(1024 * 1024);
  });

  test('that exceeds the limit on pending writes has the rest started later', async () => {
    const { gateway, port } = await startNode();
    const release = holdWrites(gateway);
    const pipe = await Pipe.open(port);
    const count = 3 * pipelinedRequestsMax;
    const ids = Array.from({ length: count }, (_, at) => at + 1);
    for (const id of ids) pipe.send({ id, atomic: setA });
    await expect.poll(() => gateway.writes.length).toBe(pipelinedRequestsMax);
    using other = new RawClient(port);
    const body = framed(wire.GetRequest.encode(getA).finish());
    expect((await other.call('/kvorum.kv.v1.KV/Get', body)).status).toBe(0);
    expect(gateway.writes.length).toBe(pipelinedRequestsMax);
    release();
    await expect.poll(() => pipe.responses.size).toBe(count);
  });

  test('has its pending requests counted against the node-wide limit', async () => {
    const { gateway, port, server } = await startNode();
    const release = holdWrites(gateway);
    const pipe = await Pipe.open(port);
    const value = { data: Buffer.alloc(60_000), encoding: 3 };
    const mutations = Array.from({ length: 10 }, () => ({ key: keyOf('a'), kind: 1, value }));
    pipe.send({ id: 1, atomic: { mutations } }, { id: 2, get: getA });
    await pipe.response(2);
    expect(server.load.bytes).toBeGreaterThan(600_000);
    release();
    await pipe.response(1);
    expect(server.load.bytes).toBe(0);
  });

  test('that never reads holds little', async () => {
    const { gateway, port, server } = await startNode();
    gateway.put(keyOf('a'), bytesValue(Buffer.alloc(60_000)));
    using client = new RawClient(port);
    const stream = client.open(path);
    stream.pause();
    const requests = Array.from({ length: 100 }, (_, id) => ({ id, get: getA }));
    const message = framed(wire.PipelineRequests.encode({ requests }).finish());
    for (let sent = 0; sent < 200; sent++) stream.write(message);
    if (stream.pending) await once(stream, 'ready');
    await expect.poll(() => server.load.bytes).toBeGreaterThan(100_000);
    await serves(port);
    expect(server.load.bytes).toBeLessThan(2 * 1024 * 1024);
  });
});
