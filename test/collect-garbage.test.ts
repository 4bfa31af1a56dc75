/** Tests of memory bounds assume that only reachable memory is counted after a collection. */
// Runs early: it collects garbage, which is slow once other files have filled the worker's heap.
import { expect, test } from 'vitest';
import { collectGarbage } from './support/collect-garbage.ts';

function heldBytes(): number {
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

test('unreachable buffers are not counted after a collection', () => {
  const buffers: Buffer[] = [];
  const before = heldBytes();
  for (let round = 0; round < 10; round += 1) {
    while (buffers.length < 8000) buffers.push(Buffer.allocUnsafeSlow(4096));
    buffers.length = 0;
    expect(heldBytes() - before).toBeLessThan(4_000_000);
  }
});
