import { expect, test } from 'vitest';
import { MovedDataWorkload } from '../../../../verify/chaos/workload/moved-data.ts';
import type { Mutation } from '../../../../verify/sim/linearizability/index.ts';
import { MemoryStore } from './memory-store.ts';

const key = 'ballast/9/7';

test.each<[string, Mutation[], RegExp]>([
  ['keeps every entry', [], /^1000 entries kept/],
  ['loses an entry', [{ kind: 'delete', key }], /to absent/],
  ['changes a versionstamp', [{ kind: 'set', key, value: 'v7' }], /from v7 at \w+ to v7/],
  ['adds an entry', [{ kind: 'set', key: `${key}x`, value: 'v' }], /from absent/],
])('checks a move that %s', async (_, mutations, verdict) => {
  const store = new MemoryStore(() => undefined);
  const load = await MovedDataWorkload.start(store);
  void load.stop();
  await store.atomic({ checks: [], mutations });
  const { passed, text } = await load.checkBallast([store]);
  expect(text).toMatch(verdict);
  expect(passed).toBe(mutations.length === 0);
});
