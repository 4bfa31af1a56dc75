import { expect, test } from 'vitest';
import { RecentCache } from '../../base/recent-cache.ts';

test('an entry in use outlasts any number of others, which are evicted by their bytes', () => {
  const cache = new RecentCache(100);
  const used = { key: 'used', bytes: 10 };
  cache.add(used);
  for (let at = 0; at < 100; at++) {
    cache.add({ key: `${at}`, bytes: 20 });
    expect(cache.get('used')).toBe(used);
    expect(cache.get(`${at - 5}`)).toBeUndefined();
  }
  expect(cache.get('99')).toBeDefined();
});
