/** The page's reads. Those of entries share the key `['data', db]`, so that one call refreshes them. */
import { keepPreviousData, skipToken, useQuery, useQueryClient } from '@tanstack/react-query';
import type { UseQueryResult } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import type { Access, CountStep, EntryView, FolderPage } from '../../server/data/types.ts';
import { api, ApiError, useEventStream, withQuery } from '../api/index.ts';
import { isSearch } from './view.ts';
import type { Db, View } from './view.ts';

const retryMs = 2000;

/** `address` tells pages apart, because the previous one stays while the next loads. */
export type Folder = FolderPage & { readonly address: string };

export function useFolder(view: View): UseQueryResult<Folder> {
  const { db, prefix, from, before, last } = view;
  const address = withQuery('/data/folder', { db, prefix, from, before, last });
  return useQuery({
    queryKey: ['data', db, address],
    queryFn: async ({ signal }) => ({ ...(await api.get<FolderPage>(address, signal)), address }),
    enabled: !isSearch(view),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
}

export function useEntry(db: Db, key: string | undefined): UseQueryResult<EntryView> {
  const address = withQuery('/data/entry', { db, key });
  return useQuery({
    queryKey: ['data', db, address],
    queryFn:
      key === undefined
        ? skipToken
        : async ({ signal }) => await api.get<EntryView>(address, signal),
    gcTime: 0,
  });
}

/** A `refetchInterval` for what live updates do not refresh: it is read again until the cluster is back. */
export function whileUnavailable({ state }: { state: { error: Error | null } }): number | false {
  return state.error instanceof ApiError && state.error.status >= 500 && retryMs;
}

/** False until it is known. The cluster has the last word in any case. */
export function useIsReadOnly(db: Db): boolean {
  const access = useQuery({
    queryKey: ['access', db],
    queryFn: async () => await api.get<Access>(withQuery('/data/access', { db })),
    staleTime: Infinity,
    refetchInterval: whileUnavailable,
  });
  return access.data?.isReadOnly === true;
}

/** Returns a function that reads all that is shown again, and resolves when that is done. */
export function useRefresh(db: Db): () => Promise<void> {
  const client = useQueryClient();
  return async () => {
    const filter = { queryKey: ['data', db] };
    // A read in flight may be too old. Cancelling it could starve the page under constant changes.
    if (client.isFetching(filter) > 0)
      await client.refetchQueries(filter, { cancelRefetch: false });
    await client.refetchQueries(filter, { cancelRefetch: false });
  };
}

/** Keeps the page current, and returns false while it cannot. Changes during a refresh cause only one more. */
export function useLiveUpdates({ db, prefix }: View): boolean {
  const [hasFailed, setHasFailed] = useState(false);
  const refresh = useRefresh(db);
  const waiting = useRef(0);
  const drain = async (): Promise<void> => {
    while (waiting.current > 0) {
      const handled = waiting.current;
      await refresh();
      waiting.current -= handled;
    }
  };
  const { status } = useEventStream(withQuery('/data/changes', { db, prefix }), () => {
    setHasFailed(false);
    waiting.current += 1;
    if (waiting.current === 1) void drain();
  });
  // A stream also opens while the cluster is unreachable, so only an event shows that it works again.
  if (!hasFailed && (status === 'retrying' || status === 'refused')) setHasFailed(true);
  return !hasFailed;
}

export type Count = { readonly count?: number; readonly isDone: boolean; readonly error?: Error };

/** Counts the entries under `prefix` in steps, for as long as the component is mounted. */
export function useCount(db: Db, prefix: string): Count {
  const [state, setState] = useState<Count>({ isDone: false });
  useEffect(() => {
    const abort = new AbortController();
    const run = async (): Promise<void> => {
      let [count, cursor] = [0, ''];
      do {
        const address = withQuery('/data/count', { db, prefix, cursor });
        const step = await api.get<CountStep>(address, abort.signal);
        [count, cursor] = [count + step.count, step.cursor];
        setState({ count, isDone: cursor === '' });
      } while (cursor !== '');
    };
    run().catch((error: unknown) => {
      if (!abort.signal.aborted && error instanceof Error) setState((last) => ({ ...last, error }));
    });
    return () => abort.abort();
  }, [db, prefix]);
  return state;
}
