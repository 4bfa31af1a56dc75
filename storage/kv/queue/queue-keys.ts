/**
 * Queue keys. Each starts with `queuesPrefix`; the next byte gives its type:
 *
 *     0   message in the default queue (this is the first byte of its deadline)
 *     1   message in a named queue: topic, 0, then as in the default queue
 *     2   queue summary: topic
 *     3   dead letter: topic, 0, number u64
 *     4   reserved deduplication key: topic, 0, key
 *     5   held message: topic, 0, place
 *     6   link of an ordering key's list: topic, 0, length u8, ordering key, and the place unless it is the head's
 *     16  and 17: see schedule-record.ts
 *     18  see hold-record.ts
 *     19  see run-record.ts
 *
 * A message's key ends with its place: deadline u64, versionstamp (10 bytes) and position u16, all big-endian. Messages
 * therefore sort by due time, then by commit. A held message has the time of its enqueue instead of a deadline.
 */
import { asSlot, isCount, type Slot } from '../../../base/brand.ts';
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
import { isTopic, logIndexOfVersionstamp, versionstampBytes } from '../../../api/model/index.ts';

/** Deno KV's single queue is the default queue, whose topic is empty. */
export type QueueName = { readonly slot: Slot; readonly topic: string };

/** A message's stable identity: the commit that enqueued it, and its 0-based position in that commit. */
export type MessageId = { readonly versionstamp: Uint8Array; readonly position: number };

/** The components of a message's key. */
export type MessageKeyParts = MessageId & {
  readonly slot: Slot;
  /** Absent for the default queue. */
  readonly topic?: string;
  /** Unix ms. */
  readonly deadlineMs: number;
};

/** The end of a message's key. */
export type Place = string;

/** Stands for the head of an ordering key, whose own place changes with each retry. */
export const headPlace: Place = '';

const named = '\u0001';
const summary = '\u0002';
const deadLetter = '\u0003';
const reservation = '\u0004';
const held = '\u0005';
const link = '\u0006';
/** Terminates a topic, which cannot contain it. */
const end = '\0';

const placeBytes = 8 + versionstampBytes + 2;
const attemptsBytes = 4;
const startBytes = 6;

export { isTopic };

export function queueKey(place: MessageKeyParts): KeyText {
  const { slot, topic = '', deadlineMs } = place;
  return messagesBase({ slot, topic }) + placeAt(deadlineMs, place);
}

export function placeAt(deadlineMs: number, { versionstamp, position }: MessageId): Place {
  invariant(isCount(deadlineMs), () => `not a time: ${deadlineMs}`);
  invariant(position >>> 16 === 0, () => `a commit with more than 65536 enqueues: ${position}`);
  return (
    textOfWord(Math.floor(deadlineMs / 0x1_0000_0000)) +
    textOfWord(deadlineMs) +
    idText({ versionstamp, position })
  );
}

export function placeOf(key: KeyText): Place {
  return key.slice(-placeBytes);
}

export function isPlace(text: string): boolean {
  return text === headPlace || (text.startsWith(end) && parseKeyParts(text) !== undefined);
}

export function heldKey({ slot, topic }: QueueName, place: Place): KeyText {
  return queuesPrefix(slot) + held + topic + end + place;
}

/** Returns the range [start, end) of the queue's held messages, which is after its `messagesRange`. */
export function heldRange(queue: QueueName): { readonly start: KeyText; readonly end: KeyText } {
  return { start: heldKey(queue, end), end: heldKey(queue, named) };
}

/** `key` must be in the queue key space. */
export function isHeldKey(key: KeyText): boolean {
  return key.charAt(queuesPrefixBytes) === held;
}

export function linkKey({ slot, topic }: QueueName, orderingKey: string, place: Place): KeyText {
  const text = textOfBytes(Buffer.from(orderingKey));
  const length = String.fromCharCode(text.length);
  return queuesPrefix(slot) + link + topic + end + length + text + place;
}

/** `key` must be in the queue key space. */
export function isLinkKey(key: KeyText): boolean {
  return key.charAt(queuesPrefixBytes) === link;
}

/** Returns the range [start, end) of the queue's messages that are not held. */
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

function messagesBase({ slot, topic }: QueueName): KeyText {
  const prefix = queuesPrefix(slot);
  return topic === '' ? prefix : prefix + named + topic + end;
}

