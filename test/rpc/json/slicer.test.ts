import { expect, test } from 'vitest';
import { Slicer, type Steps } from '../../../rpc/json/slicer.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test('costly conversions take turns with each other and with the event loop', async () => {
  const clock = new ManualClock();
  const slicer = new Slicer(clock);
  const order: string[] = [];
  function* convert(name: string): Steps<string> {
    for (let step = 0; step < 3; step += 1) {
      clock.jump(20);
      order.push(name);
      clock.soon(() => order.push('.'));
      yield;
    }
    return name;
  }
  const results = Promise.all([
    slicer.run({ database: 0 }, convert('a')),
    slicer.run({ database: 0 }, convert('b')),
  ]);
  await clock.run();
  expect(await results).toEqual(['a', 'b']);
  expect(order.join('')).toBe('a.a.b.a.b.b.');
});

test("a conversion does not wait for another database's backlog", async () => {
  const clock = new ManualClock();
  const slicer = new Slicer(clock);
  const order: number[] = [];
  function* convert(database: number): Steps<void> {
    clock.jump(20);
    order.push(database);
    yield;
  }
  for (const database of [1, 1, 1, 1, 1, 2]) void slicer.run({ database }, convert(database));
  await clock.run();
  expect(order).toEqual([1, 1, 2, 1, 1, 1]);
});
