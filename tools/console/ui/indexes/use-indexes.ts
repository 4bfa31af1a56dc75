import { useQuery } from '@tanstack/react-query';
import type { UseQueryResult } from '@tanstack/react-query';
import type { Index } from '../../server/indexes/types.ts';
import { api, withQuery } from '../api/index.ts';
import type { Db } from '../data/view.ts';

const refreshMs = { building: 500, idle: 3000 };

export function useIndexes(db: Db): UseQueryResult<readonly Index[]> {
  return useQuery<readonly Index[]>({
    queryKey: ['indexes', db],
    queryFn: async ({ signal }) => await api.get<Index[]>(withQuery('/indexes', { db }), signal),
    refetchInterval: (query) =>
      query.state.data?.some(({ state }) => state === 'building')
        ? refreshMs.building
        : refreshMs.idle,
  });
}
