// Runs early: it collects garbage, which is slow once other files have filled the worker's heap.
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../base/brand.ts';
import { ApplyQueue } from '../../raft/apply-queue.ts';
import type { Entry } from '../../raft/index.ts';
import { collectGarbage } from '../support/collect-garbage.ts';
import { ManualClock } from '../support/manual-clock.ts';

const entriesOf = (first: number, count: number, commandBytes = 0): readonly Entry[] =>
  Array.from({ length: count }, (_, position) => ({
    index: asLogIndex(first + position),
    term: asTerm(1),
    kind: 'normal',
    stampedAt: asWallMs(1),
    command: new Uint8Array(commandBytes),
    crc: 0,
  }));

/** Each slice takes `sliceMs`; of a slice, at most `entriesMax` are applied at once. */
function make(sliceMs = 0, entriesMax = Infinity) {
  const clock = new ManualClock();
  const slices: (readonly [first: number, count: number])[] = [];
  const failures: unknown[] = [];
  let drains = 0;
  const waiting: ((error?: Error) => void)[] = [];
  const stateMachine = {
    isFull: false,
    whenDrained: async () =>
      await new Promise<void>((resolve, reject) => {
        waiting.push((error) => (error === undefined ? resolve() : reject(error)));
      }),
  };
  const queue = new ApplyQueue({
    stateMachine,
    clock,
    apply: (entries) => {
      const count = Math.min(entries.length, entriesMax);
      slices.push([entries[0]?.index ?? 0, count]);
      clock.jump(sliceMs);
      return count;
    },
    onDrained: () => (drains += 1),
    onFailed: (error) => failures.push(error),
  });
  return {
    clock,
    queue,
    slices,
    stateMachine,
    failures,
    /** Returns the number of slices in a turn that begins after `ms`. */
    runAfter: (ms: number) => {
      clock.jump(ms);
      queue.run();
      return slices.splice(0).length;
    },
    drains: () => drains,
    drain: (error?: Error) => waiting.shift()?.(error),
  };
}

it('a skipped turn leaves its entries to the next and does not request one', () => {
  const { queue, slices } = make();
  queue.add(entriesOf(1, 2));
  queue.skip();
  expect([slices, queue.isReady]).toEqual([[], false]);
  queue.run();
  expect(slices).toEqual([[1, 2]]);
  queue.add(entriesOf(3, 1));
  expect(queue.isReady).toBe(true);
});

it('applies everything in order, in slices', () => {
  const { queue, slices } = make();
  queue.add(entriesOf(1, 100));
  queue.add(entriesOf(101, 20));
  expect(queue.isReady).toBe(true);
  queue.run();
  expect(slices).toEqual([
    [1, 64],
    [65, 56],
  ]);
  expect(queue.isReady).toBe(false);
});

it('checks the clock and backpressure more often for large entries', () => {
  const { queue, slices } = make(5);
  queue.add(entriesOf(1, 5, 30_000));
  queue.add(entriesOf(6, 2, 800_000));
  for (let turn = 1; turn <= 4; turn += 1) queue.run();
  expect(slices).toEqual([
    [1, 3],
    [4, 3],
    [7, 1],
  ]);
});

it('stops when the time budget is spent and resumes in the next turn', () => {
  const { queue, slices } = make(1.5);
  queue.add(entriesOf(1, 200));
  queue.run();
  expect(slices).toHaveLength(2);
  expect(queue.isReady).toBe(true);
  queue.run();
  expect(slices.at(-1)).toEqual([193, 8]);
});

it('resumes after the last entry that the state machine applied', () => {
  const { queue, slices } = make(5, 2);
  queue.add(entriesOf(1, 3));
  for (let turn = 1; turn <= 2; turn += 1) queue.run();
  expect(slices).toEqual([
    [1, 2],
    [3, 1],
  ]);
  expect(queue.isReady).toBe(false);
});

it('frees applied entries even if the queue never empties', async () => {
  const { queue } = make(5);
  const applied: WeakRef<Entry>[] = [];
  queue.add(entriesOf(1, 100));
  for (let turn = 0; turn < 100; turn += 1) {
    queue.run();
    const entries = entriesOf(101 + 64 * turn, 64);
    queue.add(entries);
    applied.push(...entries.map((entry) => new WeakRef(entry)));
  }
  // A WeakRef keeps its target alive until the end of the turn in which it was created or read.
  await setImmediate();
  collectGarbage();
  const held = applied.filter((entry) => entry.deref() !== undefined);
  expect(held.length).toBeLessThan(300);
});

it('waits once for a full state machine and reports when it has drained', async () => {
  const { clock, queue, slices, stateMachine, drains, drain } = make();
  stateMachine.isFull = true;
  queue.add(entriesOf(1, 3));
  queue.run();
  queue.run();
  expect([slices, queue.isReady]).toEqual([[], false]);
  stateMachine.isFull = false;
  drain();
  await clock.run();
  expect([drains(), queue.isReady]).toEqual([1, true]);
  queue.run();
  expect(slices).toEqual([[1, 3]]);
});

it('reports a state machine that fails while it is full', async () => {
  const { clock, queue, stateMachine, failures, drain } = make();
  stateMachine.isFull = true;
  queue.add(entriesOf(1, 1));
  queue.run();
  drain(new Error('disk'));
  await clock.run();
  expect(failures).toEqual([new Error('disk')]);
});

it('drops entries that a snapshot superseded', () => {
  const { queue, slices } = make();
  queue.add(entriesOf(1, 3));
  queue.clear();
  queue.add(entriesOf(10, 1));
  queue.run();
  expect(slices).toEqual([[10, 1]]);
});

it('applies for longer in each turn while a backlog lasts, up to a limit', () => {
  const { queue, runAfter } = make(1, 1);
  queue.add(entriesOf(1, 139));
  const counts = Array.from({ length: 10 }, () => runAfter(20));
  expect(counts).toEqual([3, 3, 5, 8, 10, 13, 17, 20, 21, 21]);
  runAfter(0);
  queue.add(entriesOf(140, 10));
  expect(runAfter(0)).toBe(3);
});

it('gives a backlog as much time as slow other work took, up to a limit', () => {
  const { queue, runAfter } = make(1, 1);
  queue.add(entriesOf(1, 95));
  expect([1000, 40, 1000].map(runAfter)).toEqual([3, 41, 51]);
  // Without a backlog, the event loop may have been idle.
  queue.add(entriesOf(96, 10));
  expect(runAfter(1000)).toBe(3);
});
