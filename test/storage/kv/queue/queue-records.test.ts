import { expect, test } from 'vitest';
import { CorruptionError } from '../../../../storage/errors.ts';
import {
  decodeDeadLetter,
  decodeQueueSummary,
  decodeReservation,
  diedAtOf,
  emptySummary,
  encodeDeadLetter,
  encodeQueueSummary,
  encodeReservation,
} from '../../../../storage/kv/queue/queue-records.ts';

test('a summary is stored while the queue is not empty', () => {
  const summary = { messages: 3, deadLetters: 2, newestDeadLetter: 9, takenKeys: 1 };
  const record = encodeQueueSummary(summary) ?? '';
  expect(record).toBe('3 2 9 1');
  expect(decodeQueueSummary(record)).toEqual(summary);
  expect(encodeQueueSummary(emptySummary)).toBeUndefined();
  expect(encodeQueueSummary({ ...emptySummary, newestDeadLetter: 9 })).toBe('0 0 9 0');
});

test('a dead letter keeps its id, its attempts and everything needed for a retry', () => {
  const message = {
    payload: Buffer.from('x'),
    keysIfUndelivered: [Buffer.from('k')],
    backoffMs: [1, 2],
    attempts: 3,
  };
  const id = { versionstamp: Buffer.from('00000000000001020000', 'hex'), position: 258 };
  const record = encodeDeadLetter({ diedAt: 1_700_000_000_000, id, message });
  expect(record).toBe('1700000000000 000000000000010200000102 3 1,2 aw eA');
  expect(decodeDeadLetter(record)).toEqual({ diedAt: 1_700_000_000_000, id, message });
  expect(diedAtOf(record)).toBe(1_700_000_000_000);
  const failed = { diedAt: 1, id, message, error: 'no, é\n' };
  const withError = '1 000000000000010200000102,bm8sIMOpCg 3 1,2 aw eA';
  expect(encodeDeadLetter(failed)).toBe(withError);
  expect(decodeDeadLetter(withError)).toEqual(failed);
});

test('a deduplication key is reserved until its window ends and while its message is queued', () => {
  for (const taken of [
    { until: 5, isWaiting: true },
    { until: 0, isWaiting: false },
  ]) {
    expect(decodeReservation(encodeReservation(taken))).toEqual(taken);
  }
});

test.each([
  ['summary', decodeQueueSummary, ['', '1 2 3', '1 2 3 4 5', '1 2 3 x', '1 2 3 -1']],
  ['dead letter', decodeDeadLetter, ['', '1 00 0 - - eA', 'x 000000000000010200000102 0 - - eA']],
  ['reservation', decodeReservation, ['', '1', '1 2', 'x 1', '1 1 1']],
] as const)('a malformed %s is detected', (_, decode, broken) => {
  for (const record of broken) expect(() => decode(record)).toThrow(CorruptionError);
});
