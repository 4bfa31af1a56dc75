/** The messages of the Queue service. Decoders throw `InvalidRequestError`. */
import { isCount } from '../../base/brand.ts';
import type * as wire from '../../protos/gen/queue.ts';
import type { Activity, ConsumerIdentity } from '../../service/index.ts';
import type { Delivery, Hold, QueuedMessage, StoredMessage } from '../../storage/index.ts';
import { decodeQueueKey, isHeldBack, isHeldKey, textOfBytes } from '../../storage/index.ts';
import { requireDeliveries, requireTopic, requireAtMost } from './enqueue-codec.ts';
import {
  InvalidRequestError,
  messageStates,
  queueLimits,
  type MessageState,
} from '../../api/index.ts';
import { versionstampBytes } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';

export type Settlement = {
  readonly acknowledge: readonly Uint8Array[];
  readonly reject: readonly Uint8Array[];
  readonly errors: readonly string[];
};

export type Subscription = {
  readonly topic: string;
  readonly inFlightMax: number;
  readonly claimMs: number;
  /** The initial credit; Infinity if the client does not use `want`. */
  readonly wanted: number;
  readonly held: readonly Uint8Array[];
  readonly identity: ConsumerIdentity | undefined;
};

const consumerIdLengthMax = 64;

export function toSubscription(subscribe: wire.Subscribe): Subscription {
  const { topic, maxInFlight, leaseMs, wanted, held, consumerId, callNumber } = subscribe;
  requireAtMost(consumerId.length, consumerIdLengthMax, 'characters in consumer_id');
  requireValid(isCount(callNumber), 'call_number must be less than 2^53.');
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
    identity: consumerId === '' ? undefined : { id: consumerId, callNumber },
  };
}

export function toSettlement(settle: wire.ISettle): Settlement {
  const acknowledge = requireDeliveries('acknowledge', settle.acknowledge ?? []);
  const reject = requireDeliveries('reject', settle.reject ?? []);
  requireAtMost(acknowledge.length + reject.length, queueLimits.settledMax, 'deliveries to settle');
  const errors = settle.errors ?? [];
  requireValid(errors.length <= reject.length, 'There are more errors than deliveries to reject.');
  return { acknowledge, reject, errors: errors.map((error) => truncate(error)) };
}

const errorBuffer = new Uint8Array(queueLimits.errorBytesMax);

/** Cuts between characters. */
function truncate(error: string): string {
  return error.slice(0, new TextEncoder().encodeInto(error, errorBuffer).read);
}

export function toReceive(
  request: wire.ReceiveRequest,
): Subscription & { readonly waitMs: number } {
  const { topic, limit, leaseMs } = request;
  const wanted = within('limit', limit, { min: 1, max: queueLimits.inFlightMax, or: 1 });
  return {
    waitMs: within('wait_ms', request.waitMs, {
      min: queueLimits.receiveWaitMsMin,
      max: queueLimits.receiveWaitMsMax,
      or: queueLimits.receiveWaitMsDefault,
    }),
    ...toSubscription({
      topic,
      maxInFlight: wanted,
      leaseMs,
      wanted,
      held: [],
      consumerId: '',
      callNumber: 0,
      acceptsPings: false,
    }),
  };
}

export function requireMessageId(id: Uint8Array): Uint8Array {
  if (id.length === versionstampBytes) return idBytes({ versionstamp: id, position: 0 });
  requireValid(
    id.length === versionstampBytes + 2,
    `A message id has 12 bytes (24 hex digits), not ${id.length}.`,
  );
  return id;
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
  { payload, tickMs, orderingKey, dueMs }: QueuedMessage,
): wire.IMessage {
  const { versionstamp, position, deadlineMs } = decodeQueueKey(key);
  return {
    delivery: bytes,
    id: idBytes({ versionstamp, position }),
    attempt: attempts + 1,
    payload,
    enqueuedVersionstamp: versionstamp,
    dueMs: dueMs ?? deadlineMs,
    tickMs,
    orderingKey,
  };
}

/** Returns the state of each inspected message. Without the leader's `activity`, a due message may be running. */
export function statesOf(
  messages: readonly StoredMessage[],
  activity: Activity | undefined,
  nowMs: number,
  hold: Hold | undefined,
): readonly wire.MessageState[] {
  const reported = new Map<number, MessageState>();
  for (const state of ['running', 'due', 'delayed'] as const)
    for (const position of activity?.[state] ?? []) reported.set(position, state);
  const stateOf = ({ key }: StoredMessage, position: number): MessageState => {
    if (isHeldKey(key) || isHeldBack(key, hold)) return 'held';
    if (activity !== undefined) return reported.get(position) ?? 'unknown';
    return decodeQueueKey(key).deadlineMs > nowMs ? 'delayed' : 'unknown';
  };
  return messages.map((message, position) => messageStates.indexOf(stateOf(message, position)));
}

/** Takes the position of an inspected topic. Returns undefined if the leader did not say. */
export function hasConsumerAt(
  position: number,
  activity: Activity | undefined,
): boolean | undefined {
  if (activity?.withConsumer.includes(position) === true) return true;
  return activity?.withoutConsumer.includes(position) === true ? false : undefined;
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

/** The database's slot, the log index and the log time at which a purge began, and the key that it has reached. */
type PurgeCursor = Readonly<Record<'slot' | 'index' | 'time', number>> & { readonly from: string };

export function encodePurgeCursor({ slot, index, time, from }: PurgeCursor): Uint8Array {
  return Buffer.from(`${slot} ${index} ${Math.floor(time)} ${from}`, 'latin1');
}

export function decodePurgeCursor(bytes: Uint8Array): PurgeCursor | undefined {
  if (bytes.length === 0) return undefined;
  const [, slot, index, time, from] =
    /^(\d{1,10}) (\d{1,16}) (\d{1,16}) (.{1,200})$/s.exec(textOfBytes(bytes)) ?? [];
  requireValid(from !== undefined, 'The cursor is not one that Purge returned.');
  return { slot: Number(slot), index: Number(index), time: Number(time), from };
}
