/** Mutants of live lists. */
import type { SimMutant } from './apply-mutant.ts';

const listed = { liveLists: true, foundAs: 'A-9', seedsMax: 200 } as const;
const repeats = {
  ...listed,
  file: 'client/core/streams/watch-list',
  find: `page.digest === digest`,
  replace: `false`,
};

export const liveListMutants: readonly SimMutant[] = [
  { ...repeats, rule: 'A-9: a live list repeats its page after a failover' },
  { ...repeats, rule: 'A-9: a live list repeats its page after a move', groups: true },
  {
    ...listed,
    rule: 'A-9: a live list takes an older page from a node that lags',
    indexes: true,
    file: 'client/core/streams/watch-list',
    find: `compareBytes(page.readVersionstamp, newest) < 0`,
    replace: `false`,
  },
  {
    ...listed,
    rule: "A-9: a live list's page has the index at the end of its scan",
    indexes: true,
    file: 'service/watch/read-page',
    find: `{ appliedIndex, entries,`,
    replace: `{ appliedIndex: stampedIndexOf(state, query.database), entries,`,
  },
  {
    ...listed,
    rule: 'A-9: a live list misses the build or the drop of its index',
    indexes: true,
    file: 'storage/kv/applied-state',
    find: `watchedPages.onIndexChanged(index)`,
    replace: `void index`,
  },
];
