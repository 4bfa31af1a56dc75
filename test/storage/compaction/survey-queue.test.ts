import { expect, test } from 'vitest';
import { SurveyQueue } from '../../../storage/compaction/survey-queue.ts';
import { ManualClock } from '../../support/manual-clock.ts';

function setUp(count: number) {
  const files = new Map(Array.from({ length: count }, (_, number) => [number, undefined]));
  const clock = new ManualClock();
  const queue = new SurveyQueue(() => files, clock);
  const drain = () => {
    const taken: number[] = [];
    for (let file = queue.take(); file !== undefined; file = queue.take()) taken.push(file);
    return taken;
  };
  return { clock, queue, drain };
}

test('without writes, each of 120,000 files is surveyed once within a week, and then none', () => {
  const { clock, drain } = setUp(120_000);
  const week = () =>
    Array.from({ length: 7 * 24 * 6 }).flatMap(() => {
      clock.jump(600_000);
      return drain();
    });
  const first = drain();
  const all = [...first, ...week()];
  expect([first.length, all.length, new Set(all).size]).toEqual([16, 120_000, 120_000]);
  expect(week()).toEqual([]);
});

test('writes leave a bounded amount of work, with the suspects first', () => {
  const { queue, drain } = setUp(10_000);
  queue.onWrite(Infinity);
  for (let file = 7; file < 5000; file += 1) queue.suspect(file);
  const taken = drain();
  expect([taken[0], taken.length]).toEqual([7, 1024 + 256]);
});

test('a small state is surveyed as a whole after each write', () => {
  const { queue, drain } = setUp(5);
  expect([drain().length, drain().length]).toEqual([5, 0]);
  queue.onWrite();
  expect(new Set(drain()).size).toBe(5);
});
