/** The messages of the Queue service. Decoders throw `InvalidRequestError`. */
import { isCount } from '../../base/brand.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type { Delivery, QueuedMessage } from '../../storage/index.ts';
import { decodeQueueKey } from '../../storage/index.ts';
import { requireDeliveries, requireTopic, requireAtMost } from './enqueue-codec.ts';
import { InvalidRequestError, queueLimits } from '../../api/index.ts';
import { requireValid } from '../../api/wire/index.ts';

export type Settlement = {
  readonly acknowledge: readonly Uint8Array[];
  readonly reject: readonly Uint8Array[];
};

type Subscription = {
  readonly topic: string;
  readonly inFlightMax: number;
  readonly claimMs: number;
  /** The initial credit; Infinity if the client does not use `want`. */
  readonly wanted: number;
  readonly held: readonly Uint8Array[];
};

export function toSubscription(subscribe: wire.Subscribe): Subscription {
  const { topic, maxInFlight, leaseMs, wanted, held } = subscribe;
  return {
    topic: requireTopic(topic),
    inFlightMax: within('max_in_flight', maxInFlight, {
      min: 1,
      max: queueLimits.inFlightMax,
      or: queueLimits.inFlightDefault,
    }),
    claimMs: within('lease_ms', leaseMs, {
      min: queueLimits.claimMsMin,
      max: queueLimits.claimMsMax,
      or: queueLimits.claimMsDefault,
    }),
    wanted: wanted ?? Infinity,
    held: requireDeliveries('held', held),
  };
}

export function toSettlement(settle: wire.ISettle): Settlement {
  const acknowledge = requireDeliveries('acknowledge', settle.acknowledge ?? []);
  const reject = requireDeliveries('reject', settle.reject ?? []);
  requireAtMost(acknowledge.length + reject.length, queueLimits.settledMax, 'deliveries to settle');
  return { acknowledge, reject };
}

export function requireNumber(number: number): number {
  requireValid(isCount(number), `${number} is not the number of a dead letter.`);
  return number;
}

export function pageOf(limit: number): number {
  return within('limit', limit, {
    min: 1,
    max: queueLimits.queuePageMax,
    or: queueLimits.queuePageDefault,
  });
}

/** Checks a range; 0 selects the default `or`. */
function within(
  field: string,
  number: number,
  { min, max, or }: { readonly min: number; readonly max: number; readonly or: number },
): number {
  if (number === 0) return or;
  if (number >= min && number <= max) return number;
  throw new InvalidRequestError(`${field} must be ${min} to ${max}, not ${number}.`);
}

/** Builds a Message of protos/queue.proto. `bytes` is the encoded delivery. */
export function toWireMessage(
  { key, attempts, bytes }: Delivery & { readonly bytes: Uint8Array },
  { payload }: QueuedMessage,
): wire.IMessage {
  const { versionstamp, position, deadlineMs } = decodeQueueKey(key);
  return {
    delivery: bytes,
    id: idBytes({ versionstamp, position }),
    attempt: attempts + 1,
    payload,
    enqueuedVersionstamp: versionstamp,
    dueMs: deadlineMs,
  };
}

export function idBytes({
  versionstamp,
  position,
}: {
  readonly versionstamp: Uint8Array;
  readonly position: number;
}): Uint8Array {
  return Buffer.concat([versionstamp, Buffer.of(position >>> 8, position & 0xff)]);
}
