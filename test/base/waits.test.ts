import { getEventListeners } from 'node:events';
import { expect, test, vi } from 'vitest';
import { pause } from '../../base/clock.ts';
import { repeat } from '../../base/loop.ts';
import { Wakeup, within } from '../../base/waits.ts';
import { ManualClock } from '../support/manual-clock.ts';

/** Counts the timers that are neither cancelled nor past. */
function setUp() {
  const manual = new ManualClock();
  const timers = new Set<object>();
  const after = (ms: number, callback: () => void) => {
    const timer = manual.after(ms, () => void (timers.delete(timer) && callback()));
    timers.add(timer);
    return { cancel: () => void timers.delete(timer) };
  };
  return { manual, clock: { after }, timers };
}

test('within gives the outcome of the work, or undefined if the work is late', async () => {
  const { manual, clock, timers } = setUp();
  expect(await within(clock, 10, Promise.resolve(7))).toBe(7);
  await expect(within(clock, 10, Promise.reject(new Error('early')))).rejects.toThrow('early');
  expect(timers.size).toBe(0);
  const failure = pause(manual, 20).then(() => Promise.reject(new Error('ignored')));
  const late = within(clock, 10, failure);
  await manual.advance(30);
  expect(await late).toBeUndefined();
});

test.each(['wake', 'abort', 'timeout'])(
  'a %s ends a wait, and leaves nothing behind',
  async (how) => {
    const { manual, clock, timers } = setUp();
    const [wakeup, controller, onEnd] = [
      new Wakeup(clock),
      new AbortController(),
      vi.fn<() => void>(),
    ];
    wakeup.wake();
    for (const _ of [1, 2]) void wakeup.wait(10, controller.signal).then(onEnd);
    await manual.advance(9);
    expect(onEnd).not.toHaveBeenCalled();
    if (how === 'wake') wakeup.wake();
    if (how === 'abort') controller.abort();
    await manual.advance(how === 'timeout' ? 1 : 0);
    expect(onEnd).toHaveBeenCalledTimes(2);
    expect([timers.size, getEventListeners(controller.signal, 'abort')]).toEqual([0, []]);
  },
);

test('a loop waits as each step says, and a wake during a step is not lost', async () => {
  const { manual, clock, timers } = setUp();
  const startedAt = manual.monotonic();
  const [delays, starts] = [[100, Infinity, 100], new Array<number>()];
  const step = async () => {
    starts.push(manual.monotonic() - startedAt);
    await pause(manual, 10);
    return delays.shift() ?? 100;
  };
  const loop = repeat({ clock, onFatal: () => expect.unreachable() }, step, 5);
  await manual.advance(1000);
  loop.wake();
  await manual.advance(5);
  loop.wake();
  await manual.advance(50);
  await loop.stop();
  expect([starts, timers.size]).toEqual([[5, 115, 1000, 1010], 0]);
});

test.each([false, true])('a failed step ends the loop; stopped before: %s', async (isStopped) => {
  const { manual, clock } = setUp();
  const onFatal = vi.fn<(error: unknown) => void>();
  const step = vi.fn<() => Promise<number>>(() =>
    pause(manual, 10).then(() => expect.unreachable()),
  );
  const loop = repeat({ clock, onFatal }, step);
  await manual.advance(5);
  if (isStopped) void loop.stop();
  await manual.advance(1000);
  expect([step.mock.calls.length, onFatal.mock.calls.length]).toEqual([1, isStopped ? 0 : 1]);
});
