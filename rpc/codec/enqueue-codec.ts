/** Validates the queue fields of a gRPC atomic write: enqueues and acknowledgements. */
import { isCount } from '../../base/brand.ts';
import type { WallMs } from '../../base/brand.ts';
import type * as kvWire from '../../protos/gen/kv.ts';
import type { Enqueue } from '../../api/model/index.ts';
import { decodeDelivery, firstSlot, isTopic } from '../../storage/index.ts';
import {
  InvalidRequestError,
  LimitExceededError,
  orderedSuffix,
  queueLimits,
} from '../../api/index.ts';
import { requireKey, requireValueSize } from './mutation-codec.ts';

/** `now` bounds the deadline. Throws `InvalidRequestError`. */
export function decodeEnqueue(wire: kvWire.Enqueue, now: WallMs): Enqueue {
  const { payload, keysIfUndelivered, orderingKey } = wire;
  const topic = decodeTopic(wire);
  requireAtMost(
    keysIfUndelivered.length,
    queueLimits.undeliveredKeysMax,
    'dead letter keys of one message',
  );
  for (const key of keysIfUndelivered) requireKey(key);
  requireValueSize(payload);
  const deduplication = decodeDeduplication(wire);
  return {
    payload,
    ...decodeTime(wire, now),
    keysIfUndelivered,
    backoffMs: decodeBackoff(wire.backoffSchedule),
    ...(topic !== '' && { topic }),
    ...(deduplication !== undefined && { deduplication }),
    ...(orderingKey !== '' && { orderingKey }),
  };
}

/** Returns the queue name of a message or a schedule, and checks its ordering key. Throws `InvalidRequestError`. */
export function decodeTopic({
  topic,
  orderingKey,
}: Pick<kvWire.Enqueue, 'topic' | 'orderingKey'>): string {
  if (orderingKey === '') return requireTopic(topic);
  const bytes = Buffer.byteLength(orderingKey);
  requireAtMost(bytes, queueLimits.orderingKeyBytesMax, 'bytes of an ordering key');
  if (topic.endsWith(orderedSuffix)) return requireTopic(topic.slice(0, -orderedSuffix.length));
  throw new InvalidRequestError(`With an ordering_key, append "${orderedSuffix}" to the topic.`);
}

/** Returns the queue name, or throws `InvalidRequestError`. */
export function requireTopic(topic: string): string {
  if (isTopic(topic)) return topic;
  throw new InvalidRequestError(
    'The name of a queue must be at most 128 ASCII letters, digits and "._:/-".',
  );
}

/** Throws `InvalidRequestError` for a malformed delivery, or for more than `queueLimits.settledMax`. */
export function requireDeliveries(
  field: string,
  deliveries: readonly Uint8Array[],
): readonly Uint8Array[] {
  requireAtMost(deliveries.length, queueLimits.settledMax, `deliveries in ${field}`);
  for (const [position, delivery] of deliveries.entries()) {
    const isValid =
      delivery.length <= queueLimits.deliveryBytesMax &&
      decodeDelivery(firstSlot, delivery) !== undefined;
    if (!isValid) {
      throw new InvalidRequestError(`${field}[${position}] is not the delivery of a message.`);
    }
  }
  return deliveries;
}

function decodeTime(
  { delayMs: delay, deadlineMs }: kvWire.Enqueue,
  now: WallMs,
): Pick<Enqueue, 'delayMs' | 'deadlineMs'> {
  if (!isCount(delay) || delay > queueLimits.delayMsMax) {
    throw new LimitExceededError(
      `Delay cannot be greater than 30 days: received ${delay} ms, ${queueLimits.delayMsMax} are allowed.`,
    );
  }
  if (deadlineMs === undefined) return { delayMs: delay, deadlineMs: 0 };
  if (delay > 0) {
    throw new InvalidRequestError('Give either delay_ms or deadline_ms of a message, not both.');
  }
  if (
    !isCount(deadlineMs) ||
    deadlineMs > now + queueLimits.delayMsMax + queueLimits.deadlineSlackMs
  ) {
    throw new LimitExceededError(
      `Invalid mutation enqueue deadline: ${deadlineMs} is more than 30 days and an hour ahead.`,
    );
  }
  return { delayMs: 0, deadlineMs };
}

export function decodeBackoff(schedule: kvWire.BackoffSchedule | undefined): readonly number[] {
  if (schedule === undefined) return queueLimits.defaultBackoffMs;
  const intervals = schedule.intervalsMs;
  requireAtMost(
    intervals.length,
    queueLimits.backoffIntervalsMax,
    'backoff intervals of one message',
  );
  for (const intervalMs of intervals) {
    if (intervalMs <= queueLimits.backoffIntervalMsMax) continue;
    throw new LimitExceededError(
      `A backoff interval exceeds the maximum allowed backoff interval: ${intervalMs} ms, ${queueLimits.backoffIntervalMsMax} are allowed.`,
    );
  }
  return intervals;
}

function decodeDeduplication({
  deduplicationKey: key,
  deduplicationMs,
}: kvWire.Enqueue): Enqueue['deduplication'] {
  if (key.length === 0) return undefined;
  requireAtMost(key.length, queueLimits.deduplicationKeyBytesMax, 'bytes of a deduplication key');
  const windowMs = deduplicationMs ?? queueLimits.deduplicationMsDefault;
  if (!isCount(windowMs) || windowMs > queueLimits.deduplicationMsMax) {
    throw new LimitExceededError(
      `A deduplication key can be reserved for ${queueLimits.deduplicationMsMax} ms at most, not ${windowMs}.`,
    );
  }
  return { key, windowMs };
}

export function requireAtMost(count: number, max: number, what: string): void {
  if (count > max) throw new LimitExceededError(`Too many ${what}: ${count}, ${max} are allowed.`);
}
