/**
 * Limits how many messages one log entry rejects. An undeliverable message is written once per fallback key, so
 * rejecting a thousand at once could write hundreds of megabytes and stall every node during apply.
 */
import type { Delivery } from '../../storage/index.ts';
import { atomicBytesMax, valueBytesMax, settledMax } from '../../api/index.ts';

/** Returns how many characters a rejection writes; undefined if this node does not have the message. */
export type SizeOfRejection = (delivery: Delivery) => number | undefined;

/**
 * Returns the end of the batch that begins at `start`. A batch writes at most about as much as the largest atomic
 * write, or has a single message. An undefined delivery is an invalid one.
 */
export function endOfBatch(
  deliveries: readonly (Delivery | undefined)[],
  start: number,
  sizeOf: SizeOfRejection,
  errorBytes = 0,
): number {
  let size = 0;
  let end = start;
  while (end < deliveries.length && end - start < settledMax) {
    const delivery = deliveries[end];
    size += delivery === undefined ? 0 : (sizeOf(delivery) ?? valueBytesMax);
    size += errorBytes;
    if (size > atomicBytesMax && end > start) break;
    end += 1;
  }
  return end;
}
