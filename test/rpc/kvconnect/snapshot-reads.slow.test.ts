import { beforeEach, expect, test } from 'vitest';
import {
  DivergedError,
  OverloadedError,
  SlowReaderError,
  UnauthenticatedError,
} from '../../../api/errors.ts';
import type { HttpResponse } from '../../../rpc/http/http-port.ts';
import { heldResponseBytesMax, heldBytesMax, openViewsMax } from '../../../rpc/kvconnect/limits.ts';
import { SnapshotReads } from '../../../rpc/kvconnect/snapshot-reads.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { bytesValue, FakeGateway, keyOf } from '../grpc/fake-gateway.ts';
import { collect, pointRange } from './connect-client.ts';
import { decodeReadOutput, encodeRead } from './datapath-reference.ts';

let gateway: FakeGateway;
let reads: SnapshotReads;
let clock: ManualClock;
let isRevoked = false;
const grant = {
  database: 7,
  isReadOnly: false,
  recheck: (): void => {
    if (isRevoked) throw new UnauthenticatedError('Invalid access token.');
  },
};
beforeEach(() => {
  gateway = new FakeGateway();
  clock = new ManualClock();
  isRevoked = false;
  reads = new SnapshotReads({ gateway, clock });
});

const everything = { start: Buffer.of(0), end: Buffer.of(0xff), limit: 990 };
const valueBytes = 60_000;
const manyCount = Math.ceil(heldResponseBytesMax / valueBytes) + 20;

async function response(...ranges: readonly object[]): Promise<HttpResponse> {
  const { signal } = new AbortController();
  return await reads.read(grant, { body: encodeRead({ ranges }), signal });
}

function putMany(): void {
  for (let count = 0; count < manyCount; count += 1) {
    gateway.put(keyOf(`k${count}`), bytesValue(Buffer.alloc(valueBytes, count)));
  }
}

async function streamed(): Promise<AsyncIterator<Uint8Array>> {
  const { body } = await response(everything);
  if (body instanceof Uint8Array) throw new Error('the response is not streamed');
  return body[Symbol.asyncIterator]();
}

test('a small response is buffered, and its view is closed', async () => {
  gateway.put(keyOf('a'), bytesValue('1'));
  const { body } = await response(everything, pointRange(keyOf('a')));
  if (!(body instanceof Uint8Array)) throw new Error('the response is streamed');
  expect(decodeReadOutput(body).ranges.map(({ values }) => values.length)).toEqual([1, 1]);
  expect(gateway.openViews).toBe(0);
});

test("a large response holds one view and one chunk, and reads at the client's pace", async () => {
  putMany();
  const stream = await streamed();
  expect(gateway.openViews).toBe(1);
  const before = gateway.pulls;
  await stream.next();
  await stream.next();
  expect(gateway.pulls).toBe(before + 1);
  for (let next = await stream.next(); next.done !== true; next = await stream.next()) {
    expect(next.value.length).toBeLessThan(512 * 1024);
  }
  expect(gateway.openViews).toBe(0);
});

test.each([0, 1, 3])('the view is closed when the client leaves after %i chunks', async (count) => {
  putMany();
  const stream = await streamed();
  for (let taken = 0; taken < count; taken += 1) await stream.next();
  await stream.return?.();
  expect(gateway.openViews).toBe(0);
});

test('reading stops and the view is closed when the client disconnects', async () => {
  putMany();
  const client = new AbortController();
  const body = encodeRead({ ranges: [everything] });
  const responding = reads.read(grant, { body, signal: client.signal });
  client.abort();
  await responding;
  expect(gateway.pulls).toBe(1);
  expect(gateway.openViews).toBe(0);
});

test('a response is aborted after 10 minutes', async () => {
  putMany();
  const stream = await streamed();
  for (let taken = 0; taken < 3; taken += 1) await stream.next();
  await clock.advance(599_999);
  expect((await stream.next()).done).toBe(false);
  await clock.advance(1);
  await expect(stream.next()).rejects.toThrow(SlowReaderError);
  expect(gateway.openViews).toBe(0);
});

test('a response is aborted when the node is fenced', async () => {
  putMany();
  const stream = await streamed();
  await stream.next();
  await stream.next();
  gateway.isDiverged = true;
  await expect(stream.next()).rejects.toThrow(DivergedError);
  expect(gateway.openViews).toBe(0);
  await expect(response(everything)).rejects.toThrow(DivergedError);
  expect(gateway.openViews).toBe(0);
});

test('a response is aborted when its token is revoked', async () => {
  putMany();
  const stream = await streamed();
  await stream.next();
  await stream.next();
  isRevoked = true;
  await expect(stream.next()).rejects.toThrow(UnauthenticatedError);
  expect(gateway.openViews).toBe(0);
});

test('a view that must not be served is closed', async () => {
  gateway.permits = [false, false, true];
  await collect(response(everything));
  expect(gateway.openViews).toBe(0);
});

test('open views are limited, and point reads need none', async () => {
  gateway.put(keyOf('a'), bytesValue('1'));
  const waiting = Array.from({ length: openViewsMax }, async () => await response(everything));
  await expect(response(everything)).rejects.toThrow(OverloadedError);
  expect((await collect(response(pointRange(keyOf('a'))))).status).toBe(200);
  await Promise.all(waiting);
  expect(gateway.openViews).toBe(0);
  await response(everything);
});

const isWhole = ({ body }: HttpResponse) => body instanceof Uint8Array;

test('a response that exceeds the shared buffer is streamed, and releases its share', async () => {
  const part = 16;
  for (let count = 0; count < part; count += 1) {
    gateway.put(keyOf(`k${count}`), bytesValue(Buffer.alloc(valueBytes, count)));
  }
  const together = Math.floor(heldBytesMax / (part * valueBytes));
  const responses = await Promise.all(
    Array.from({ length: together + 5 }, () => response(everything)),
  );
  expect(responses.filter((each) => !isWhole(each)).length).toBeGreaterThan(0);
  expect(responses.filter(isWhole).length).toBeGreaterThan(0);
  const bodies = await Promise.all(responses.map((each) => collect(each)));
  expect(bodies.every(({ body }) => body.equals(bodies[0]?.body ?? Buffer.alloc(0)))).toBe(true);
  expect(isWhole(await response(everything))).toBe(true);
  expect(gateway.openViews).toBe(0);
});
