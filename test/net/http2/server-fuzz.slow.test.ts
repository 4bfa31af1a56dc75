import { expect, test } from 'vitest';
import { frame } from './support.ts';
import { converse, decodeNoise, emptyCount, readResponses } from '../../support/net/http2-fuzz.ts';

test.each([
  ['gRPC', 'grpc'],
  ['plain exchanges', 'plain'],
] as const)('random sessions of %s leak nothing (seeds 1 to 1000)', async (_, carries) => {
  const count = emptyCount();
  for (let seed = 1; seed <= 1000; seed += 1) await converse(seed, count, { carries });
  // The sessions are neither all rejected at once nor all valid.
  expect(count.responses).toBeGreaterThan(500);
  expect(count.goAways).toBeGreaterThan(200);
  expect(count.interruptions).toBeGreaterThan(5);
});

test('random header blocks decode or are malformed (seeds 1 to 3000)', () => {
  expect(() => {
    for (let seed = 1; seed <= 3000; seed += 1) decodeNoise(seed);
  }).not.toThrow();
});

test.each(['grpc', 'plain'] as const)(
  'the fuzzer detects handlers of %s that never end',
  async (carries) => {
    const count = emptyCount();
    const conversations = async (): Promise<void> => {
      for (let seed = 1; seed <= 50; seed += 1) {
        await converse(seed, count, { carries, endsCalls: false });
      }
    };
    await expect(conversations()).rejects.toThrow(/left/);
  },
);

test('the fuzzer detects a connection that is never resumed', async () => {
  const conversations = Array.from(
    { length: 50 },
    async (_, seed) => await converse(seed, emptyCount(), { takesTurns: false }),
  );
  await expect(Promise.all(conversations)).rejects.toThrow(/not read any more/);
});

test.each([
  ['DATA before the head', [frame(0, 0, 1, Buffer.of(1))]],
  ['a frame of type 0 after the end', [frame(1, 5, 1), frame(0, 0, 1)]],
  ['a frame of type 1 after the end', [frame(3, 0, 1, Buffer.alloc(4)), frame(1, 5, 1)]],
])('the fuzzer detects %s of a response', (reason, frames) => {
  expect(() => readResponses(frames, emptyCount())).toThrow(reason);
});
