/** A channel over real sockets, against scripted servers. */
import type { ServerHttp2Stream } from 'node:http2';
import { afterEach, describe, expect, test } from 'vitest';
import { isNonGrpcServer } from '../../../client/core/call-failures.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { OutcomeUnknownError } from '../../../api/errors.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { encodeFailure } from '../../../api/wire/index.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { respond, grpcMessage, serveHttp2, serveTcp } from '../../net/http2/support.ts';

const path = '/test.Echo/Say';
const request = Buffer.from('request');
const toClose: { close(): void }[] = [];
afterEach(() => {
  for (const item of toClose.splice(0)) item.close();
});

/** Returns a channel to a server that handles every call with `onStream`. */
async function connect(onStream: (stream: ServerHttp2Stream) => void): Promise<Channel> {
  const server = await serveHttp2(onStream);
  const channel = new Channel(`127.0.0.1:${server.port}`, {}, { clock: systemClock });
  toClose.push(channel, server);
  expect(await channel.connect(within(5000).deadline)).toBe(true);
  return channel;
}

function within(ms: number): { readonly deadline: number } {
  return { deadline: systemClock.wall() + ms };
}

async function failureOf(call: Promise<unknown>): Promise<KvorumCallError> {
  const error: unknown = await call.then(
    () => 'a response',
    (reason: unknown) => reason,
  );
  if (!(error instanceof KvorumCallError)) throw new Error(`not a failed call: ${String(error)}`);
  return error;
}

/** Ends every call with this status. */
function fail(code: number, trailers: Record<string, string> = {}) {
  return (stream: ServerHttp2Stream): void => {
    respond(stream, [], { 'grpc-status': String(code), 'grpc-message': 'because', ...trailers });
  };
}

describe('a connection', () => {
  test('is established once and reused', async () => {
    const channel = await connect((stream) => respond(stream, []));
    expect(await channel.connect(within(5000).deadline)).toBe(true);
    expect(await channel.connect(within(5000).deadline)).toBe(true);
  });

  test('that is refused fails immediately', async () => {
    const gone = await serveTcp(() => undefined);
    gone.close();
    const channel = new Channel(`127.0.0.1:${gone.port}`, {}, { clock: systemClock });
    toClose.push(channel);
    expect(await channel.connect(within(60_000).deadline)).toBe(false);
  });

  test('to a silent server fails at its deadline', async () => {
    const silent = await serveTcp(() => undefined);
    const channel = new Channel(`127.0.0.1:${silent.port}`, {}, { clock: systemClock });
    toClose.push(channel, silent);
    expect(await channel.connect(within(50).deadline)).toBe(false);
  });
});

describe('a call', () => {
  test('sends the request bytes and returns the response bytes', async () => {
    const seen: Buffer[] = [];
    const channel = await connect((stream) => {
      stream.on('data', (bytes: Buffer) => seen.push(bytes));
      stream.on('end', () => respond(stream, [Buffer.from('response')]));
    });
    const bytes = await channel.unary(path, request, within(5000));
    expect(Buffer.from(bytes).toString()).toBe('response');
    expect(Buffer.concat(seen)).toEqual(grpcMessage(request));
  });

  test("fails with the node's error details", async () => {
    const { details } = encodeFailure(new OutcomeUnknownError('lost'), '10.0.0.1:4513');
    const trailers = { 'grpc-status-details-bin': Buffer.from(details).toString('base64') };
    const channel = await connect(fail(grpcCodes.UNKNOWN, trailers));
    expect(await failureOf(channel.unary(path, request, within(5000)))).toMatchObject({
      message: 'because',
      code: 'OUTCOME_UNKNOWN',
      outcome: 'unknown',
      retryable: false,
      leader: '10.0.0.1:4513',
      grpcCode: grpcCodes.UNKNOWN,
      endpoint: channel.endpoint,
    });
  });

  test.each([
    ['INVALID_ARGUMENT', { outcome: 'unknown', retryable: false }],
    ['RESOURCE_EXHAUSTED', { outcome: 'unknown', retryable: false }],
    ['NOT_FOUND', { outcome: 'unknown', retryable: true }],
    ['UNIMPLEMENTED', { outcome: 'unknown', retryable: false }],
    ['UNAVAILABLE', { outcome: 'unknown', retryable: true }],
    ['INTERNAL', { outcome: 'unknown', retryable: false }],
    ['UNKNOWN', { outcome: 'unknown', retryable: false }],
  ] as const)(
    'that fails with %s and no details has an unknown outcome',
    async (name, expected) => {
      const channel = await connect(fail(grpcCodes[name]));
      const failure = await failureOf(channel.unary(path, request, within(5000)));
      expect(failure).toMatchObject({ code: 'GRPC', grpcCode: grpcCodes[name], ...expected });
    },
  );

  test('of a method that the node lacks is not applied, and needs an upgrade', async () => {
    const trailers = { 'grpc-message': `the method ${path} is not implemented here` };
    const channel = await connect(fail(grpcCodes.UNIMPLEMENTED, trailers));
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({ code: 'UPGRADE_REQUIRED', outcome: 'not-applied' });
  });

  test('that ends with OK but no message has failed', async () => {
    const channel = await connect(fail(grpcCodes.OK));
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({ outcome: 'unknown', retryable: true });
  });

  test('that is reset with ENHANCE_YOUR_CALM has an unknown outcome', async () => {
    const enhanceYourCalm = 11;
    const channel = await connect((stream) => stream.close(enhanceYourCalm));
    expect(await failureOf(channel.unary(path, request, within(5000)))).toMatchObject({
      code: 'GRPC',
      outcome: 'unknown',
      grpcCode: grpcCodes.UNAVAILABLE,
    });
  });

  test('without a connection is not applied and is retryable', async () => {
    const gone = await serveTcp(() => undefined);
    gone.close();
    const channel = new Channel(`127.0.0.1:${gone.port}`, {}, { clock: systemClock });
    toClose.push(channel);
    expect(await failureOf(channel.unary(path, request, within(5000)))).toMatchObject({
      code: 'GRPC',
      outcome: 'not-applied',
      retryable: true,
      grpcCode: grpcCodes.UNAVAILABLE,
    });
  });

  test.each([
    [404, false],
    [401, false],
    [503, true],
  ])('that gets HTTP status %i is retryable: %s', async (status, isTransient) => {
    const channel = await connect((stream) => {
      stream.respond({ ':status': status }, { endStream: true });
    });
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({
      retryable: isTransient,
      outcome: 'unknown',
      httpStatus: status,
    });
    expect(isNonGrpcServer(failure)).toBe(!isTransient);
  });

  test('whose error message mentions HTTP still counts as a gRPC response', async () => {
    const channel = await connect(
      fail(grpcCodes.UNAVAILABLE, { 'grpc-message': 'HTTP status 404' }),
    );
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({ retryable: true, message: 'HTTP status 404' });
    expect(isNonGrpcServer(failure)).toBe(false);
  });

  test('ignores malformed error details', async () => {
    const trailers = { 'grpc-status-details-bin': Buffer.alloc(9, 0xff).toString('base64') };
    const channel = await connect(fail(grpcCodes.UNKNOWN, trailers));
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({ code: 'GRPC', outcome: 'unknown', leader: undefined });
  });

  test('without a response fails at its deadline with an unknown outcome', async () => {
    const channel = await connect(() => undefined);
    expect(await failureOf(channel.unary(path, request, within(50)))).toMatchObject({
      code: 'DEADLINE_EXCEEDED',
      outcome: 'unknown',
    });
  });

  test('whose connection breaks has an unknown outcome', async () => {
    const channel = await connect((stream) => stream.session?.destroy());
    const failure = await failureOf(channel.unary(path, request, within(5000)));
    expect(failure).toMatchObject({ code: 'GRPC', outcome: 'unknown', retryable: true });
  });

  test('that is aborted fails immediately', async () => {
    const controller = new AbortController();
    const channel = await connect(() => controller.abort());
    const timing = { ...within(60_000), signal: controller.signal };
    expect(await failureOf(channel.unary(path, request, timing))).toMatchObject({
      code: 'GRPC',
      grpcCode: 1,
    });
  });
});

