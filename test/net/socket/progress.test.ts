/** A server waits for a slow client, and not for one that trickles or stalls. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { errorCode, frameType } from '../../../net/http2/frames.ts';
import { http1, RawClient, startPort } from '../../rpc/http/support.ts';
import { TurningClock } from '../../support/manual-clock.ts';
import { call, headers, hello, RawPeer, startServer, uint32 } from '../http2/server-support.ts';
import { frame, grpcMessage } from '../http2/support.ts';

const step = 16_384;

async function connect(first: Buffer) {
  const clock = new TurningClock();
  const { server, held } = await startServer({}, clock);
  onTestFinished(async () => await server.stop(0));
  const peer = await RawPeer.open(server.port, Buffer.concat([hello, first]));
  onTestFinished(() => peer[Symbol.dispose]());
  await peer.settled();
  /** Sends `bytes`, lets time pass, and returns whether the call is still open. */
  const isOpenAfter = async (ms: number, ...bytes: Buffer[]): Promise<boolean> => {
    peer.send(Buffer.concat(bytes));
    await peer.settled();
    await clock.advance(ms);
    await peer.settled();
    return server.load.calls > 0;
  };
  return { clock, peer, held, isOpenAfter };
}

test('an HTTP/1.1 request lasts while it advances', async () => {
  const clock = new TurningClock();
  const { port, server } = await startPort({ clock });
  onTestFinished(async () => await server.stop(0));
  using client = await RawClient.open(
    port,
    http1('POST', '/echo', '', 'Content-Length: 99999\r\n'),
  );
  let total = 0;
  for (const bytes of [step, step, step, 100]) {
    client.send(Buffer.alloc(bytes));
    const sent = (total += bytes);
    await expect.poll(() => server.load.requestBytes, { interval: 1 }).toBe(sent);
    await clock.advance(8000);
  }
  await client.find(/^HTTP\/1.1 408/);
});

test('an HTTP/2 request lasts while it advances', async () => {
  const { isOpenAfter } = await connect(headers(1));
  const message = grpcMessage(Buffer.alloc(99_999));
  for (const bytes of [step, step, step, 100]) {
    const data = frame(frameType.data, 0, 1, message.subarray(0, bytes));
    expect(await isOpenAfter(8000, data)).toBe(bytes === step);
  }
});

test('an HTTP/2 response lasts while it is read', async () => {
  const { held, isOpenAfter } = await connect(call(1, '/t/Hold'));
  held[0]?.tryRespond(Buffer.alloc(200_000));
  for (const bytes of [step, step, step, 100]) {
    const credits = [0, 1].map((id) => frame(frameType.windowUpdate, 0, id, uint32(bytes)));
    expect(await isOpenAfter(15_000, ...credits)).toBe(bytes === step);
  }
});

test.each([
  ['closes', false],
  ['gives up', true],
  ['goes silent', true],
])('the call of a client that %s is lost: %s', async (event, isLost) => {
  const { clock, peer, held } = await connect(call(1, '/t/Hold'));
  if (event === 'gives up') {
    peer.send(frame(frameType.goAway, 0, 0, Buffer.concat([uint32(0), uint32(errorCode.cancel)])));
    await peer.settled();
  }
  if (event === 'goes silent') await clock.advance(42_000);
  else peer[Symbol.dispose]();
  await vi.waitUntil(() => held[0]?.isCancelled, { interval: 1, timeout: 10_000 });
  expect(held[0]?.isLost).toBe(isLost);
  held[0]?.end();
});
