import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { frameOf, readFrames } from '../../../client/web/frames.ts';
import { failureResponse } from '../../../rpc/http/web-call.ts';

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
      ...messages.map((bytes) => Array.from(bytes)),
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
