import { expect, test } from 'vitest';
import { deadLetterBytesMax } from '../../../api/model/index.ts';
import { checkDeadLetters } from '../../../tools/doctor/index.ts';

const dayMs = 86_400_000;
const check = (queue: object, nowMs = 2 * dayMs) =>
  checkDeadLetters('shop', [{ topic: 'mail', ...queue }], nowMs);
const dropped = { droppedDeadLetters: 3, lastDroppedMs: dayMs };

test('a queue with free space and no drops is no finding', () => {
  expect([...check({}), ...check({ deadLetterBytes: deadLetterBytesMax / 2 })]).toEqual([]);
});

test('drops are a note for a month, and a warning while the queue is nearly full', () => {
  expect(check(dropped)).toMatchObject([
    {
      code: 'DEAD_LETTERS_DROPPED',
      severity: 'note',
      problem: expect.stringContaining('"mail" of the database shop has dropped 3 dead letters'),
      command: 'kvorum queue dlq list --topic mail --db shop',
    },
  ]);
  expect(check(dropped, 32 * dayMs)).toEqual([]);
  const full = { deadLetterBytes: deadLetterBytesMax - 100 };
  expect([...check(full), ...check({ ...full, ...dropped })]).toMatchObject([
    { code: 'DEAD_LETTERS_FULL', severity: 'warning' },
    { code: 'DEAD_LETTERS_DROPPED', severity: 'warning' },
  ]);
});
