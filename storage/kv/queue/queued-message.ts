/**
 * A stored queue message: space-separated ASCII. Its due time and identity are in its key (`queueKey`).
 *
 *     attempts backoff keys payload [deduplication [tick [ordering [due [lease]]]]]
 *
 *     attempts       number of failed deliveries
 *     backoff        comma-separated ms before each redelivery; "-" if none
 *     keys           comma-separated keysIfUndelivered in base64url; "-" if none
 *     payload        base64url, not padded
 *     deduplication  the deduplication key in base64url; "-" if none
 *     tick           the time of a schedule's tick; "-" if none; needs cluster version 3. From version 7, it is
 *                    followed by a comma and the schedule's name in base64url, and for a manual run by ",manual"
 *     ordering       the ordering key in base64url; needs cluster version 4
 *     due            the deadline of a held message; "-" if the message is not held
 *     lease          the length in ms of an ordered message's lease; needs cluster version 5
 */
import { isCount } from '../../../base/brand.ts';
import { CorruptionError } from '../../errors.ts';
import type { Enqueue } from '../../../api/model/index.ts';
import { asBuffer } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Delivery } from './queue-keys.ts';

/** The schedule whose record of runs gets the attempts of a message (N-12). */
type RunOrigin = { readonly schedule: string; readonly isManual: boolean };

export type QueuedMessage = Pick<
  Enqueue,
  'payload' | 'keysIfUndelivered' | 'backoffMs' | 'tickMs' | 'orderingKey'
> & {
  /** The number of failed deliveries. */
  readonly attempts: number;
  readonly deduplicationKey?: Uint8Array;
  /** Only with `tickMs`. */
  readonly run?: RunOrigin | undefined;
  /** Only in a held message, whose key has no deadline. */
  readonly dueMs?: number;
  /** Only in an ordered message that a consumer may have. */
  readonly leaseMs?: number | undefined;
};

const none = '-';
const manual = 'manual';
const tickField = 5;
const orderingField = 6;
const leaseField = 8;

export function encodeQueuedMessage(message: QueuedMessage): RecordText {
  const backoff = message.backoffMs.length === 0 ? none : message.backoffMs.join(',');
  const { keysIfUndelivered } = message;
  const keys =
    keysIfUndelivered.length === 0 ? none : keysIfUndelivered.map((key) => base64(key)).join(',');
  const text = `${message.attempts} ${backoff} ${keys} ${base64(message.payload)}`;
  const { deduplicationKey, tickMs, run, orderingKey, dueMs, leaseMs } = message;
  const tick = run === undefined ? tickMs : `${tickMs},${encodeRunOrigin(run)}`;
  const deduplication = deduplicationKey === undefined ? none : base64(deduplicationKey);
  if (orderingKey !== undefined) {
    const ordered = `${text} ${deduplication} ${tick ?? none} ${base64(Buffer.from(orderingKey))}`;
    if (leaseMs !== undefined) return `${ordered} ${none} ${leaseMs}`;
    return dueMs === undefined ? ordered : `${ordered} ${dueMs}`;
  }
  if (tick !== undefined) return `${text} ${deduplication} ${tick}`;
  return deduplicationKey === undefined ? text : `${text} ${deduplication}`;
}

function encodeRunOrigin({ schedule, isManual }: RunOrigin): string {
  return base64(Buffer.from(schedule)) + (isManual ? `,${manual}` : '');
}

/** True if the message has a `run`. Every message passes here, so this allocates nothing. */
export function isRunMessage(record: RecordText): boolean {
  let start = 0;
  for (let field = 1; field <= tickField; field += 1) {
    start = record.indexOf(' ', start) + 1;
    if (start === 0) return false;
  }
  return record.includes(',', start);
}

/**
 * True if the delivery is of this attempt at the message. Only a run may have a start: release 0.6.0 takes such a delivery
 * for stale, so every node must do that below cluster version 7.
 */
