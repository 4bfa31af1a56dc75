import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FairShare } from '../../base/fair-share.ts';
import { FairQueue } from '../../base/fair-queue.ts';

function takeAll(share: FairShare, database: number, user?: string): number {
  let count = 0;
  for (; share.hasRoom(database, 1, user); count += 1) share.add(database, 1, user);
  return count;
}

test('each user that takes all it can leaves room for the next, and gets its share back', () => {
  const share = new FairShare(10_000);
  const taken = Array.from({ length: 6 }, (_, user) => takeAll(share, 1, `${user}`));
  expect(taken).toEqual([6400, 1280, 256, 51, 20, 20]);
  for (const [user, count] of taken.entries()) share.add(1, -count, `${user}`);
  expect([share.total, takeAll(share, 1, '5')]).toEqual([0, 6400]);
});

test('whatever users take, the backend has a tenth, and another database a fifth', async () => {
  const requests = fc.array(fc.tuple(fc.nat(5), fc.nat(700)));
  const property = fc.property(requests, (wanted) => {
    const share = new FairShare(1000);
    for (const [user, amount] of wanted)
      if (share.hasRoom(1, amount, `${user}`)) share.add(1, amount, `${user}`);
    for (let user = 0; user < 500; user += 1) takeAll(share, 1, `${user}`);
    expect([takeAll(share, 1), takeAll(share, 2)]).toEqual([100, 200]);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('users take turns with each other, and together with the backend', () => {
  const queue = new FairQueue<string>();
  for (const item of ['a1', 'a2', 'a3', 'b1', 'c1']) queue.add(1, item, item[0]);
  for (const item of ['X', 'Y']) queue.add(1, item);
  queue.delete(1, 'a2', 'a');
  const served: string[] = [];
  while (!queue.isEmpty) queue.run(1, (item) => served.push(item));
  expect(served.join(' ')).toBe('a1 X b1 Y c1 a3');
});
