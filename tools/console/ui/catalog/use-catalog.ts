import { useQuery, useQueryClient } from '@tanstack/react-query';
import type { UseQueryResult } from '@tanstack/react-query';
import type { Catalog } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';

const refreshMs = 5000;

export function useCatalog(): UseQueryResult<Catalog> {
  return useQuery({
    queryKey: ['catalog'],
    queryFn: async ({ signal }) => await api.get<Catalog>('/catalog', signal),
    refetchInterval: refreshMs,
  });
}

/** Call the result after a change, also a failed one, whose outcome may be unknown. */
export function useCatalogRefresh(): () => void {
  const client = useQueryClient();
  return () => {
    for (const key of ['catalog', 'database names', 'groups'])
      void client.invalidateQueries({ queryKey: [key] });
  };
}