export function isAttemptAt(record: RecordText, { attempts, startedMs }: Delivery): boolean {
  return (
    attemptsOfMessage(record) === attempts && (startedMs === undefined || isRunMessage(record))
  );
}

export function attemptsOfMessage(record: RecordText): number {
  return Number.parseInt(record, 10);
}

/** True if the backoff schedule has no retry left. Every message passes here, so this allocates nothing. */
export function isLastAttempt(record: RecordText): boolean {
  const start = record.indexOf(' ') + 1;
  const end = record.indexOf(' ', start);
  let intervals = record[start] === none ? 0 : 1;
  for (let at = start; at < end; at += 1) if (record[at] === ',') intervals += 1;
  return attemptsOfMessage(record) >= intervals;
}

export function orderingKeyOfMessage(record: RecordText): string | undefined {
  const ordering = record.split(' ')[orderingField];
  return ordering === undefined ? undefined : decodeText(ordering);
}

/** Returns the length of an ordered message's lease, or 0 if it has none. Returns undefined for an unordered message. */
export function leaseOfMessage(record: RecordText): number | undefined {
  let start = 0;
  // Every message passes here, so this allocates nothing for an unordered one.
  for (let field = 1; field <= leaseField; field += 1) {
    start = record.indexOf(' ', start) + 1;
    if (start === 0) return field > orderingField ? 0 : undefined;
  }
  return decodeNumber(record.slice(start));
}

/** Estimates the bytes written if the message is dead-lettered: one copy, plus one per key in `keysIfUndelivered`. */
export function rejectionSize(record: RecordText): number {
  const [, , keys = none] = record.split(' ', 3);
  const copies = keys === none ? 1 : 1 + keys.split(',').length;
  return copies * record.length;
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeQueuedMessage(record: RecordText): QueuedMessage {
  const [attempts, backoff, keys, payload, deduplicationKey = none, tick, ordering, due, ...rest] =
    record.split(' ');
  const [lease] = rest;
  if (
    attempts === undefined ||
    backoff === undefined ||
    keys === undefined ||
    payload === undefined ||
    (tick === none && ordering === undefined) ||
    (due === none) !== (lease !== undefined) ||
    lease === '0' ||
    rest.length > 1
  ) {
    throw malformed();
  }
  return {
    attempts: decodeNumber(attempts),
    backoffMs: backoff === none ? [] : backoff.split(',').map(decodeNumber),
    keysIfUndelivered: keys === none ? [] : keys.split(',').map(decodeBytes),
    payload: decodeBytes(payload),
    ...(deduplicationKey !== none && { deduplicationKey: decodeBytes(deduplicationKey) }),
    ...(tick !== undefined && tick !== none && decodeTick(tick)),
    ...(ordering !== undefined && { orderingKey: decodeText(ordering) }),
    ...(due !== undefined && due !== none && { dueMs: decodeNumber(due) }),
    ...(lease !== undefined && { leaseMs: decodeNumber(lease) }),
  };
}

function decodeTick(field: string): Pick<QueuedMessage, 'tickMs' | 'run'> {
  const [time = '', name, ...flags] = field.split(',');
  const tickMs = decodeNumber(time);
  if (name === undefined) return { tickMs };
  if (flags.length > 0 && flags.join(',') !== manual) throw malformed();
  return { tickMs, run: { schedule: decodeText(name), isManual: flags.length > 0 } };
}

function base64(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('base64url');
}

function decodeText(text: string): string {
  if (text === '') throw malformed();
  return asBuffer(decodeBytes(text)).toString();
}

function decodeBytes(text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64url');
  if (bytes.toString('base64url') !== text) throw malformed();
  return bytes;
}

export function decodeNumber(text: string): number {
  const number = Number(text);
  if (text === '' || !isCount(number)) throw malformed();
  return number;
}

export function malformed(): CorruptionError {
  return new CorruptionError('a stored queue record is malformed');
}
