import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query';
import type { UseQueryResult } from '@tanstack/react-query';
import { api, withQuery } from '../api/index.ts';
import { usePaging, type Paging } from '../components/index.ts';

const refreshMs = 5000;
/** A search makes the node visit the whole list. */
const searchRefreshMs = 60_000;

export type Listed<Data> = { readonly query: UseQueryResult<Data>; readonly paging: Paging };

export function useCatalogPage<Data>(list: 'databases' | 'tokens'): Listed<Data> {
  const paging = usePaging();
  const path = withQuery(`/catalog/${list}`, paging.place);
  const query = useQuery({
    queryKey: ['catalog', path],
    queryFn: async ({ signal }) => await api.get<Data>(path, signal),
    refetchInterval: paging.place.search === '' ? refreshMs : searchRefreshMs,
    placeholderData: keepPreviousData,
  });
  return { query, paging };
}

/** Call the result after a change, also a failed one, whose outcome may be unknown. */
export function useCatalogRefresh(): () => void {
  const client = useQueryClient();
  return () => {
    for (const key of ['catalog', 'database names', 'groups'])
      void client.invalidateQueries({ queryKey: [key] });
  };
}
