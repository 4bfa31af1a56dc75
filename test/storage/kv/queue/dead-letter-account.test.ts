import { expect, test } from 'vitest';
import { deadLetterBytesMax, encodeKey, versionstampAt } from '../../../../api/model/index.ts';
import { versionOfRecords } from '../../../../storage/kv/load/load-version.ts';
import { QueueCommit } from '../../../../storage/kv/queue/queue-commit.ts';
import {
  deadLetterKey,
  queueKey,
  queueSummaryKey,
} from '../../../../storage/kv/queue/queue-keys.ts';
import { decodeQueueSummary } from '../../../../storage/kv/queue/queue-records.ts';
import { DeadLetterSpace } from '../../../../storage/kv/usage/dead-letter-space.ts';
import { isQueueRecord } from '../../../../storage/kv/validation/queue-checks.ts';

const queue = { slot: 0, topic: 'mail' };
const summaryKey = queueSummaryKey(queue);
const now = 5000;

function newQueue(summary?: string) {
  const records = new Map<string, string>(summary === undefined ? [] : [[summaryKey, summary]]);
  let index = 0;
  const commit = (act: (one: QueueCommit, versionstamp: Uint8Array) => unknown, more = {}) => {
    const versionstamp = versionstampAt((index += 1));
    const at = { versionstamp, now, sizesDeadLetters: true, ...more };
    const one = new QueueCommit(at, (key) => records.get(key));
    act(one, versionstamp);
    for (const [key, record] of one.writes)
      if (record === undefined) records.delete(key);
      else records.set(key, record);
  };
  const fail = ({ message = {}, at = {}, space } = {}) =>
    commit((one, versionstamp) => {
      const times = { deadlineMs: now, delayMs: 0, backoffMs: [] };
      const enqueue = {
        topic: 'mail',
        payload: new Uint8Array(1500),
        keysIfUndelivered: [],
        ...times,
      };
      one.enqueue(0, { ...enqueue, ...message }, 0);
      const key = queueKey({ ...queue, deadlineMs: now, versionstamp, position: 0 });
      expect(one.reject({ key, attempts: 0 }, '', space)).toBe(true);
    }, at);
  const bytesOf = (number: number) =>
    deadLetterKey(queue, number).length + records.get(deadLetterKey(queue, number)).length;
  const read = () => decodeQueueSummary(records.get(summaryKey));
  return { records, commit, fail, bytesOf, read };
}

test('a retry and a purge return the bytes, and are no drops', () => {
  const { commit, fail, bytesOf, read } = newQueue();
  for (let count = 0; count < 3; count += 1) fail();
  expect(read().account?.bytes).toBe(3 * bytesOf(1));
  commit((one) => one.retryDeadLetters(queue, [1], true));
  commit((one) => one.purgeDeadLetters(queue, [1, 2]));
  expect(read()).toMatchObject({ deadLetters: 1, account: { bytes: bytesOf(3), dropped: 0 } });
});

test('a small dead letter counts as 1 KiB', () => {
  const { fail, read } = newQueue();
  fail({ message: { payload: Uint8Array.of(1) } });
  expect(read().account?.bytes).toBe(1024);
});

test('a dead letter beyond the limit is counted, and its keys are still written', () => {
  const { records, commit, fail, bytesOf, read } = newQueue(
    `0 0 0 0 1,${deadLetterBytesMax - 3000},0,0`,
  );
  fail();
  expect(2 * bytesOf(1)).toBeGreaterThan(3000);
  const before = records.size;
  fail({ message: { keysIfUndelivered: [encodeKey(['lost'])] } });
  expect(records.size).toBe(before + 1);
  expect(read()).toMatchObject({
    messages: 0,
    deadLetters: 1,
    account: { dropped: 1, droppedAt: now },
  });
  commit((one) => one.purgeDeadLetters(queue, [1]));
  fail();
  expect(read()).toMatchObject({ deadLetters: 1, newestDeadLetter: 2, account: { dropped: 1 } });
});

test('a dead letter that reaches its age is counted', () => {
  const { records, commit, fail, read } = newQueue();
  fail();
  const later = now + 14 * 86_400_000;
  const timer = [...records.keys()].find((key) => key.startsWith('t'));
  commit((one) => one.fireTimer(timer), { now: later });
  expect(read()).toMatchObject({
    deadLetters: 0,
    account: { bytes: 0, dropped: 1, droppedAt: later },
  });
});

test('a tick that a full database does not keep is counted', () => {
  const { fail, read } = newQueue();
  const message = { tickMs: 1, deduplication: { key: Uint8Array.of(1), windowMs: 0 } };
  fail({ message, space: new DeadLetterSpace({ code: 'QUOTA_EXCEEDED', message: '' }, 0) });
  expect(read()).toMatchObject({ deadLetters: 0, account: { dropped: 1 } });
});

test('the dead letters from before the upgrade stay, and are not in the account', () => {
  const { records, commit, fail, bytesOf, read } = newQueue();
  fail({ at: { sizesDeadLetters: false } });
  expect(records.get(summaryKey)).toBe('0 1 1 0');
  fail();
  expect(read().deadLetters).toBe(2);
  commit((one) => one.purgeDeadLetters(queue, [1]));
  expect(read().account?.bytes).toBe(bytesOf(2));
});

test('a summary with an account is valid, and goes only to a group of version 7', () => {
  const record = '3 1 2 0 2 1,60,4,5000';
  const account = { firstNumber: 1, bytes: 60, dropped: 4, droppedAt: 5000 };
  expect(decodeQueueSummary(record)).toMatchObject({ messages: 3, held: 2, account });
  expect(isQueueRecord(summaryKey, record)).toBe(true);
  expect(versionOfRecords([[summaryKey, record]])).toBe(7);
  for (const wrong of ['1,2,3,4', '0 0 1 0 1,2,3', '0 0 1,2,3,4', '0 0 1 0 1,2,3,4 5'])
    expect(() => decodeQueueSummary(wrong)).toThrow('malformed');
});