async function collect(messages: AsyncIterable<Uint8Array>): Promise<string[]> {
  const texts: string[] = [];
  for await (const bytes of messages) texts.push(Buffer.from(bytes).toString());
  return texts;
}

/** Treats messages that start with "s" like watch states. */
function isNewest(message: Uint8Array): boolean {
  return message[0] === Buffer.from('s')[0];
}

describe('a stream', () => {
  test('yields its messages in order', async () => {
    const channel = await connect((stream) => {
      respond(
        stream,
        ['a', 'b', 'c'].map((text) => Buffer.from(text)),
      );
    });
    expect(await collect(channel.stream(path, request, within(5000)))).toEqual(['a', 'b', 'c']);
  });

  test('that fails midway yields the earlier messages, then throws', async () => {
    const channel = await connect((stream) => {
      respond(stream, [Buffer.from('a')], { 'grpc-status': '8', 'grpc-message': 'slow' });
    });
    const messages = channel.stream(path, request, within(5000));
    expect((await messages.next()).value).toEqual(Buffer.from('a'));
    expect(await failureOf(messages.next())).toMatchObject({
      message: 'slow',
      outcome: 'unknown',
    });
  });

  test('with isNewest buffers only the newest message for a slow reader', async () => {
    const channel = await connect((stream) => {
      respond(
        stream,
        ['state 1', 'alive', 'state 2', 'state 3', 'alive'].map((text) => Buffer.from(text)),
      );
    });
    const messages = channel.stream(path, request, { ...within(5000), isNewest });
    // All messages arrive in one chunk, before the reader runs.
    expect(await collect(messages)).toEqual(['state 3']);
  });

  test('that is not read to its end is cancelled', async () => {
    const cancelled = new Promise<number>((resolve) => {
      void connect((stream) => {
        stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
        stream.write(grpcMessage(Buffer.from('a')));
        stream.on('close', () => resolve(stream.rstCode));
      }).then(async (channel) => {
        const messages = channel.stream(path, request, within(60_000));
        await messages.next();
        await messages.return();
      });
    });
    const http2Cancel = 8;
    expect(await cancelled).toBe(http2Cancel);
  });

  test('that is aborted with no read pending is cancelled', async () => {
    const controller = new AbortController();
    const cancelled = new Promise<number>((resolve) => {
      void connect((stream) => {
        stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
        stream.write(grpcMessage(Buffer.from('a')));
        stream.on('close', () => resolve(stream.rstCode));
      }).then(async (channel) => {
        const timing = { ...within(60_000), signal: controller.signal };
        await channel.stream(path, request, timing).next();
        controller.abort();
      });
    });
    expect(await cancelled).toBe(8);
  });

  test('that is aborted throws', async () => {
    const controller = new AbortController();
    const channel = await connect(() => controller.abort());
    const timing = { ...within(60_000), signal: controller.signal };
    expect(await failureOf(collect(channel.stream(path, request, timing)))).toMatchObject({
      grpcCode: 1,
    });
  });
});
