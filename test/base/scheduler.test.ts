import { expect, test } from 'vitest';
import { pause } from '../../base/clock.ts';
import { Scheduler } from '../../base/scheduler.ts';
import type { Task } from '../../base/scheduler.ts';
import { ManualClock } from '../support/manual-clock.ts';

/** Starts a task whose steps take 10 ms and remove 100 keys. */
function start(ratio: number, overrides: Partial<Task> = {}, runs?: () => boolean) {
  const clock = new ManualClock();
  const allowed: number[] = [];
  const failures: unknown[] = [];
  const scheduler = new Scheduler({
    clock,
    runs,
    onStep: (_, amount) => allowed.push(amount),
    onFatal: (error) => failures.push(error),
  });
  const task: Task = {
    name: 'expiry',
    backlog: () => ({ amount: 1, ratio }),
    step: async () => await pause(clock, 10).then(() => ({ done: 100 })),
    ...overrides,
  };
  return { clock, scheduler, allowed, failures, task, running: scheduler.start(task) };
}

const idle = async () => ({ done: 0, idleMs: 500 });

test.each([
  [0, 30, Infinity],
  [0.25, 40, Infinity],
  [0.5, 60, Infinity],
  [1, 60, 50],
])('at %d of its limit a task makes %d steps, and each allows %d', async (ratio, count, amount) => {
  const { clock, allowed } = start(ratio);
  await clock.advance(601);
  expect(allowed).toEqual(Array.from({ length: count }, () => amount));
});

test.each([
  [undefined, Infinity],
  [() => 80, 40],
])(
  'a task that is behind and idle slows writes only to a rate of its own',
  async (rate, amount) => {
    const { clock, allowed, scheduler } = start(2, { step: idle, allowedPerSecond: rate });
    await clock.advance(400);
    expect(allowed).toEqual([amount]);
    expect(scheduler.backlogs).toEqual([{ task: 'expiry', amount: 1, ratio: 2, behindMs: 400 }]);
  },
);

test('a task that the node does not run takes no step, and still slows writes', async () => {
  const overrides = { step: async () => expect.unreachable(), allowedPerSecond: () => 80 };
  const { clock, allowed, failures, scheduler, running } = start(2, overrides, () => false);
  running.wake();
  await clock.advance(400);
  expect(failures).toEqual([]);
  expect(new Set(allowed)).toEqual(new Set([80]));
  expect(scheduler.backlogs).toMatchObject([{ task: 'expiry', ratio: 2 }]);
});

test('a step that hangs delays no other task', async () => {
  const { clock, scheduler, allowed, task } = start(0.5);
  scheduler.start({ ...task, name: 'scrub', step: async () => await new Promise(() => undefined) });
  await clock.advance(101);
  expect(allowed).toHaveLength(10);
});

test('a task can be woken until it is stopped', async () => {
  const { clock, allowed, running } = start(0, { step: idle });
  await clock.advance(1);
  running.wake();
  await clock.advance(1);
  await running.stop();
  running.wake();
  await clock.advance(1000);
  expect(allowed).toHaveLength(2);
});

test('a failed step is fatal', async () => {
  const error = new Error('unreadable');
  const { clock, failures } = start(0, { step: async () => await Promise.reject(error) });
  await clock.advance(1000);
  expect(failures).toEqual([error]);
});
