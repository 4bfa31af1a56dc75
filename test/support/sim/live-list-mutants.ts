/** Mutants of live lists. */
import type { SimMutant } from './apply-mutant.ts';

const listed = { liveLists: true, foundAs: 'A-9', seedsMax: 200 } as const;
const repeats = {
  ...listed,
  file: 'client/core/streams/watch-list',
  find: `digest === last?.digest`,
  replace: `false`,
  also: {
    file: 'client/core/streams/watch-list',
    find: `latest.digest !== digest`,
    replace: `latest !== state.emitted && (state.emitted = latest)`,
  },
};

export const liveListMutants: readonly SimMutant[] = [
  { ...repeats, rule: 'A-9: a live list repeats its page after a failover' },
  { ...repeats, rule: 'A-9: a live list repeats its page after a move', groups: true },
  {
    ...listed,
    rule: 'A-9: a live list takes an older page from a node that lags',
    indexes: true,
    file: 'client/core/streams/watch-list',
    find: `compareBytes(versionstamp, newest) < 0`,
    replace: `false`,
  },
  {
    ...listed,
    rule: 'A-18: a difference misses a changed value',
    file: 'rpc/codec/page-differences',
    find: `{primaryKey}\${record}`,
    replace: `{primaryKey}`,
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
    file: 'storage/kv/changes/watchers',
    find: `this.pages.onIndexChanged(index)`,
    replace: `void index`,
  },
];
