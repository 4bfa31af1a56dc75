/** The protobuf codec for enqueues; see command-codec.ts. */
import type * as storageWire from '../../../protos/gen/storage.ts';
import { decodeCount, encodeCount, unknown } from '../codec-fields.ts';
import type { Enqueue } from '../../../api/model/index.ts';
import { isTopic } from './queue-keys.ts';

export function encodeEnqueue(enqueue: Enqueue): storageWire.IEnqueue {
  const { payload, deadlineMs, keysIfUndelivered, backoffMs, delayMs, topic, deduplication } =
    enqueue;
  return {
    payload,
    deadlineMs: encodeCount(deadlineMs),
    keysIfUndelivered,
    backoffMs,
    delayMs: delayMs === undefined || delayMs === 0 ? undefined : encodeCount(delayMs),
    topic: topic === '' ? undefined : topic,
    deduplicationKey: deduplication?.key,
    deduplicationMs: deduplication && encodeCount(deduplication.windowMs),
    orderingKey: enqueue.orderingKey,
  };
}

/** `isDelivered` is false for a legacy enqueue, which has no delay, topic or deduplication. */
export function decodeEnqueue(wire: storageWire.Enqueue, isDelivered: boolean): Enqueue {
  const enqueue = {
    payload: wire.payload,
    deadlineMs: decodeCount(wire.deadlineMs),
    keysIfUndelivered: wire.keysIfUndelivered,
    backoffMs: wire.backoffMs,
  };
  if (!isDelivered) return enqueue;
  const topic = topicOf(wire.topic);
  const key = wire.deduplicationKey;
  return {
    delayMs: decodeCount(wire.delayMs),
    ...enqueue,
    ...(topic !== '' && { topic }),
    ...(wire.orderingKey !== '' && { orderingKey: wire.orderingKey }),
    ...(key.length > 0 && {
      deduplication: { key, windowMs: decodeCount(wire.deduplicationMs) },
    }),
  };
}

export function topicOf(topic: string): string {
  if (!isTopic(topic)) throw unknown('a queue command with an invalid queue name');
  return topic;
}
