/** The protobuf codec for enqueues and the results of queue commands; see command-codec.ts. */
import { assertNever } from '../../../base/invariant.ts';
import type * as storageWire from '../../../protos/gen/storage.ts';
import { decodeCount, emptyBytes, encodeCount, unknown } from '../codec-fields.ts';
import type { Enqueue } from '../../../api/model/index.ts';
import type { QueueResult } from '../model/queue-command.ts';
import { isTopic } from './queue-keys.ts';

export function encodeQueueResult(result: QueueResult): storageWire.IResult {
  switch (result.kind) {
    case 'messagesSettled': {
      const { failedAcknowledge, failedReject } = result;
      return {
        messagesSettled: {
          failedAcknowledge: [...failedAcknowledge],
          failedReject: [...failedReject],
        },
      };
    }
    case 'deadLettersChanged':
      return { deadLettersChanged: { count: result.count } };
    case 'queueTimersEnded':
      return { queueTimersEnded: { count: result.count } };
    default:
      return assertNever(result);
  }
}

/** Returns undefined for a non-queue result. */
export function decodeQueueResult(message: storageWire.IResult): QueueResult | undefined {
  const { messagesSettled, deadLettersChanged, queueTimersEnded } = message;
  if (messagesSettled) {
    return {
      kind: 'messagesSettled',
      failedAcknowledge: messagesSettled.failedAcknowledge ?? [],
      failedReject: messagesSettled.failedReject ?? [],
    };
  }
  if (deadLettersChanged) {
    return { kind: 'deadLettersChanged', count: deadLettersChanged.count ?? 0 };
  }
  return queueTimersEnded
    ? { kind: 'queueTimersEnded', count: queueTimersEnded.count ?? 0 }
    : undefined;
}

export function encodeEnqueue(enqueue: Enqueue): storageWire.IEnqueue {
  const { payload, deadlineMs, keysIfUndelivered, backoffMs, delayMs, topic, deduplication } =
    enqueue;
  return {
    payload,
    deadlineMs: encodeCount(deadlineMs),
    keysIfUndelivered: [...keysIfUndelivered],
    backoffMs: [...backoffMs],
    ...(delayMs !== undefined && delayMs !== 0 && { delayMs: encodeCount(delayMs) }),
    ...(topic !== undefined && topic !== '' && { topic }),
    ...(deduplication !== undefined && {
      deduplicationKey: deduplication.key,
      deduplicationMs: encodeCount(deduplication.windowMs),
    }),
  };
}

/** `isDelivered` is false for a legacy enqueue, which has no delay, topic or deduplication. */
export function decodeEnqueue(wire: storageWire.IEnqueue, isDelivered: boolean): Enqueue {
  const enqueue = {
    payload: wire.payload ?? emptyBytes,
    deadlineMs: decodeCount(wire.deadlineMs),
    keysIfUndelivered: wire.keysIfUndelivered ?? [],
    backoffMs: wire.backoffMs ?? [],
  };
  if (!isDelivered) return enqueue;
  const topic = topicOf(wire.topic);
  const key = wire.deduplicationKey ?? emptyBytes;
  return {
    delayMs: decodeCount(wire.delayMs),
    ...enqueue,
    ...(topic !== '' && { topic }),
    ...(key.length > 0 && {
      deduplication: { key, windowMs: decodeCount(wire.deduplicationMs) },
    }),
  };
}

export function topicOf(text: string | undefined): string {
  const topic = text ?? '';
  if (!isTopic(topic)) throw unknown('a queue command with an invalid queue name');
  return topic;
}
