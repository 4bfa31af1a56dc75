/** More concurrent streams than the server allows on one connection, as behind a proxy. */
import type { Http2Session, ServerHttp2Stream } from 'node:http2';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Channel } from '../../../client/transport/channel.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { grpcMessage, serveHttp2 } from '../../net/http2/support.ts';

const path = '/test.Echo/Say';
const longTimeout = { timeout: 20_000 };

/** A server that echoes each message and keeps the stream open. */
async function connect(maxConcurrentStreams: number) {
  const sessions = new Set<Http2Session>();
  const streams: ServerHttp2Stream[] = [];
  const onStream = (stream: ServerHttp2Stream): void => {
    streams.push(stream);
    if (stream.session !== undefined) sessions.add(stream.session);
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
    stream.on('data', (bytes: Buffer) => stream.write(grpcMessage(bytes.subarray(5))));
  };
  const server = await serveHttp2(onStream, { maxConcurrentStreams });
  const channel = new Channel(`127.0.0.1:${server.port}`, {}, { clock: systemClock });
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  expect(await channel.connect(systemClock.wall() + 20_000)).toBe(true);
  const open = (text: string, signal?: AbortSignal) =>
    channel.stream(path, Buffer.from(text), { deadline: Infinity, signal });
  return { channel, server, sessions, streams, open };
}

async function firstOf(messages: AsyncGenerator<Uint8Array, void>): Promise<string> {
  const { value } = await messages.next();
  return Buffer.from(value ?? []).toString();
}

test('streams beyond the limit open only as many connections as they need', async () => {
  const { channel, sessions, open } = await connect(4);
  const texts = Array.from({ length: 10 }, (_, index) => `stream ${index}`);
  expect(await Promise.all(texts.map(async (text) => await firstOf(open(text))))).toEqual(texts);
  expect(sessions.size).toBe(3);
  channel.close();
  await vi.waitFor(
    () => expect([...sessions].every((one) => one.destroyed)).toBe(true),
    longTimeout,
  );
});

test('a finished stream frees its slot', async () => {
  const { sessions, streams, open } = await connect(1);
  await firstOf(open('stays'));
  for (const text of ['a', 'b', 'c']) {
    const messages = open(text);
    expect(await firstOf(messages)).toBe(text);
    await messages.return();
    // The server of Node.js 26 still counts a stream whose reset arrives together with the next request.
    await expect.poll(() => streams.at(-1)?.destroyed).toBe(true);
  }
  expect(sessions.size).toBe(2);
});

test('messages sent while a stream waits for a connection arrive', async () => {
  const { channel, open } = await connect(1);
  await firstOf(open('stays'));
  const { messages, send } = channel.openBidi(path, new AbortController().signal);
  send(Buffer.from('early'));
  expect(await firstOf(messages)).toBe('early');
});

test('a stream cancelled while it waits uses no slot', async () => {
  const { sessions, open } = await connect(1);
  await firstOf(open('stays'));
  const cancel = new AbortController();
  const cancelled = firstOf(open('cancelled', cancel.signal));
  cancel.abort();
  await expect(cancelled).rejects.toThrow('cancelled');
  expect(await firstOf(open('next'))).toBe('next');
  expect(sessions.size).toBe(2);
});

test('a stream that gets no connection is not applied', async () => {
  const { server, open } = await connect(1);
  await firstOf(open('stays'));
  server.close();
  await expect(firstOf(open('late'))).rejects.toMatchObject({ outcome: 'not-applied' });
});

test('a server that allows no stream fails the call', async () => {
  const { open } = await connect(0);
  await expect(firstOf(open('any'))).rejects.toMatchObject({
    outcome: 'not-applied',
    message: 'the server allows no further stream',
  });
});

test('a connection that the server retires ends its pipelined stream, once, and closes', async () => {
  const streams: ServerHttp2Stream[] = [];
  const errors: unknown[] = [];
  const server = await serveHttp2((stream) => {
    streams.push(stream);
    stream.on('error', (error) => errors.push(error)).resume();
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
  });
  const channel = new Channel(`127.0.0.1:${server.port}`, {}, { clock: systemClock });
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  const get = async (): Promise<Uint8Array> => {
    const deadline = systemClock.wall() + 20_000;
    await channel.connect(deadline);
    return await channel.unary('/kvorum.kv.v1.KV/Get', new Uint8Array(), { deadline });
  };
  const inFlight = Promise.all([get(), get()]);
  const old = await vi.waitUntil(() => streams[0], longTimeout);
  // As nginx does after 1000 requests.
  old.session?.goaway(0, 1);
  await vi.waitUntil(() => !channel.isConnected, longTimeout);
  get().catch(() => undefined);
  await vi.waitUntil(() => old.readableEnded, longTimeout);
  // Empty responses to requests 1 and 2, in separate reads.
  for (const id of [1, 2]) {
    old.write(grpcMessage(Buffer.of(0x0a, 4, 0x08, id, 0x1a, 0)));
    await new Promise((resolve) => old.session?.ping(resolve));
  }
  expect(await inFlight).toHaveLength(2);
  expect(errors).toEqual([]);
});
