import { expect, test } from 'vitest';
import { Stopwatch } from './support/stopwatch.ts';

test('a stopwatch counts waiting, but not a stall', async () => {
  await using stopwatch = new Stopwatch();
  const from = Date.now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  const to = Date.now();
  expect(stopwatch.elapsed(from)).toBeLessThanOrEqual(40);
  await expect.poll(() => stopwatch.elapsed(to)).toBeGreaterThan(100);
  expect(stopwatch.elapsed(from, to)).toBeLessThanOrEqual(40);
});
