import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { frameOf, readFrames, WebFrames } from '../../../client/core/web-frames.ts';
import { failureResponse, unframe } from '../../../rpc/http/web-call.ts';

const runs = { seed: 1, numRuns: 200 };
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));

test('messages and the status survive any split into chunks', async () => {
  const failure = fc.record({ code: fc.nat(16), message: fc.string({ unit: 'grapheme' }) });
  const property = fc.property(fc.array(bytes), failure, fc.nat(50), (messages, status, size) => {
    const body = Buffer.concat([...messages.map(frameOf), failureResponse(status).body]);
    const received: Buffer[] = [];
    const frames = new WebFrames((message) => received.push(Buffer.from(message)));
    const ends = [];
    for (let at = 0; at < body.length; at += size + 1) {
      ends.push(frames.push(body.subarray(at, at + size + 1)));
    }
    expect(ends.pop()).toEqual({ kind: 'responded', ...status });
    expect([received, ends.filter(Boolean)]).toEqual([messages, []]);
  });
  await fc.assert(property, runs);
});

test('a request is exactly one frame', async () => {
  const property = fc.property(bytes, (message) => {
    const frame = frameOf(message);
    expect(unframe(frame)).toEqual(message);
    expect(unframe(frame.subarray(0, -1))).toBeUndefined();
    expect(unframe(Buffer.concat([frame, frame]))).toBeUndefined();
  });
  await fc.assert(property, runs);
});

test.each(['<html>', '\0\x7f\0\0\0'])('%j is no response', (text) => {
  const end = new WebFrames(() => undefined).push(Buffer.from(text));
  expect(end).toMatchObject({ kind: 'unknown', reason: 'malformed' });
});

test.each([
  ['grpc-status: 14\r\ngrpc-message: 100% down\r\n', { code: 14, message: '100% down' }],
  ['grpc-message: no status\r\n', { reason: 'malformed' }],
])("a proxy's status %j is read", (lines, end) => {
  const frame = frameOf(Buffer.from(lines));
  frame[0] = 0x80;
  expect(new WebFrames(() => undefined).push(frame)).toMatchObject(end);
});

async function read(body: Uint8Array, chunkBytes: number): Promise<unknown[]> {
  const stream = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let at = 0; at < body.length; at += chunkBytes)
        controller.enqueue(body.subarray(at, at + chunkBytes));
      controller.close();
    },
  });
  const frames = readFrames(stream);
  for (const seen = []; ;) {
    const { done, value } = await frames.next();
    if (done === true) return [...seen, value.code, value.message];
    seen.push([...value]);
  }
}

test('a body is read in chunks of any size, and one that is cut short fails', async () => {
  const inputs = [
    fc.array(fc.uint8Array()),
    fc.nat(16),
    fc.string({ unit: 'binary' }),
    fc.nat(40),
    fc.nat(),
  ] as const;
  const property = fc.property(...inputs, async (messages, code, message, size, cut) => {
    const body = Buffer.concat([...messages.map(frameOf), failureResponse({ code, message }).body]);
    expect(await read(body, size + 1)).toEqual([
      ...messages.map((each) => Array.from(each)),
      code,
      message,
    ]);
    await expect(read(body.subarray(0, cut % body.length), size + 1)).rejects.toThrow(
      'ended early',
    );
  });
  await fc.assert(property, { seed: 1 });
});

test.each(['<html>', '\0\u007F\0\0\0'])('the body %j is refused at once', async (text) => {
  await expect(read(Buffer.from(text), 9)).rejects.toThrow('not gRPC-Web');
});
