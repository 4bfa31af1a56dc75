/** The pipeline over real sockets, against a real server and against misbehaving ones. */
import { getEventListeners } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { Pipeline } from '../../../client/transport/pipeline.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { Channel } from '../../../client/transport/channel.ts';
import {
  decodeGetResponse,
  encodeAtomicRequest,
  encodeGetRequest,
} from '../../../client/core/codec/kv-codec.ts';
import { KvorumServer } from '../../../rpc/grpc/server.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { bytesValue, FakeGateway, keyOf } from '../../rpc/grpc/fake-gateway.ts';
import { respond, grpcMessage, serveHttp2 } from '../../net/http2/support.ts';
import { openGuard } from '../../../service/index.ts';

const getPath = '/kvorum.kv.v1.KV/Get';
const atomicPath = '/kvorum.kv.v1.KV/Atomic';
const pipelinePath = '/kvorum.kv.v1.KV/Pipeline';
const getA = encodeGetRequest([keyOf('a')], {});
const setA = encodeAtomicRequest({ checks: [], mutations: [{ kind: 'delete', key: keyOf('a') }] });

const toClose: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).toReversed()) await close();
});

async function connect(port: number): Promise<Channel> {
  const channel = new Channel(`127.0.0.1:${port}`, {}, { clock: systemClock });
  toClose.push(() => channel.close());
  expect(await channel.connect(within(5000).deadline)).toBe(true);
  return channel;
}

function within(ms: number): { readonly deadline: number } {
  return { deadline: systemClock.wall() + ms };
}

async function failureOf(call: Promise<unknown>): Promise<unknown> {
  return await call.then(
    () => 'a response',
    (error: unknown) => error,
  );
}

type Requests = readonly wire.IPipelineRequest[];

/** Starts a server that passes each pipeline message to `onRequests` and records it. */
async function serve(onRequests: (requests: Requests, stream: ServerHttp2Stream) => void) {
  const messages: Requests[] = [];
  const server = await serveHttp2((stream) => {
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
    let held = Buffer.alloc(0);
    stream.on('data', (bytes: Buffer) => {
      held = Buffer.concat([held, bytes]);
      while (held.length >= 5 && held.length >= 5 + held.readUInt32BE(1)) {
        const end = 5 + held.readUInt32BE(1);
        const { requests } = wire.PipelineRequests.decode(held.subarray(5, end));
        held = held.subarray(end);
        messages.push(requests);
        onRequests(requests, stream);
      }
    });
  });
  toClose.push(() => server.close());
  return { messages, channel: await connect(server.port) };
}

function reply(stream: ServerHttp2Stream, responses: wire.IPipelineAnswer[]): void {
  stream.write(grpcMessage(wire.PipelineAnswers.encode({ answers: responses }).finish()));
}

test('the requests of one tick are batched, 64 per message, and responses may come in any order', async () => {
  const { channel, messages } = await serve((requests, stream) => {
    const responses = requests.map(({ id }) => ({
      id: id ?? 0,
      get: { entries: [{ key: Buffer.of(id ?? 0) }] },
    }));
    reply(stream, responses.toReversed());
  });
  const calls = Array.from(
    { length: 150 },
    async () => await channel.unary(getPath, getA, within(5000)),
  );
  const keys = (await Promise.all(calls)).map(
    (bytes) => decodeGetResponse(bytes).entries[0]?.key[0],
  );
  expect(keys).toEqual(Array.from({ length: 150 }, (_, at) => at + 1));
  expect(messages.map((requests) => requests.length)).toEqual([64, 64, 22]);
});

