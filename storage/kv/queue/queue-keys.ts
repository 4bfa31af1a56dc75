/**
 * Queue keys. Each starts with `queuesPrefix`; the next byte gives its type:
 *
 *     0   message in the default queue (this is the first byte of its deadline)
 *     1   message in a named queue: topic, 0, then as in the default queue
 *     2   queue summary: topic
 *     3   dead letter: topic, 0, number u64
 *     4   reserved deduplication key: topic, 0, key
 *     16  and 17: see schedule/schedule-record.ts
 *
 * A message's key ends with deadline u64, versionstamp (10 bytes) and position u16, all big-endian. Messages therefore
 * sort by due time, then by commit.
 */
import { isCount } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  asBuffer,
  bytesOfText,
  queuesPrefix,
  queuesPrefixBytes,
  textOfBytes,
  textOfWord,
} from '../model/keyspace.ts';
import { logIndexOfVersionstamp, versionstampBytes } from '../../../api/model/index.ts';

/** Deno KV's single queue is the default queue, whose topic is empty. */
export type QueueName = { readonly database: number; readonly topic: string };

/** A message's stable identity: the commit that enqueued it, and its 0-based position in that commit. */
export type MessageId = { readonly versionstamp: Uint8Array; readonly position: number };

/** The components of a message's key. */
export type MessageKeyParts = MessageId & {
  readonly database: number;
  /** Absent for the default queue. */
  readonly topic?: string;
  /** Unix ms. */
  readonly deadlineMs: number;
};

const named = '\u0001';
const summary = '\u0002';
const deadLetter = '\u0003';
const reservation = '\u0004';
/** Terminates a topic, which cannot contain it. */
const end = '\0';

const placeBytes = 8 + versionstampBytes + 2;
const attemptsBytes = 4;

/** Returns true for a valid queue name, including the empty one. The characters are safe in keys and in shells. */
export function isTopic(text: string): boolean {
  return /^[\w.:/-]{0,128}$/.test(text);
}

export function queueKey(place: MessageKeyParts): KeyText {
  const { database, topic = '', deadlineMs, versionstamp, position } = place;
  invariant(isCount(deadlineMs), () => `not a time: ${deadlineMs}`);
  invariant(position >>> 16 === 0, () => `a commit with more than 65536 enqueues: ${position}`);
  return (
    messagesBase({ database, topic }) +
    textOfWord(Math.floor(deadlineMs / 0x1_0000_0000)) +
    textOfWord(deadlineMs) +
    idText({ versionstamp, position })
  );
}

/** Returns the range [start, end) of the queue's messages. */
export function messagesRange(queue: QueueName): {
  readonly start: KeyText;
  readonly end: KeyText;
} {
  // A deadline is a safe integer, so its first byte is 0.
  const base = messagesBase(queue);
  return { start: base + end, end: base + named };
}

/** Returns a string that uniquely identifies a queue, given its name or the key of one of its messages. */
export function queueNameOf(queue: QueueName | KeyText): string {
  if (typeof queue !== 'string') return messagesBase(queue);
  const prefix = queue.slice(0, queuesPrefixBytes);
  if (queue.charAt(queuesPrefixBytes) !== named) return prefix;
  return queue.slice(0, queue.indexOf(end, queuesPrefixBytes) + 1);
}

function messagesBase({ database, topic }: QueueName): KeyText {
  const prefix = queuesPrefix(database);
  return topic === '' ? prefix : prefix + named + topic + end;
}

/** `key` must be in the queue key space. */
export function isMessageKey(key: KeyText): boolean {
  return key.charCodeAt(queuesPrefixBytes) <= 1;
}

/** Throws `CorruptionError` if the key is malformed. */
export function decodeQueueKey(key: KeyText): Required<MessageKeyParts> {
  const database = asBuffer(bytesOfText(key.slice(1, queuesPrefixBytes))).readUInt32BE();
  const place = parseKeyParts(key.slice(queuesPrefixBytes));
  if (place === undefined) throw new CorruptionError('the key of a stored message is malformed');
  return { database, ...place };
}

