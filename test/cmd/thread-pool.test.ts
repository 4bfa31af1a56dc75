import { expect, test } from 'vitest';
import { ReadThreads } from '../../base/read-threads.ts';
import { findPoolSize } from '../../cmd/thread-pool.ts';

test.each([
  ['40', '--import a', 47, 40],
  ['40', '', 11, undefined],
  ['40', '', undefined, 40],
  ['40', '--import=a', undefined, undefined],
  ['5000', '', 1031, 1024],
  ['many', '', 47, undefined],
  [undefined, '', 47, undefined],
])(
  'a setting of %s with options "%s" and %s threads is a pool of %s',
  (setting, nodeOptions, processThreads, size) => {
    expect(findPoolSize({ setting, nodeOptions, processThreads })).toBe(size);
  },
);

test.each([
  [undefined, 2],
  [2, 1],
  [40, 32],
])('in a pool of %s threads, %d reads run at once, failed or not (D-8)', async (size, count) => {
  const threads = new ReadThreads();
  if (size !== undefined) threads.setPoolSize(size);
  let [running, most] = [0, 0];
  const read = async () => {
    most = Math.max(most, ++running);
    await Promise.resolve();
    running -= 1;
    throw new Error('unreadable');
  };
  await Promise.allSettled(Array.from({ length: 100 }, () => threads.run(read)));
  expect(most).toBe(count);
});
