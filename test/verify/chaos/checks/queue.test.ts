import { expect, test } from 'vitest';
import { checkQueueOrder } from '../../../../verify/chaos/checks/queue-order.ts';
import { checkQueue } from '../../../../verify/chaos/checks/queue.ts';

/** Message 2 may have been sent, and 3 was not. */
const valid = {
  count: 4,
  unknown: new Set([2]),
  notSent: new Set([3]),
  effects: new Map([
    [0, 1],
    [1, 1],
  ]),
  deadLetters: 0,
};

test('passes if sent messages are handled once, and unknown ones at most once', () => {
  expect(checkQueue(valid)).toEqual({
    name: 'queue',
    passed: true,
    text: '2 messages were handled exactly once, and 1 with an unknown enqueue outcome at most once',
  });
  expect(checkQueue({ ...valid, effects: new Map([...valid.effects, [2, 1]]) }).passed).toBe(true);
});

test.each([
  [0, 0, 'message 0 was sent and was handled 0 times'],
  [1, 2, 'message 1 was sent and was handled 2 times'],
  [2, 2, 'message 2 may have been sent and was handled 2 times'],
  [3, 1, 'message 3 was not sent and was handled 1 times'],
])('fails if message %i is handled %i times', (message, times, text) => {
  const effects = new Map([...valid.effects, [message, times]]);
  expect(checkQueue({ ...valid, effects })).toEqual({ name: 'queue', passed: false, text });
});

test('detects a dead letter', () => {
  const { passed, text } = checkQueue({ ...valid, deadLetters: 1 });
  expect({ passed, text }).toEqual({ passed: false, text: '1 messages became dead letters' });
});

test.each([
  ['b', true, '2 messages of 2 keys were handled in order'],
  ['a', false, 'message 02 of the key a overtook 01'],
])('a message of the key %s may overtake one of the key a: %s', (orderingKey, passed, text) => {
  const handled = [
    { orderingKey, id: '02', versionstamp: '08' },
    { orderingKey: 'a', id: '01', versionstamp: '09' },
  ];
  expect(checkQueueOrder(handled)).toEqual({ name: 'queue order', passed, text });
});