function parseKeyParts(rest: string): Omit<Required<MessageKeyParts>, 'database'> | undefined {
  const isNamed = rest.startsWith(named);
  const topicEnd = isNamed ? rest.indexOf(end) : 0;
  const topic = isNamed ? rest.slice(1, Math.max(topicEnd, 1)) : '';
  const place = asBuffer(bytesOfText(rest.slice(isNamed ? topicEnd + 1 : 0)));
  if (place.length !== placeBytes || !isTopic(topic) || isNamed === (topic === ''))
    return undefined;
  const deadlineMs = Number(place.readBigUInt64BE());
  if (!isCount(deadlineMs)) return undefined;
  const versionstamp = place.subarray(8, 8 + versionstampBytes);
  return { topic, deadlineMs, versionstamp, position: place.readUInt16BE(8 + versionstampBytes) };
}

/** Returns the log index of the entry that enqueued a message; for a restored one, in the log that it came from. */
export function commitIndexOf(key: KeyText): number {
  return logIndexOfVersionstamp(bytesOfText(key.slice(-versionstampBytes - 2, -2))) ?? Infinity;
}

/** Encodes the id as 12 latin1 characters. */
export function idText({ versionstamp, position }: MessageId): string {
  return textOfBytes(versionstamp) + String.fromCharCode(position >>> 8, position & 0xff);
}

/** One delivery of a message (N-4). It is stale once the message is deleted or has a different attempt count. */
export type Delivery = { readonly key: KeyText; readonly attempts: number };

/** Encodes a delivery for consumers: the message key without its database, then `attempts` as u32. */
export function encodeDelivery({ key, attempts }: Delivery): Uint8Array {
  return bytesOfText(key.slice(queuesPrefixBytes) + textOfWord(attempts));
}

/** Returns undefined if `bytes` are malformed. */
export function decodeDelivery(database: number, bytes: Uint8Array): Delivery | undefined {
  const text = textOfBytes(bytes);
  const rest = text.slice(0, -attemptsBytes);
  if (text.length < placeBytes + attemptsBytes || parseKeyParts(rest) === undefined)
    return undefined;
  const attempts = asBuffer(bytes).readUInt32BE(bytes.length - attemptsBytes);
  return { key: queuesPrefix(database) + rest, attempts };
}

export function queueSummaryKey({ database, topic }: QueueName): KeyText {
  return queuesPrefix(database) + summary + topic;
}

/** Followed by the dead letter's number, in 8 bytes. */
export function deadLettersPrefix({ database, topic }: QueueName): KeyText {
  return queuesPrefix(database) + deadLetter + topic + end;
}

/** `number` must be a safe integer. */
export function deadLetterKey(queue: QueueName, number: number): KeyText {
  const high = textOfWord(Math.floor(number / 0x1_0000_0000));
  return deadLettersPrefix(queue) + high + textOfWord(number);
}

export function numberOfDeadLetter(key: KeyText): number {
  return Number(asBuffer(bytesOfText(key.slice(-8))).readBigUInt64BE());
}

/** Returns the storage key that reserves a deduplication key. */
export function reservationKey({ database, topic }: QueueName, key: Uint8Array): KeyText {
  return queuesPrefix(database) + reservation + topic + end + textOfBytes(key);
}

/** Returns the type and queue of a queue key that can have a timer; otherwise undefined. */
export function findTimerTarget(
  key: KeyText,
): { readonly kind: 'deadLetter' | 'reservation'; readonly queue: QueueName } | undefined {
  const first = key.charAt(queuesPrefixBytes);
  if (first !== deadLetter && first !== reservation) return undefined;
  const database = asBuffer(bytesOfText(key.slice(1, queuesPrefixBytes))).readUInt32BE();
  const topic = key.slice(queuesPrefixBytes + 1, key.indexOf(end, queuesPrefixBytes + 1));
  return { kind: first === reservation ? 'reservation' : 'deadLetter', queue: { database, topic } };
}
