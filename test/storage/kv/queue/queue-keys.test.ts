import { expect, test } from 'vitest';
import { InvariantError } from '../../../../base/invariant.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import { metaAppliedKey, sessionsPrefix } from '../../../../storage/kv/model/keyspace.ts';
import {
  deadLetterKey,
  decodeDelivery,
  decodeQueueKey,
  encodeDelivery,
  findTimerTarget,
  isMessageKey,
  isTopic,
  messagesRange,
  numberOfDeadLetter,
  queueKey,
  queueSummaryKey,
  reservationKey,
} from '../../../../storage/kv/queue/queue-keys.ts';

test('messages sort by database, deadline, commit and position', () => {
  const place = { slot: 1, deadlineMs: 5, versionstamp: new Uint8Array(10), position: 0 };
  const later = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
  const keys = [
    place,
    { ...place, position: 1 },
    { ...place, position: 256 },
    { ...place, versionstamp: later },
    { ...place, deadlineMs: 256 },
    { ...place, deadlineMs: 2 ** 32 },
    { ...place, deadlineMs: 2 ** 53 - 1 },
    { ...place, slot: 256, deadlineMs: 0 },
    { ...place, slot: 2 ** 32 - 1 },
  ].map((each) => queueKey(each));
  expect(keys.toSorted()).toEqual(keys);
  expect(new Set(keys.map((key) => key.length))).toEqual(new Set([1 + 4 + 8 + 10 + 2]));
  expect(keys.every((key) => key > metaAppliedKey && key < sessionsPrefix)).toBe(true);
  for (const wrong of [{ slot: -1 }, { deadlineMs: 0.5 }, { position: 65_536 }]) {
    expect(() => queueKey({ ...place, ...wrong })).toThrow(InvariantError);
  }
});

const place = {
  slot: 7,
  topic: 'mail.out',
  deadlineMs: 1_700_000_000_000,
  versionstamp: Buffer.from('00000000000001020000', 'hex'),
  position: 300,
};

test('a message key round-trips', () => {
  for (const topic of ['', 'mail.out', 'a'.repeat(128)]) {
    expect(decodeQueueKey(queueKey({ ...place, topic }))).toEqual({ ...place, topic });
  }
  const key = queueKey(place);
  for (const broken of [key.slice(0, -1), `${key}x`, key.replace('mail', 'm il')]) {
    expect(() => decodeQueueKey(broken)).toThrow(CorruptionError);
  }
});

test('the messages of a queue form a range that contains no other keys', () => {
  const topics = ['', 'a', 'aa', 'b'];
  const keys = topics.map((topic) => queueKey({ ...place, topic }));
  for (const [at, topic] of topics.entries()) {
    const { start, end } = messagesRange({ slot: 7, topic });
    expect(keys.map((key) => key >= start && key < end)).toEqual(
      topics.map((_, one) => one === at),
    );
  }
});

test('a delivery round-trips, and malformed bytes are rejected', () => {
  for (const topic of ['', 'mail.out']) {
    const delivery = { key: queueKey({ ...place, topic }), attempts: 3 };
    const bytes = encodeDelivery(delivery);
    expect(decodeDelivery(7, bytes)).toEqual(delivery);
    expect(bytes.length).toBeLessThanOrEqual(160);
    for (const wrong of [bytes.slice(1), bytes.slice(0, -1), Buffer.alloc(0), Buffer.alloc(3)]) {
      expect(decodeDelivery(7, wrong)).toBeUndefined();
    }
  }
  const other = encodeDelivery({ key: deadLetterKey({ slot: 7, topic: 'a' }, 1), attempts: 0 });
  expect(decodeDelivery(7, other)).toBeUndefined();
});

test('other queue records have keys distinct from messages', () => {
  const queue = { slot: 7, topic: 'a' };
  const letter = deadLetterKey(queue, 2 ** 40);
  const taken = reservationKey(queue, Buffer.from('\0key'));
  expect([letter, taken, queueSummaryKey(queue)].map(isMessageKey)).toEqual([false, false, false]);
  expect(isMessageKey(queueKey(place))).toBe(true);
  expect(isMessageKey(queueKey({ ...place, topic: '' }))).toBe(true);
  expect(numberOfDeadLetter(letter)).toBe(2 ** 40);
  expect(findTimerTarget(letter)).toEqual({ kind: 'deadLetter', queue });
  expect(findTimerTarget(taken)).toEqual({ kind: 'reservation', queue });
  expect(findTimerTarget(queueSummaryKey(queue))).toBeUndefined();
});

test('queue names are validated', () => {
  expect(['', 'orders', 'a.b_c:d/e-1', 'x'.repeat(128)].every(isTopic)).toBe(true);
  expect(['a b', 'a\0', 'é', 'x'.repeat(129), 'a\n'].some(isTopic)).toBe(false);
});
