import { expect, test } from 'vitest';
import {
  ReadScheduler,
  requestsPerTurn,
  skippedTurnsMax,
} from '../../../net/socket/read-scheduler.ts';

function setUp(arrivals?: { acceptedCount: number }) {
  const due: (() => void)[] = [];
  const scheduler = new ReadScheduler({ soon: (callback) => due.push(callback) }, arrivals);
  const read: string[] = [];
  const arrive = (name: string, requestCount: number, owner?: number): void => {
    const resumeReading = (): void => {
      read.push(name);
      for (let count = 0; count < requestCount; count += 1) scheduler.onRequest();
    };
    if (scheduler.mayRead) resumeReading();
    else scheduler.wait({ resumeReading }, owner === undefined ? undefined : { database: owner });
  };
  /** Returns the readers served since the previous call. */
  const endTurn = (): readonly string[] => {
    const before = read.splice(0);
    for (const callback of due.splice(0)) callback();
    return before;
  };
  return { arrive, endTurn, due };
}

test('a few requests are read at once, and cost no callback', () => {
  const { arrive, endTurn, due } = setUp();
  arrive('a', 1);
  arrive('b', requestsPerTurn - 2);
  expect(due).toEqual([]);
  expect(endTurn()).toEqual(['a', 'b']);
});

test('input beyond the budget is read in later turns, in FIFO order', () => {
  const { arrive, endTurn } = setUp();
  arrive('a', 3 * requestsPerTurn);
  for (const name of ['b', 'c', 'd']) arrive(name, requestsPerTurn / 2);
  expect(endTurn()).toEqual(['a']);
  arrive('e', 1);
  // Timers run between two turns: none has since `a` was read.
  expect(endTurn()).toEqual([]);
  expect(endTurn()).toEqual(['b', 'c']);
  arrive('f', 1);
  expect(endTurn()).toEqual(['d', 'e', 'f']);
});

test("a reader does not wait for another owner's many connections", () => {
  const { arrive, endTurn } = setUp();
  for (let count = 0; count < 100; count += 1) arrive('flood', requestsPerTurn, 1);
  arrive('other', 1, 2);
  expect(Array.from({ length: 4 }, endTurn).flat().indexOf('other')).toBe(2);
});

test.each([
  [0, 0],
  [3, 3],
  [1000, skippedTurnsMax],
])('%i waiting connections delay the queue by %i turns', (waiting, delay) => {
  const arrivals = { acceptedCount: 0 };
  const { arrive, endTurn } = setUp(arrivals);
  for (const name of ['a', 'b']) arrive(name, requestsPerTurn);
  endTurn();
  const turns = Array.from({ length: 2 * skippedTurnsMax }, (_, turn) => {
    if (turn < waiting) arrivals.acceptedCount += 1;
    return endTurn().join();
  });
  expect(turns.indexOf('b')).toBe(1 + delay);
});
