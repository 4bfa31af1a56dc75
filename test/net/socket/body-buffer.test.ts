import { expect, test } from 'vitest';
import { BodyBuffer } from '../../../net/socket/body-buffer.ts';

test.each([[[]], [[1, 2]], [[16_384]], [[1, 16_383, 70_000, 5]]])('joins chunks of %j', (sizes) => {
  const chunks = sizes.map((size, at) => Buffer.alloc(size, at));
  const body = new BodyBuffer();
  for (const chunk of chunks) body.append(chunk);
  expect(body.take().equals(Buffer.concat(chunks))).toBe(true);
  expect(body.take()).toHaveLength(0);
});

test('bodies that reuse blocks see nothing of each other', () => {
  const bodies = [50_000, 20_000, 40_000].map((size, at) => Buffer.alloc(size, at + 1));
  const taken = bodies.map((bytes) => {
    const body = new BodyBuffer();
    body.append(bytes);
    return body.take();
  });
  expect(Buffer.concat(taken).equals(Buffer.concat(bodies))).toBe(true);
});