/** `key` must be in the queue key space. False for a held message. */
export function isMessageKey(key: KeyText): boolean {
  return key.charCodeAt(queuesPrefixBytes) <= 1;
}

/** Throws `CorruptionError` if the key is malformed. */
export function decodeQueueKey(key: KeyText): Required<MessageKeyParts> {
  const slot = asSlot(asBuffer(bytesOfText(key.slice(1, queuesPrefixBytes))).readUInt32BE());
  const place = parseKeyParts(key.slice(queuesPrefixBytes));
  if (place === undefined) throw new CorruptionError('the key of a stored message is malformed');
  return { slot, ...place };
}

function parseKeyParts(rest: string): Omit<Required<MessageKeyParts>, 'slot'> | undefined {
  const isHeld = rest.startsWith(held);
  const isNamed = isHeld || rest.startsWith(named);
  const topicEnd = isNamed ? rest.indexOf(end) : 0;
  const topic = isNamed ? rest.slice(1, Math.max(topicEnd, 1)) : '';
  const place = asBuffer(bytesOfText(rest.slice(isNamed ? topicEnd + 1 : 0)));
  if (place.length !== placeBytes || !isTopic(topic) || (!isHeld && isNamed === (topic === '')))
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
export type Delivery = {
  readonly key: KeyText;
  readonly attempts: number;
  /** Only for the run of a schedule: when the leader handed it out. The consumer returns it, and so it reaches the log (N-12). */
  readonly startedMs?: number | undefined;
};

/** Encodes a delivery for consumers: the message key without its slot, `attempts` as u32, and any `startedMs` as u48. */
export function encodeDelivery({ key, attempts, startedMs }: Delivery): Uint8Array {
  const text = key.slice(queuesPrefixBytes) + textOfWord(attempts);
  if (startedMs === undefined) return bytesOfText(text);
  const high = textOfWord(Math.floor(startedMs / 0x1_0000_0000)).slice(2);
  return bytesOfText(text + high + textOfWord(startedMs));
}

/** Returns undefined if `bytes` are malformed. */
export function decodeDelivery(slot: Slot, bytes: Uint8Array): Delivery | undefined {
  // A key has a fixed length after its topic, so only one reading is valid.
  const plain = decodeWithoutStart(slot, bytes);
  if (plain !== undefined) return plain;
  const started = decodeWithoutStart(slot, bytes.subarray(0, -startBytes));
  if (started === undefined) return undefined;
  return {
    startedMs: asBuffer(bytes).readUIntBE(bytes.length - startBytes, startBytes),
    ...started,
  };
}

function decodeWithoutStart(slot: Slot, bytes: Uint8Array): Delivery | undefined {
  const text = textOfBytes(bytes);
  const rest = text.slice(0, -attemptsBytes);
  if (text.length < placeBytes + attemptsBytes || parseKeyParts(rest) === undefined)
    return undefined;
  const attempts = asBuffer(bytes).readUInt32BE(bytes.length - attemptsBytes);
  return { key: queuesPrefix(slot) + rest, attempts };
}

export function queueSummaryKey({ slot, topic }: QueueName): KeyText {
  return queuesPrefix(slot) + summary + topic;
}

/** `key` must be in the queue key space. */
export function isSummaryKey(key: KeyText): boolean {
  return key.charAt(queuesPrefixBytes) === summary;
}

/** Followed by the dead letter's number, in 8 bytes. */
export function deadLettersPrefix({ slot, topic }: QueueName): KeyText {
  return queuesPrefix(slot) + deadLetter + topic + end;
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
export function reservationKey({ slot, topic }: QueueName, key: Uint8Array): KeyText {
  return queuesPrefix(slot) + reservation + topic + end + textOfBytes(key);
}

/** Returns the type and queue of a queue key that can have a timer; otherwise undefined. */
export function findTimerTarget(
  key: KeyText,
): { readonly kind: 'deadLetter' | 'reservation'; readonly queue: QueueName } | undefined {
  const first = key.charAt(queuesPrefixBytes);
  if (first !== deadLetter && first !== reservation) return undefined;
  const slot = asSlot(asBuffer(bytesOfText(key.slice(1, queuesPrefixBytes))).readUInt32BE());
  const topic = key.slice(queuesPrefixBytes + 1, key.indexOf(end, queuesPrefixBytes + 1));
  return { kind: first === reservation ? 'reservation' : 'deadLetter', queue: { slot, topic } };
}
