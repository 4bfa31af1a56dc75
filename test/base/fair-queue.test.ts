import { expect, test } from 'vitest';
import { isWithinShare, shareBeside } from '../../base/fair-share.ts';
import { FairQueue } from '../../base/fair-queue.ts';
import { seededRandom } from '../support/seeded-random.ts';

test('owners take turns, across runs too', () => {
  const queue = new FairQueue<string>();
  for (const item of ['a1', 'a2', 'a3', 'a1']) queue.add(1, item);
  for (const item of ['b1', 'b2']) queue.add(2, item);
  queue.add(3, 'c1');
  const served: string[] = [];
  while (!queue.isEmpty) {
    queue.run(2, (item) => Math.sign(served.push(item)));
    served.push('|');
  }
  expect(served.join(' ')).toBe('a1 b1 | c1 a2 | b2 a3 |');
});

test('no item is lost or served twice when serving adds and deletes items', () => {
  const random = seededRandom(1);
  const queue = new FairQueue<number>();
  const queued = new Set<number>();
  const change = (): void => {
    const item = Math.floor(random.next() * 9);
    if (random.next() < 0.5) {
      queue.add(item % 3, item);
      queued.add(item);
    } else {
      queue.delete(item % 3, item);
      queued.delete(item);
    }
  };
  for (let round = 0; round < 2000; round += 1) {
    for (let count = 0; count < 4; count += 1) change();
    queue.run(8, (item) => {
      expect(queued.delete(item)).toBe(true);
      change();
      change();
      return 1;
    });
    expect(queue.isEmpty).toBe(queued.size === 0);
  }
});

test('`shareBeside` is the most that is within the share', () => {
  for (let others = 0; others <= 125; others += 1) {
    const most = shareBeside(100, others);
    const isWithin = (held: number) => isWithinShare(100, held, held + others);
    expect([isWithin(most), isWithin(most + 1)]).toEqual([true, false]);
  }
});
