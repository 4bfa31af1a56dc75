/** The messages of the Queue service. Decoders throw `InvalidRequestError`. */
import { isCount } from '../../base/brand.ts';
import * as wire from '../../protos/gen/queue.ts';
import type { Delivery, QueuedMessage } from '../../storage/index.ts';
import { decodeQueueKey } from '../../storage/index.ts';
import { countFields, decodeMessage } from '../../api/wire/index.ts';
import type { MessageShape } from '../../api/wire/index.ts';
import { requireDeliveries, requireTopic } from './enqueue-codec.ts';
import { InvalidRequestError, LimitExceededError, queueLimits } from '../../api/index.ts';

const subscribeShape: MessageShape = {
  1: 'bytes',
  2: 'number',
  3: 'number',
  4: 'number',
  5: 'bytes',
};
const settleShape: MessageShape = { 1: 'bytes', 2: 'bytes' };
const extendShape: MessageShape = { 1: 'bytes' };
/** Mirrors protos/queue.proto; a test compares them. */
export const queueShapes = {
  ListenRequest: {
    1: subscribeShape,
    2: settleShape,
    3: extendShape,
    4: { 1: 'number' },
    5: { 1: 'bytes' },
  },
  PollRequest: { 1: subscribeShape, 2: { 1: 'bytes' } },
  SettleRequest: { 1: settleShape },
  ExtendRequest: { 1: extendShape },
  PeekRequest: { 1: 'bytes', 2: 'number', 3: 'bytes' },
  StatsRequest: { 1: 'bytes' },
  ListDeadLettersRequest: { 1: 'bytes', 2: 'number', 3: 'long' },
  ChangeDeadLettersRequest: { 1: 'bytes', 2: 'bytes' },
} as const satisfies Record<string, MessageShape>;
/** Allows for the largest settle request, and for fields that later versions may add. */
const fieldsMax = 2 * queueLimits.settledMax + 64;

export type Settlement = {
  readonly acknowledge: readonly Uint8Array[];
  readonly reject: readonly Uint8Array[];
};

export type ListenCommand =
  | {
      readonly kind: 'subscribe';
      readonly topic: string;
      readonly inFlightMax: number;
      readonly claimMs: number;
      /** The initial credit; Infinity if the client does not use `want`. */
      readonly wanted: number;
      readonly held: readonly Uint8Array[];
    }
  /** Grants credit for `count` more messages; 0 revokes all credit. */
  | { readonly kind: 'want'; readonly count: number }
  | ({ readonly kind: 'settle' } & Settlement)
  | { readonly kind: 'extend'; readonly deliveries: readonly Uint8Array[] }
  | { readonly kind: 'giveBack'; readonly deliveries: readonly Uint8Array[] };

function decode<Message>(
  name: keyof typeof queueShapes,
  bytes: Uint8Array,
  type: { decode(bytes: Uint8Array): Message },
): Message {
  const message = 'The request has too many fields.';
  countFields(bytes, { shape: queueShapes[name], fieldsMax, message });
  return decodeMessage(bytes, (source) => type.decode(source));
}

export function decodeListenRequest(bytes: Uint8Array): ListenCommand {
  const request = decode('ListenRequest', bytes, wire.ListenRequest);
  const { subscribe, settle, extend, want, giveBack } = request;
  if (subscribe) return toSubscription(subscribe);
  if (settle) return { kind: 'settle', ...toSettlement(settle) };
  if (want) return { kind: 'want', count: want.count ?? 0 };
  if (giveBack) {
    const deliveries = requireDeliveries('deliveries', giveBack.deliveries ?? []);
    return { kind: 'giveBack', deliveries };
  }
  if (!extend) {
    throw new InvalidRequestError(
      'The request sets neither subscribe, settle, extend, want nor give_back.',
    );
  }
  return { kind: 'extend', deliveries: requireDeliveries('deliveries', extend.deliveries ?? []) };
}

