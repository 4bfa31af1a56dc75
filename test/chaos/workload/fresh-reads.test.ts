import { expect, test } from 'vitest';
import { FreshReadsWorkload } from '../../../chaos/workload/fresh-reads.ts';
import { MemoryStore } from './memory-store.ts';

async function run(storesOf: (store: MemoryStore) => readonly MemoryStore[]) {
  let finish = (): void => undefined;
  const enough = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const store = new MemoryStore((count) => count >= 30 && finish());
  const workload = new FreshReadsWorkload(storesOf(store), 1);
  await enough;
  await workload.stop();
  return workload.check();
}

test('passes when all nodes have the same state', async () => {
  expect(await run((store) => [store, store])).toMatchObject({ passed: true });
});

test('names a node that missed a write', async () => {
  const { passed, text } = await run((store) => [store, new MemoryStore(() => undefined)]);
  expect(passed).toBe(false);
  expect(text).toMatch(/node \d read fresh\/\d as 0 after it had reached 1/);
});
