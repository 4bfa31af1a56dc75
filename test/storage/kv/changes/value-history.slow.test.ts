/** Seeds of the storage soak's part with power losses, and faults that its checks must catch. */
import { expect, test } from 'vitest';
import { retryingDisk } from '../../../../storage/disk/retrying-disk.ts';
import { changeValuesPrefix, metaAppliedKey } from '../../../../storage/kv/model/keyspace.ts';
import { runValueHistory } from '../../../soak/storage/value-history.ts';
import type { ValueLogFault } from '../../../support/storage/large-values.ts';

async function runSeeds(fault?: ValueLogFault): Promise<number> {
  let collectedCount = 0;
  for (let seed = 1; seed <= 6; seed += 1) collectedCount += await runValueHistory(seed, 25, fault);
  return collectedCount;
}

test('no crash leaves a gap in a feed, shortens the history or leaks a value', async () => {
  expect(await runSeeds()).toBeGreaterThan(100);
});

const isCheckpoint = (all: readonly { key: string }[]) =>
  all.some(({ key }) => key === metaAppliedKey);
const isAlias = (key: string) => key.startsWith(changeValuesPrefix);

test.each<[string, ValueLogFault, RegExp]>([
  [
    'a collection that leaves the aliases behind',
    {
      batch: (all) =>
        isCheckpoint(all) ? all : all.filter(({ kind, key }) => kind === 'delete' || !isAlias(key)),
    },
    /lacks a value/,
  ],
  [
    'a checkpoint without the replaced values',
    {
      batch: (all) =>
        isCheckpoint(all)
          ? all.filter(({ key }, at) => !isAlias(key) || !isAlias(all[at - 1]?.key ?? ''))
          : all,
    },
    /the feed .* differs/,
  ],
  [
    'a trim that keeps the aliases',
    { batch: (all) => all.filter(({ kind, key }) => kind === 'put' || !isAlias(key)) },
    /the value files keep/,
  ],
  [
    'values that are not synced',
    {
      valueDisk: (disk) => {
        const plain = retryingDisk(disk, async (_, attempt) => await attempt());
        return {
          ...plain,
          open: async (path, options) => ({
            ...(await plain.open(path, options)),
            sync: async () => await Promise.resolve(),
          }),
        };
      },
    },
    /damaged|the feed .* differs/,
  ],
])('the soak catches %s', async (_, fault, finding) => {
  await expect(runSeeds(fault)).rejects.toThrow(finding);
});
