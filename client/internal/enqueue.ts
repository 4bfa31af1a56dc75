/** Validates and encodes queue messages, with the errors of Deno's runtime. */
import { valueBytesMax } from '../../api/limits.ts';
import { isOrderingKey, orderingKeyRule } from '../../api/ordering-key.ts';
import { encodeUtf8, isWellFormed } from '../../base/byte-arrays.ts';
import { isA, isBytes } from '../../base/realms.ts';
import type { KeyPart } from '../../api/model/index.ts';
import {
  badArgument,
  encodeParts,
  wrongType,
  checkArray,
  checkKeys,
  partsOf,
  tooLarge,
} from './keys.ts';
import type { KvEnqueueOptions } from '../types.ts';
import type { ValueCodec } from './values.ts';
import type { EnqueueRequest } from '../core/codec/kv-codec.ts';

const delayMsMax = 30 * 24 * 60 * 60 * 1000;
const intervalsMax = 5;
const intervalMsMax = 60 * 60 * 1000;
/** What Deno counts toward the commit size per backoff interval. */
const intervalBytes = 4;
/** Starts a numeric deduplication key. UTF-8 has no such byte. */
const numberMark = 0xfe;

export type PlannedEnqueue = {
  readonly payload: Uint8Array;
  readonly options: KvEnqueueOptions;
};

/** Throws `TypeError` for input that Deno rejects in `enqueue`, before the commit. */
export function planEnqueue(
  codec: ValueCodec,
  value: unknown,
  options?: KvEnqueueOptions,
): PlannedEnqueue {
  const { delay, backoffSchedule } = options ?? {};
  if (delay !== undefined) checkDelay(delay);
  if (Array.isArray(backoffSchedule)) checkBackoff(backoffSchedule);
  return { payload: codec.serialize(value), options: { ...options } };
}

function checkDelay(delay: number): void {
  if (delay < 0) throw badArgument('Delay must be >= 0', delay);
  if (delay > delayMsMax) {
    throw badArgument('Delay cannot be greater than 30 days', delay);
  }
  if (Number.isNaN(delay)) throw new TypeError('Delay cannot be NaN');
}

function checkBackoff(schedule: readonly number[]): void {
  if (schedule.length > intervalsMax) {
    throw new TypeError(`Invalid backoffSchedule, max ${intervalsMax} intervals allowed`);
  }
  for (const [index, interval] of schedule.entries()) {
    if (interval >= 0 && interval <= intervalMsMax) continue;
    throw new TypeError(`Invalid backoffSchedule, interval at index ${index} is invalid`);
  }
}

/** Returns the parts of each key in `keysIfUndelivered`. Throws `TypeError` if an option has the wrong type. */
export function undeliveredParts({ options }: PlannedEnqueue): readonly (readonly KeyPart[])[] {
  const delay: unknown = options.delay ?? 0;
  if (typeof delay !== 'number') {
    throw wrongType('integer', delay);
  }
  const keys: unknown = options.keysIfUndelivered ?? [];
  checkKeys(keys);
  checkArray(options.backoffSchedule ?? []);
  return keys.map(partsOf);
}

export function encodeEnqueue(
  { payload, options }: PlannedEnqueue,
  keys: readonly (readonly KeyPart[])[],
): EnqueueRequest {
  const { delay, backoffSchedule, topic = '', deduplicationKey = '', orderingKey } = options;
  if (typeof (topic as unknown) !== 'string') {
    throw badArgument('topic must be a string', topic);
  }
  checkOrderingKey(orderingKey);
  return {
    payload,
    delayMs: Math.trunc(delay ?? 0),
    keysIfUndelivered: keys.map((parts) => encodeParts(parts)),
    backoffMs: backoffSchedule?.map(Math.trunc),
    topic,
    deduplicationKey: encodeDeduplicationKey(deduplicationKey),
    orderingKey,
  };
}

export function checkOrderingKey(orderingKey: unknown): void {
  if (orderingKey !== undefined && !isOrderingKey(orderingKey))
    throw badArgument(`orderingKey must be ${orderingKeyRule}`, orderingKey);
}

/** Refuses what would lose information, since equal bytes drop a message. Untyped programs also pass bytes and numbers. */
function encodeDeduplicationKey(key: unknown): Uint8Array {
  if (typeof key === 'string' && isWellFormed(key)) return encodeUtf8(key);
  if (isBytes(key)) return Uint8Array.from(key);
  if (isA(key, 'ArrayBuffer')) return new Uint8Array(key.slice(0));
  if (typeof key === 'bigint' || (typeof key === 'number' && Number.isFinite(key)))
    return Uint8Array.of(numberMark, ...encodeUtf8(`${typeof key} ${key}`));
  throw badArgument('deduplicationKey must be a well-formed string, such as "welcome/ada"', key);
}

export function checkPayloadSize(payload: Uint8Array): void {
  if (payload.length > valueBytesMax) {
    throw tooLarge(
      'enqueue payload too large',
      valueBytesMax,
      "; store it as a blob with Kvorum's setBlob, and enqueue the key",
    );
  }
}

export function enqueuedBytes(enqueues: readonly EnqueueRequest[]): number {
  let bytes = 0;
  for (const { payload, backoffMs = [] } of enqueues) {
    bytes += payload.length + intervalBytes * backoffMs.length;
  }
  return bytes;
}
