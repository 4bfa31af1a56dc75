import { afterEach, expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { connectAndCall, LastFailure } from '../../../client/core/attempt.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { serveHttp2, serveTcp } from '../../net/http2/support.ts';

const toClose: { close(): void }[] = [];
afterEach(() => {
  for (const item of toClose.splice(0)) item.close();
});

const limits = () => ({ deadline: asMonotonicMs(systemClock.monotonic() + 5000) });

/** Returns a `KvorumCallError` instead of throwing it. */
async function attemptCall(...args: Parameters<typeof connectAndCall>): Promise<unknown> {
  try {
    return { response: await connectAndCall(...args) };
  } catch (error) {
    if (error instanceof KvorumCallError) return error;
    throw error;
  }
}

async function connect(): Promise<Channel> {
  const server = await serveHttp2(() => undefined);
  const channel = new Channel(`127.0.0.1:${server.port}`, {}, { clock: systemClock });
  toClose.push(channel, server);
  return channel;
}

test('nothing is sent to an unreachable endpoint', async () => {
  const gone = await serveTcp(() => undefined);
  gone.close();
  const channel = new Channel(`127.0.0.1:${gone.port}`, {}, { clock: systemClock });
  toClose.push(channel);
  const result = await attemptCall(channel, limits(), {
    clock: systemClock,
    call: async () => await Promise.reject(new Error('was called')),
  });
  expect(result).toMatchObject({ code: 'UNREACHABLE', outcome: 'not-applied' });
});

test('a failed handshake suggests TLS', async () => {
  const server = await serveTcp((socket) => socket.end());
  const channel = new Channel(`127.0.0.1:${server.port}`, {}, { clock: systemClock });
  toClose.push(channel, server);
  const attempt = async () =>
    await attemptCall(channel, limits(), {
      clock: systemClock,
      call: async () => await Promise.reject(new Error('was called')),
    });
  const expected = {
    code: 'HANDSHAKE_FAILED',
    outcome: 'not-applied',
    retryable: true,
    message: expect.stringContaining('use https://') as string,
  };
  expect(await attempt()).toMatchObject(expected);
  // The same error is reported during the reconnect backoff.
  expect(await attempt()).toMatchObject(expected);
});

function unsent(code: string): KvorumCallError {
  const fields = { code, retryable: true, outcome: 'not-applied', grpcCode: 14 } as const;
  return new KvorumCallError(code, { ...fields, endpoint: 'a:1' });
}

test("a node's own error is reported in preference to UNREACHABLE", () => {
  const last = new LastFailure();
  const codes = ['UNREACHABLE', 'NO_LEADER', 'UNREACHABLE', 'STOPPING', 'UNREACHABLE'];
  expect(codes.map((code) => last.record(unsent(code)).code)).toEqual([
    'UNREACHABLE',
    'NO_LEADER',
    'NO_LEADER',
    'STOPPING',
    'STOPPING',
  ]);
});

test('a call error is returned, and any other error is thrown', async () => {
  const channel = await connect();
  const refusal = new KvorumCallError('no', {
    code: 'X',
    retryable: false,
    outcome: 'unknown',
    grpcCode: 2,
    endpoint: 'h:1',
  });
  const attempt = async (failure: Error) =>
    await attemptCall(channel, limits(), {
      clock: systemClock,
      call: async () => await Promise.reject(failure),
    });
  expect(await attempt(refusal)).toBe(refusal);
  await expect(attempt(new TypeError('a bug'))).rejects.toThrow('a bug');
});

test('the call receives the deadline', async () => {
  const channel = await connect();
  const before = systemClock.wall();
  const result = await attemptCall(channel, limits(), {
    clock: systemClock,
    call: async (_, { deadline }) => await Promise.resolve(deadline),
  });
  if (result instanceof KvorumCallError) throw result;
  expect(result.response - before).toBeGreaterThan(4000);
  expect(result.response - before).toBeLessThan(6000);
});
