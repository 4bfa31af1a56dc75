import { afterEach, expect, test } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { Link } from '../../../client/transport/link.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { Collected, serveHttp2, serveTcp } from '../../net/http2/support.ts';

const toClose: { close(): void }[] = [];
afterEach(() => {
  for (const item of toClose.splice(0).toReversed()) item.close();
});

function open(port: number): { readonly link: Link; readonly clock: ManualClock } {
  const clock = new ManualClock();
  const link = new Link(`127.0.0.1:${port}`, { fields: [] }, clock);
  toClose.push(link);
  return { link, clock };
}

test('a refused connection fails immediately and is not redialed during the backoff', async () => {
  const server = await serveTcp(() => undefined);
  const { port } = server;
  server.close();
  const { link, clock } = open(port);
  expect(await link.connect(1000)).toBe(false);
  const again = await serveHttp2(() => undefined, {}, port);
  toClose.push(again);
  expect(await link.connect(1000)).toBe(false);
  await clock.advance(20);
  expect(await link.connect(1000)).toBe(true);
});

test('a silent node is dropped within two ping intervals, but only while a call is pending', async () => {
  // Sends SETTINGS and then nothing, like a host whose packets are dropped.
  const settings = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
  const server = await serveTcp((socket) => {
    socket.write(settings);
    socket.resume();
  });
  toClose.push(server);
  const { link, clock } = open(server.port);
  expect(await link.connect(1000)).toBe(true);
  const { connection } = link;
  if (connection === undefined) throw new Error('there is no connection');
  await clock.advance(60_000);
  expect(link.connection).toBe(connection);
  const call = new Collected();
  connection.stream('/test.Echo/Say', call);
  link.keepAlive(connection, () => true);
  await clock.advance(2000);
  expect(call.endCount).toBe(0);
  await clock.advance(2000);
  expect(await call.ended).toMatchObject({ kind: 'unknown', reason: 'lost' });
  expect(link.connection).toBeUndefined();
});

test('a dial is abandoned only once no caller waits for it', async () => {
  const signals: AbortSignal[] = [];
  const dial = async (signal: AbortSignal) => await new Promise<never>(() => signals.push(signal));
  const clock = new ManualClock();
  const link = new Link('n1:1', { fields: [], dial }, clock);
  const connecting = link.connect(1000);
  link.abandonDial();
  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  await clock.advance(1000);
  expect(await connecting).toBe(false);
  link.abandonDial();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

test('a closed link does not connect', async () => {
  const server = await serveHttp2(() => undefined);
  toClose.push(server);
  const { link } = open(server.port);
  link.close();
  expect(await link.connect(1000)).toBe(false);
});

test('after a slow dial, a ping gets that much more time', async () => {
  const clock = new ManualClock();
  const checkedAt: number[] = [];
  const connection = {
    isOpen: true,
    callsInFlight: 1,
    stream: () => expect.unreachable(),
    checkAlive: () => void checkedAt.push(clock.monotonic()),
    close: () => undefined,
  };
  const dial = async () => await pause(clock, 3000).then(() => connection);
  const link = new Link('n1:1', { fields: [], dial }, clock);
  await Promise.all([link.connect(10_000), clock.advance(3000)]);
  const connectedAt = clock.monotonic();
  link.keepAlive(connection, () => true);
  await clock.advance(10_000);
  expect(checkedAt.map((at) => at - connectedAt)).toEqual([0, 5000, 10_000]);
});
