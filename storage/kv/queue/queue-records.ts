/**
 * Queue records other than messages: space-separated ASCII with decimal numbers. The decoders throw `CorruptionError`
 * on malformed input.
 *
 *     summary       messages deadLetters newestDeadLetter takenKeys [held] [account]    account: see dead-letter-account.ts
 *     dead letter   diedAt id[,error] message    id: 24 hex digits; error: base64url; message: see queued-message.ts
 *     reservation   until isWaiting              isWaiting: 1 while the message is queued, else 0
 *     link          previous next                places in base64url; "-" for the head
 */
import { decodeAccount, encodeAccount, type DeadLetterAccount } from './dead-letter-account.ts';
import type { QueuedMessage } from './queued-message.ts';
import {
  decodeNumber,
  decodeQueuedMessage,
  encodeQueuedMessage,
  malformed,
} from './queued-message.ts';
import type { MessageId, Place } from './queue-keys.ts';
import { headPlace, idText, isPlace } from './queue-keys.ts';
import type { RecordText } from '../model/record.ts';
import { versionstampBytes } from '../../../api/model/index.ts';

/** A queue's counts. `newestDeadLetter` is the last dead letter number assigned. */
export type QueueSummary = {
  readonly messages: number;
  readonly deadLetters: number;
  readonly newestDeadLetter: number;
  /** Reserved deduplication keys. */
  readonly takenKeys: number;
  /** How many of `messages` wait for an earlier one with their ordering key. A decoded summary omits 0. */
  readonly held?: number;
  readonly account?: DeadLetterAccount | undefined;
};

/** A message that ran out of retries. */
export type StoredDeadLetter = {
  /** Log time in Unix ms. */
  readonly diedAt: number;
  readonly id: MessageId;
  readonly message: QueuedMessage;
  /** Why the last attempt failed, if that is known. */
  readonly error?: string;
};

/** A deduplication key, reserved until log time `until` and for as long as its message is queued. */
export type Reservation = { readonly until: number; readonly isWaiting: boolean };

/** A message's neighbors in the list of its ordering key. */
export type Link = { readonly previous: Place; readonly next: Place };

export const emptySummary: QueueSummary = {
  messages: 0,
  deadLetters: 0,
  newestDeadLetter: 0,
  takenKeys: 0,
};

/**
 * Returns undefined for an empty queue that never had a dead letter. Otherwise the summary is kept so that dead letter
 * numbers, which clients may still hold, are never reused.
 */
export function encodeQueueSummary(summary: QueueSummary): RecordText | undefined {
  const { messages, deadLetters, newestDeadLetter, takenKeys, held = 0, account } = summary;
  if (messages + deadLetters + newestDeadLetter + takenKeys === 0 && account === undefined)
    return undefined;
  const counts = `${messages} ${deadLetters} ${newestDeadLetter} ${takenKeys}`;
  const text = held === 0 ? counts : `${counts} ${held}`;
  return account === undefined ? text : `${text} ${encodeAccount(account)}`;
}

export function decodeQueueSummary(record: RecordText): QueueSummary {
  if (!record.includes(',')) return decodeCounts(record);
  const at = record.lastIndexOf(' ');
  return { account: decodeAccount(record.slice(at + 1)), ...decodeCounts(record.slice(0, at)) };
}

function decodeCounts(record: RecordText): QueueSummary {
  const [messages = -1, deadLetters = -1, newestDeadLetter = -1, takenKeys = -1, held, ...rest] =
    record.split(' ').map(decodeNumber);
  if (takenKeys < 0 || held === 0 || (held ?? 0) > messages || rest.length > 0) throw malformed();
  const summary = { messages, deadLetters, newestDeadLetter, takenKeys };
  return held === undefined ? summary : { held, ...summary };
}

export function encodeDeadLetter({
  diedAt,
  id,
  message,
  error = '',
}: StoredDeadLetter): RecordText {
  const hex = Buffer.from(idText(id), 'latin1').toString('hex');
  const suffix = error === '' ? '' : `,${Buffer.from(error).toString('base64url')}`;
  return `${diedAt} ${hex}${suffix} ${encodeQueuedMessage(message)}`;
}

export function decodeDeadLetter(record: RecordText): StoredDeadLetter {
  const [diedAt = '', idAndError = ''] = record.split(' ', 2);
  const [hex = '', error] = idAndError.split(',');
  const id = Buffer.from(hex, 'hex');
  if (id.length !== versionstampBytes + 2) throw malformed();
  return {
    diedAt: decodeNumber(diedAt),
    id: {
      versionstamp: id.subarray(0, versionstampBytes),
      position: id.readUInt16BE(versionstampBytes),
    },
    message: decodeQueuedMessage(record.slice(diedAt.length + idAndError.length + 2)),
    ...(error !== undefined && { error: Buffer.from(error, 'base64url').toString() }),
  };
}

export function diedAtOf(record: RecordText): number {
  return Number.parseInt(record, 10);
}

export function encodeReservation({ until, isWaiting }: Reservation): RecordText {
  return `${until} ${isWaiting ? 1 : 0}`;
}

export function decodeReservation(record: RecordText): Reservation {
  const [until = '', isWaiting, ...rest] = record.split(' ');
  if ((isWaiting !== '0' && isWaiting !== '1') || rest.length > 0) throw malformed();
  return { until: decodeNumber(until), isWaiting: isWaiting === '1' };
}

export function encodeLink({ previous, next }: Link): RecordText {
  return `${encodePlace(previous)} ${encodePlace(next)}`;
}

export function decodeLink(record: RecordText): Link {
  const [previous = '', next = '', ...rest] = record.split(' ');
  if (rest.length > 0) throw malformed();
  return { previous: decodePlace(previous), next: decodePlace(next) };
}

function encodePlace(place: Place): string {
  return place === headPlace ? '-' : Buffer.from(place, 'latin1').toString('base64url');
}

function decodePlace(text: string): Place {
  const place = text === '-' ? headPlace : Buffer.from(text, 'base64url').toString('latin1');
  if (!isPlace(place) || encodePlace(place) !== text) throw malformed();
  return place;
}
