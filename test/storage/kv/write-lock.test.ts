import { expect, test } from 'vitest';
import { WriteLock } from '../../../storage/kv/write-lock.ts';

function open() {
  const events: unknown[] = [];
  const lock = new WriteLock({
    onFree: () => events.push('free'),
    onFailure: (error) => events.push(error),
  });
  const step = (name: string) => async () => void (await Promise.resolve(events.push(name)));
  return { lock, events, step };
}

test('a write during a write is refused or skipped', async () => {
  const { lock, events, step } = open();
  const first = lock.run(step('first'), () => events.push('written'));
  expect(() => lock.run(step('second'))).toThrow('already in progress');
  await Promise.all([lock.tryRun(step('third')), first]);
  expect(events).toEqual(['first', 'written', 'free']);
});

test('waiters take the lock one at a time, after an install', async () => {
  const { lock, events, step } = open();
  await Promise.all([
    lock.run(step('write')),
    lock.install(step('install')),
    lock.whenIdle(async () => await lock.run(step('a'))),
    lock.whenIdle(async () => await lock.run(step('b'))),
  ]);
  expect(events).toEqual(['write', 'free', 'install', 'a', 'free', 'b', 'free']);
});

test('a failed write is reported, and frees the lock', async () => {
  const { lock, events } = open();
  const error = new Error('disk');
  await lock.run(
    async () => await Promise.reject(error),
    () => events.push('written'),
  );
  expect([events, lock.holder]).toEqual([[error], undefined]);
});
