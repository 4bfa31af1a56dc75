import { expect, test } from 'vitest';
import { DatabaseSampler } from '../../../node/metrics/index.ts';
import { ChangeJournal } from '../../../storage/kv/directory/change-journal.ts';
import { noQuota } from '../../../storage/kv/usage/account.ts';

test('a scrape reads only the databases that it names, that have changed or that are in use', () => {
  const tokens = new Map(Array.from({ length: 2000 }, (_, database) => [database, 1]));
  const catalog = { usageChanges: new ChangeJournal(), numbers: [...tokens.keys()] };
  const inUse: number[] = [];
  let reads = 0;
  const sampler = new DatabaseSampler({
    catalog: () => catalog,
    inUse: () => [...inUse],
    sampleOf: (database) => {
      reads += 1;
      const count = tokens.get(database);
      const rest = {
        usage: undefined,
        quota: noQuota,
        rateLimited: 0,
        streams: Number(inUse.includes(database)),
      };
      return count === undefined ? undefined : { name: `d${database}`, tokens: count, ...rest };
    },
  });
  expect(sampler.sample(true).databaseCount).toBe(2000);
  reads = 0;
  tokens.set(1500, 9).delete(1600);
  for (const database of [1500, 1600]) catalog.usageChanges.add(database);
  inUse.push(1700);
  const { databases, databaseCount } = sampler.sample(true);
  expect(databases.map(({ name }) => name)).toEqual(expect.arrayContaining(['d1500', 'd1700']));
  expect([databaseCount, reads]).toEqual([1999, 105]);
});
