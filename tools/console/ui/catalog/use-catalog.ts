import { keepPreviousData, useQueryClient } from '@tanstack/react-query';
import { api, useReading, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import { usePaging, type Paging } from '../components/index.ts';
import { useDatabaseNames } from '../data/database-select.tsx';

const refreshMs = 5000;
/** A search makes the node visit the whole list. */
const searchRefreshMs = 60_000;

export type Listed<Data> = { readonly reading: Reading<Data>; readonly paging: Paging };

export function useCatalogPage<Data>(list: 'databases' | 'tokens'): Listed<Data> {
  const paging = usePaging();
  const path = withQuery(`/catalog/${list}`, paging.place);
  const reading = useReading<Data>({
    queryKey: ['catalog', path],
    queryFn: async ({ signal }) => await api.get<Data>(path, signal),
    refetchInterval: paging.place.search === '' ? refreshMs : searchRefreshMs,
    // Measuring the usage takes a few seconds.
    patienceMs: 2 * refreshMs,
    placeholderData: keepPreviousData,
  });
  return { reading, paging };
}

/** The first databases that match `text`, as suggestions. There are none without a response. */
export function useNames(text: string): readonly { name: string; group: string | undefined }[] {
  const { names, groups } = useDatabaseNames(text);
  return names.map((name, at) => ({ name, group: groups?.[at] ?? undefined }));
}

/** Call the result after a change, also a failed one, whose outcome may be unknown. */
export function useCatalogRefresh(): () => void {
  const client = useQueryClient();
  return () => {
    for (const key of ['catalog', 'database names', 'groups'])
      void client.invalidateQueries({ queryKey: [key] });
  };
}
