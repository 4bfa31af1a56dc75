import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { SnapshotPace } from '../../../rpc/peer/snapshot-pace.ts';
import { snapshotMeta } from '../../support/raft/snapshot-fixtures.ts';

/** Ten gigabytes. */
const chunkCount = 20_000;

/** Sends files beside writes, twelve chunks ahead. Returns the rate in MiB/s, and the mean wait in the link's queue. */
function send(linkRate: number, readMs: number) {
  let applied = 0;
  const meta = { ...snapshotMeta(1), isFiles: true };
  const pace = new SnapshotPace({ meta, lastApplied: () => asLogIndex((applied += 1)) });
  const arrivals: number[] = [];
  let [now, acknowledged, queuedMs] = [0, 0, 0];
  for (let number = 0; number < chunkCount; number += 1) {
    now = Math.max(now, arrivals[number - 12] ?? 0);
    for (; (arrivals[acknowledged] ?? Infinity) <= now; acknowledged += 1)
      pace.onAcknowledged(acknowledged, arrivals[acknowledged] ?? 0);
    const leavesAt = Math.max(now + readMs, arrivals.at(-1) ?? 0);
    queuedMs += leavesAt - now - readMs;
    arrivals.push(leavesAt + 500 / linkRate);
    now += pace.onSent(number, 512 * 1024, now, now + readMs);
  }
  return { rate: (500 * chunkCount) / now, queuedMs: queuedMs / chunkCount };
}

test.each([50, 110, 400])(
  'files follow a link of %d MiB/s, and keep its queue short (S-4)',
  (link) => {
    const { rate, queuedMs } = send(link, 0.2);
    expect(rate).toBeGreaterThan(0.6 * link);
    expect(queuedMs).toBeLessThan(30);
  },
);

test('a busy sender gives files a quarter of its time', () => {
  expect(send(1000, 4).rate).toBeCloseTo(31, 0);
});
