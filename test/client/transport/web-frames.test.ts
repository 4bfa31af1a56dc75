import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { frameOf, WebFrames } from '../../../client/transport/web-frames.ts';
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
    const message = status.code === 0 ? '' : status.message;
    expect(ends.pop()).toEqual({ kind: 'responded', code: status.code, message });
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
