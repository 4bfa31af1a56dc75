import { expect, test } from 'vitest';
import { asWallMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { decodeEnqueue } from '../../../rpc/codec/enqueue-codec.ts';
import { InvalidRequestError } from '../../../api/errors.ts';

const now = asWallMs(1_700_000_000_000);
const monthMs = 30 * 86_400_000;
const payload = Buffer.from('x');
const decode = (enqueue: wire.IEnqueue) =>
  decodeEnqueue(wire.Enqueue.decode(Buffer.from(wire.Enqueue.encode(enqueue).finish())), now);

test("a message without options is due at once and has Deno's backoff schedule", () => {
  expect(decode({ payload })).toEqual({
    payload,
    delayMs: 0,
    deadlineMs: 0,
    keysIfUndelivered: [],
    backoffMs: [100, 1000, 5000, 30_000, 60_000],
  });
});

test('an absent backoff schedule differs from an empty one', () => {
  expect(decode({ payload, backoffSchedule: {} }).backoffMs).toEqual([]);
});

test('a message may have a delay of 30 days and a deduplication key', () => {
  const deduplicationKey = Buffer.from('k');
  expect(decode({ payload, delayMs: monthMs, deduplicationKey, topic: 'a' })).toMatchObject({
    delayMs: monthMs,
    topic: 'a',
    deduplication: { key: deduplicationKey, windowMs: 300_000 },
  });
  expect(decode({ payload, deadlineMs: now + monthMs })).toMatchObject({
    deadlineMs: now + monthMs,
  });
});

test.each<readonly [string, wire.IEnqueue, string]>([
  ['delay', { delayMs: monthMs + 1 }, 'Delay cannot be greater than 30 days'],
  ['deadline', { deadlineMs: now + monthMs + 3_600_001 }, 'more than 30 days and an hour'],
  ['two times', { delayMs: 1, deadlineMs: 1 }, 'not both'],
  ['topic', { topic: 'a b' }, 'name of a queue'],
  [
    'dead letter keys',
    { keysIfUndelivered: Array.from({ length: 11 }, () => payload) },
    'Too many',
  ],
  ['intervals', { backoffSchedule: { intervalsMs: Array.from({ length: 11 }, () => 1) } }, 'Too'],
  ['ordering key', { topic: '#ordered', orderingKey: 'é'.repeat(65) }, 'Too many bytes'],
  ['topic with a key', { topic: 'a', orderingKey: 'k' }, 'append "#ordered"'],
  ['topic without a key', { topic: 'a#ordered' }, 'name of a queue'],
  ['interval', { backoffSchedule: { intervalsMs: [3_600_001] } }, 'exceeds the maximum'],
  ['deduplication key', { deduplicationKey: Buffer.alloc(129) }, 'Too many bytes'],
  ['deduplication time', { deduplicationKey: payload, deduplicationMs: 86_400_001 }, 'at most'],
])('a wrong %s is refused', (_, enqueue, message) => {
  expect(() => decode(enqueue)).toThrow(InvalidRequestError);
  expect(() => decode(enqueue)).toThrow(message);
});
