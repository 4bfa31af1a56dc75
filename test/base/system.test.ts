import timers from 'node:timers';
import { syncBuiltinESMExports } from 'node:module';
import { expect, test, vi } from 'vitest';
import { ProcessHold, SystemClock, SystemRandom } from '../../base/system.ts';

test('timers fire in order, and one that was cancelled never does', async () => {
  const clock = new SystemClock();
  const fired: string[] = [];
  const cancelled = clock.after(0, () => fired.push('cancelled'));
  cancelled.cancel();
  cancelled.cancel();
  const before = clock.monotonic();
  await new Promise<void>((resolve) => {
    clock.after(5, resolve);
    clock.after(1, () => fired.push('first'));
    clock.soon(() => fired.push('soon'));
  });
  expect(fired).toEqual(['soon', 'first']);
  expect(clock.monotonic() - before).toBeGreaterThan(4);
});

test('an urgent callback runs right after the current one, ahead of other callbacks', async () => {
  const clock = new SystemClock();
  const fired: string[] = [];
  await new Promise<void>((resolve) => {
    clock.soon(() => fired.push('soon'));
    clock.soon(() => fired.push('urgent'), true);
    fired.push('returned');
    clock.soon(resolve);
  });
  expect(fired).toEqual(['returned', 'urgent', 'soon']);
});

test('a fractional delay is rounded up', async () => {
  const set = vi.spyOn(timers, 'setTimeout');
  syncBuiltinESMExports();
  // The module keeps the timers that it finds when it loads.
  vi.resetModules();
  const system = await import('../../base/system.ts');
  new system.SystemClock().after(1.01, () => undefined).cancel();
  expect(set).toHaveBeenCalledWith(expect.any(Function), 2);
  set.mockRestore();
  syncBuiltinESMExports();
});

test('a delay beyond the limit of setTimeout does not fire at once', async () => {
  const clock = new SystemClock();
  let fired = false;
  const timer = clock.after(2 ** 40, () => {
    fired = true;
  });
  await new Promise<void>((resolve) => {
    clock.after(5, resolve);
  });
  timer.cancel();
  expect(fired).toBe(false);
});

/** Timers that keep this process running. */
function countTimers(): number {
  return process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
}

test('background timers fire but do not keep the process alive', async () => {
  const before = countTimers();
  const clock = new SystemClock({ isBackground: true });
  const fired = new Promise<void>((resolve) => {
    clock.after(1, resolve);
  });
  expect(countTimers()).toBe(before);
  const usual = new SystemClock().after(1000, () => undefined);
  expect(countTimers()).toBe(before + 1);
  await fired;
  usual.cancel();
});

test('a hold keeps the process alive until all awaited work has settled', async () => {
  const before = countTimers();
  const hold = new ProcessHold();
  const settle: (() => void)[] = [];
  const works = [1, 2].map(() => hold.until(new Promise<void>((resolve) => settle.push(resolve))));
  expect(countTimers()).toBe(before + 1);
  settle[0]?.();
  await works[0];
  expect(countTimers()).toBe(before + 1);
  settle[1]?.();
  await works[1];
  expect(countTimers()).toBe(before);
  await expect(hold.until(Promise.reject(new Error('failed')))).rejects.toThrow('failed');
  expect(countTimers()).toBe(before);
});

test('the wall clock returns whole milliseconds in this century', () => {
  const wall = new SystemClock().wall();
  expect(Number.isInteger(wall)).toBe(true);
  expect(wall).toBeGreaterThan(Date.UTC(2024));
});

test('random numbers are from 0 to 1 and differ', () => {
  const random = new SystemRandom();
  const numbers = Array.from({ length: 100 }, () => random.next());
  expect(numbers.every((number) => number >= 0 && number < 1)).toBe(true);
  expect(new Set(numbers).size).toBe(100);
});
