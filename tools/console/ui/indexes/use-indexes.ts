import type { Index } from '../../server/indexes/types.ts';
import { api, useReading, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import type { Db } from '../data/view.ts';

const refreshMs = { building: 500, idle: 3000 };

export function useIndexes(db: Db): Reading<readonly Index[]> {
  return useReading<readonly Index[]>({
    queryKey: ['indexes', db],
    queryFn: async ({ signal }) => await api.get<Index[]>(withQuery('/indexes', { db }), signal),
    refetchInterval: (query) =>
      query.state.data?.some(({ state }) => state === 'building')
        ? refreshMs.building
        : refreshMs.idle,
  });
}