export function decodePollRequest(bytes: Uint8Array): {
  readonly subscription: Subscription;
  readonly giveBack: readonly Uint8Array[];
} {
  const { subscribe, giveBack } = decode('PollRequest', bytes, wire.PollRequest);
  if (!subscribe) throw new InvalidRequestError('The request does not set subscribe.');
  const deliveries = requireDeliveries('deliveries', giveBack?.deliveries ?? []);
  return { subscription: toSubscription(subscribe), giveBack: deliveries };
}

type Subscription = Extract<ListenCommand, { readonly kind: 'subscribe' }>;

function toSubscription(subscribe: wire.ISubscribe): Subscription {
  const { topic, maxInFlight, leaseMs, wanted, held } = subscribe;
  return {
    kind: 'subscribe',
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
    held: requireDeliveries('held', held ?? []),
  };
}

export function decodeSettleRequest(bytes: Uint8Array): Settlement {
  return toSettlement(decode('SettleRequest', bytes, wire.SettleRequest).settle ?? {});
}

export function decodeExtendRequest(bytes: Uint8Array): readonly Uint8Array[] {
  const { extend } = decode('ExtendRequest', bytes, wire.ExtendRequest);
  return requireDeliveries('deliveries', extend?.deliveries ?? []);
}

function toSettlement(settle: wire.ISettle): Settlement {
  const acknowledge = requireDeliveries('acknowledge', settle.acknowledge ?? []);
  const reject = requireDeliveries('reject', settle.reject ?? []);
  const count = acknowledge.length + reject.length;
  if (count > queueLimits.settledMax) {
    throw new LimitExceededError(
      `Too many deliveries to settle: ${count}, ${queueLimits.settledMax} are allowed.`,
    );
  }
  return { acknowledge, reject };
}

export type PeekCall = {
  readonly topic: string;
  readonly limit: number;
  /** Empty: from the first message. */
  readonly after: Uint8Array;
};

export function decodePeekRequest(bytes: Uint8Array): PeekCall {
  const { topic, limit, after } = decode('PeekRequest', bytes, wire.PeekRequest);
  if (after.length > 0) requireDeliveries('after', [after]);
  return { topic: requireTopic(topic), limit: pageOf(limit), after };
}

/** Returns the queue name after which the list starts; undefined: from the first. */
export function decodeStatsRequest(bytes: Uint8Array): string | undefined {
  const { after } = decode('StatsRequest', bytes, wire.StatsRequest);
  return after === undefined ? undefined : requireTopic(after);
}

export function decodeListDeadLetters(bytes: Uint8Array): {
  readonly topic: string;
  readonly limit: number;
  readonly after: number;
} {
  const request = decode('ListDeadLettersRequest', bytes, wire.ListDeadLettersRequest);
  const { topic, limit, after } = request;
  return { topic: requireTopic(topic), limit: pageOf(limit), after: requireNumber(after) };
}

export function decodeChangeDeadLetters(bytes: Uint8Array): {
  readonly topic: string;
  readonly numbers: readonly number[];
} {
  const request = decode('ChangeDeadLettersRequest', bytes, wire.ChangeDeadLettersRequest);
  const { topic, numbers } = request;
  if (numbers.length > queueLimits.queuePageMax) {
    throw new LimitExceededError(
      `Too many dead letters: ${numbers.length}, ${queueLimits.queuePageMax} are allowed.`,
    );
  }
  return { topic: requireTopic(topic), numbers: numbers.map(requireNumber) };
}

function requireNumber(number: number): number {
  if (!isCount(number))
    throw new InvalidRequestError(`${number} is not the number of a dead letter.`);
  return number;
}

function pageOf(limit: number): number {
  return within('limit', limit, {
    min: 1,
    max: queueLimits.queuePageMax,
    or: queueLimits.queuePageDefault,
  });
}

/** Checks a range; 0 selects the default `or`. */
function within(
  field: string,
  value: number | undefined,
  { min, max, or }: { readonly min: number; readonly max: number; readonly or: number },
): number {
  const number = value ?? 0;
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

export function encodeListenResponse(response: wire.IListenResponse): Uint8Array {
  return wire.ListenResponse.encode(response).finish();
}
