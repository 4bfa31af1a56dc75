import { expect, test } from 'vitest';
import { WaitQueue } from '../../../service/watch/wait-queue.ts';
import { ManualClock } from '../../support/manual-clock.ts';

function setUp() {
  const clock = new ManualClock();
  const catalog = { version: 1 };
  let turns = 0;
  const queue = new WaitQueue({
    clock,
    catalog: () => catalog,
    onTurn: () => {
      turns += 1;
    },
  });
  const calls: string[] = [];
  /** Waits for a turn, and records it under `name`. */
  const wait = (name: string, waiter = queue.join({ database: 0 }, 20), work = 1) => {
    void queue
      .whenCalled(waiter, work)
      .then((isActive) => calls.push(isActive ? name : `${name} ends`));
    return waiter;
  };
  return { clock, catalog, queue, calls, wait, turnCount: () => turns };
}

test('a new waiter runs immediately, and again only when it is due', async () => {
  const { clock, queue, calls, wait } = setUp();
  const waiter = wait('first');
  await clock.run();
  expect(calls).toEqual(['first']);
  waiter.isDue = false;
  waiter.needsAccessCheck = false;
  wait('again', waiter);
  await clock.advance(1000);
  expect(calls).toEqual(['first']);
  queue.makeDue(waiter);
  await clock.run();
  expect(calls).toEqual(['first', 'again']);
});

test('a waiter that has just read waits out its gap', async () => {
  const { clock, calls, queue, wait } = setUp();
  const waiter = queue.join({ database: 0 }, 20);
  waiter.lastReadAt = clock.monotonic();
  wait('delayed', waiter);
  await clock.advance(19);
  expect(calls).toEqual([]);
  await clock.advance(1);
  expect(calls).toEqual(['delayed']);
});

test('timers are at least 1 ms long on a clock with fractions', async () => {
  const { clock, calls, queue, wait } = setUp();
  const waits: number[] = [];
  const after = clock.after.bind(clock);
  clock.after = (delayMs, callback) => {
    waits.push(delayMs);
    return after(delayMs, callback);
  };
  const waiter = queue.join({ database: 0 }, 20);
  waiter.lastReadAt = clock.monotonic();
  clock.jump(20 - 1e-9);
  wait('delayed', waiter);
  await clock.advance(1);
  expect([calls, waits]).toEqual([['delayed'], [1]]);
});

test('only a catalog change makes waiters recheck their access', async () => {
  const { clock, catalog, calls, queue, wait } = setUp();
  const waiter = queue.join({ database: 0 }, 20);
  waiter.isDue = false;
  waiter.needsAccessCheck = false;
  wait('rechecked', waiter);
  queue.onApplied();
  await clock.run();
  expect(calls).toEqual([]);
  catalog.version += 1;
  queue.onApplied();
  await clock.run();
  expect(calls).toEqual(['rechecked']);
  expect(waiter).toMatchObject({ isDue: false, needsAccessCheck: true });
});

test('heavy work is spread over several turns, in FIFO order', async () => {
  const { clock, calls, queue, turnCount, wait } = setUp();
  for (const name of ['a', 'b', 'c']) wait(name, queue.join({ database: 0 }, 20), 800);
  await clock.run();
  expect(calls).toEqual(['a', 'b', 'c']);
  expect(turnCount()).toBe(2);
});

test('leaving ends one wait, and stopping ends all', async () => {
  const { clock, calls, queue, wait } = setUp();
  const waiter = wait('a');
  expect([queue.leave(waiter), queue.leave(waiter)]).toEqual([true, false]);
  wait('b');
  queue.stop();
  wait('c');
  await clock.run();
  expect(calls.toSorted()).toEqual(['a ends', 'b ends', 'c ends']);
  expect(queue.size).toBe(2);
});

test("a waiter does not wait for another database's backlog", async () => {
  const { clock, calls, queue, wait } = setUp();
  for (let count = 0; count < 1000; count += 1) wait('flood', queue.join({ database: 1 }, 0), 128);
  wait('other', queue.join({ database: 2 }, 0));
  await clock.run();
  expect([calls.indexOf('other'), calls.length]).toEqual([2, 1001]);
});