test('a finished call removes its abort listener', async () => {
  const { channel } = await serve((requests, stream) => {
    reply(
      stream,
      requests.map(({ id }) => ({ id: id ?? 0, get: {} })),
    );
  });
  const { signal } = new AbortController();
  await channel.unary(getPath, getA, { ...within(5000), signal });
  expect(getEventListeners(signal, 'abort')).toEqual([]);
  const lost = failureOf(channel.unary(getPath, getA, { ...within(5000), signal }));
  channel.close();
  await lost;
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('a real server returns results and errors on the pipeline', async () => {
  const gateway = new FakeGateway();
  gateway.put(keyOf('a'), bytesValue('1'));
  const server = await KvorumServer.open(
    { address: '127.0.0.1:0', drainMs: 0 },
    { gateway, guard: openGuard, clock: systemClock, onBug: () => undefined },
  );
  toClose.push(async () => await server.stop());
  const channel = await connect(server.port);
  const read = decodeGetResponse(await channel.unary(getPath, getA, within(5000)));
  expect(read.entries[0]?.value?.encoding).toBe('bytes');
  expect(await failureOf(channel.unary(atomicPath, Buffer.of(0xff), within(5000)))).toMatchObject({
    code: 'INVALID_REQUEST',
    outcome: 'not-applied',
    grpcCode: 3,
    endpoint: channel.endpoint,
  });
  expect(channel.nodeState).toEqual({
    isLeader: true,
    leader: '127.0.0.1:4513',
    term: 14,
    isStopping: false,
  });
  expect(server.load.calls).toBe(1);
});

test('a node without pipelining gets separate calls', async () => {
  const paths: string[] = [];
  const server = await serveHttp2((stream, _, headers) => {
    paths.push(String(headers[':path']));
    stream.on('data', () => undefined);
    if (headers[':path'] === pipelinePath)
      respond(stream, [], {
        'grpc-status': '12',
        'grpc-message': `the method ${pipelinePath} is not implemented here`,
      });
    else stream.on('end', () => respond(stream, [Buffer.from('single')]));
  });
  toClose.push(() => server.close());
  const channel = await connect(server.port);
  const first = await Promise.all(
    [1, 2].map(async () => await channel.unary(atomicPath, setA, within(5000))),
  );
  expect(first.map(String)).toEqual(['single', 'single']);
  await channel.unary(getPath, getA, within(5000));
  expect(paths).toEqual([pipelinePath, atomicPath, atomicPath, getPath]);
});

test("a proxy's refusal of the pipeline leaves a write unknown, and does not send it again", async () => {
  const paths: string[] = [];
  const server = await serveHttp2((stream, _, headers) => {
    paths.push(String(headers[':path']));
    respond(stream, [], { 'grpc-status': '12' });
  });
  toClose.push(() => server.close());
  const channel = await connect(server.port);
  await expect(channel.unary(atomicPath, setA, within(5000))).rejects.toMatchObject({
    outcome: 'unknown',
  });
  expect(paths).toEqual([pipelinePath]);
});

describe('when the connection breaks', () => {
  test('a sent request has an unknown outcome', async () => {
    const { channel } = await serve((_, stream) => stream.session?.destroy());
    const failure = await failureOf(channel.unary(atomicPath, setA, within(5000)));
    expect(failure).toMatchObject({ outcome: 'unknown', retryable: true, code: 'GRPC' });
  });

  test('an unsent request is not applied', async () => {
    // The first request fills the write buffer, so the others stay queued.
    const { channel, messages } = await serve(() => undefined);
    const large = Buffer.alloc(1_500_000);
    const calls = Array.from(
      { length: 4 },
      async () => await failureOf(channel.unary(atomicPath, large, within(5000))),
    );
    await new Promise((resolve) => setImmediate(resolve));
    channel.close();
    const outcomes = (await Promise.all(calls)).map(
      (error) => (error as { outcome: string }).outcome,
    );
    expect(outcomes).toEqual(['unknown', 'not-applied', 'not-applied', 'not-applied']);
    expect(messages).toEqual([]);
  });
});

describe('a call without a response', () => {
  test('fails at its deadline with an unknown outcome', async () => {
    const { channel } = await serve(() => undefined);
    const late = failureOf(channel.unary(atomicPath, setA, within(5000)));
    const soon = failureOf(channel.unary(atomicPath, setA, within(20)));
    expect(await soon).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'unknown' });
    channel.close();
    expect(await late).toMatchObject({ code: 'GRPC', outcome: 'unknown' });
  });

  test('ends when it is cancelled', async () => {
    const controller = new AbortController();
    const { channel } = await serve(() => controller.abort());
    const timing = { ...within(60_000), signal: controller.signal };
    const cancelled = { grpcCode: 1, outcome: 'unknown' };
    expect(await failureOf(channel.unary(atomicPath, setA, timing))).toMatchObject(cancelled);
    const never = { grpcCode: 1, outcome: 'not-applied' };
    expect(await failureOf(channel.unary(atomicPath, setA, timing))).toMatchObject(never);
  });
});

test('a malformed response ends the stream, and the next call opens a new one', async () => {
  let isSane = false;
  const { channel } = await serve((requests, stream) => {
    if (isSane)
      reply(
        stream,
        requests.map(({ id }) => ({ id: id ?? 0, get: {} })),
      );
    else stream.write(grpcMessage(Buffer.from([0x0a, 0x7f])));
    isSane = true;
  });
  expect(await failureOf(channel.unary(getPath, getA, within(5000)))).toMatchObject({
    outcome: 'unknown',
  });
  expect(await channel.unary(getPath, getA, within(5000))).toHaveLength(0);
});

test('the stream to a stopping node is half-closed, and its responses still arrive', async () => {
  const { channel, messages } = await serve((requests, stream) => {
    const responses = requests.map(({ id }) => ({ id: id ?? 0, get: {} }));
    const node = { isStopping: true };
    stream.write(grpcMessage(wire.PipelineAnswers.encode({ node }).finish()));
    stream.on('end', () => {
      reply(stream, responses);
      stream.end();
    });
  });
  expect(await channel.unary(getPath, getA, within(5000))).toHaveLength(0);
  expect(messages).toHaveLength(1);
});

test('a silent stream takes no further request, and is cancelled after its last one', async () => {
  const clock = new ManualClock();
  const cancel = vi.fn<() => void>();
  const connection = { stream: () => ({ write() {}, end() {}, cancel }) as never };
  const pipeline = new Pipeline(connection, 'proxy', { clock, onBusy() {}, onNodeState() {} });
  const calls = [100, 2000, 3000].map((ms) => {
    const deadline = asMonotonicMs(clock.monotonic() + ms);
    return failureOf(pipeline.send({ tag: 0, bytes: getA, deadline, signal: undefined }));
  });
  const states: unknown[] = [];
  for (const [at, ms] of [100, 1900, 1000].entries()) {
    await clock.advance(ms);
    await calls[at];
    states.push([pipeline.isOpen, cancel.mock.calls.length]);
  }
  expect(states).toEqual([
    [true, 0],
    [false, 0],
    [false, 1],
  ]);
});
