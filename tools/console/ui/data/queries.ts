/** The page's reads. Those of entries share the key `['data', db]`, so that one call refreshes them. */
import { keepPreviousData, skipToken, useQueryClient } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import type { Access, CountStep, EntryView, FolderPage } from '../../server/data/types.ts';
import { api, hasData, useEventStream, useReading, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import { addressOf, isSearch } from './view.ts';
import type { Db, View } from './view.ts';

/** `address` tells pages apart, because the previous one stays while the next loads. */
export type Folder = FolderPage & { readonly address: string };

export function useFolder(view: View): Reading<Folder> {
  const { db, prefix, from, before, last } = view;
  const address = withQuery('/data/folder', { db, prefix, from, before, last });
  return useReading({
    queryKey: ['data', db, address],
    queryFn: async ({ signal }) => ({ ...(await api.get<FolderPage>(address, signal)), address }),
    enabled: !isSearch(view),
    placeholderData: keepPreviousData,
  });
}

export function useEntry(db: Db, key: string | undefined): Reading<EntryView> {
  const address = withQuery('/data/entry', { db, key });
  return useReading({
    queryKey: ['data', db, address],
    queryFn:
      key === undefined
        ? skipToken
        : async ({ signal }) => await api.get<EntryView>(address, signal),
  });
}

/** False until it is known. The cluster has the last word in any case. */
export function useIsReadOnly(db: Db): boolean {
  const access = useReading({
    queryKey: ['access', db],
    queryFn: async () => await api.get<Access>(withQuery('/data/access', { db })),
    staleTime: Infinity,
  });
  return hasData(access) && access.data.isReadOnly;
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

/** Keeps the page current, while the returned status is `open`. Changes during a refresh cause only one more. */
export function useLiveUpdates({ db, prefix }: View): ReturnType<typeof useEventStream>['status'] {
  const refresh = useRefresh(db);
  const waiting = useRef(0);
  const drain = async (): Promise<void> => {
    while (waiting.current > 0) {
      const handled = waiting.current;
      await refresh();
      waiting.current -= handled;
    }
  };
  const readAgain = (): void => {
    waiting.current += 1;
    if (waiting.current === 1) void drain();
  };
  const stream = useEventStream(withQuery('/data/changes', { db, prefix }), readAgain);
  // Without this read, the rows would still count as current in an outage.
  const onFailure = useEffectEvent(readAgain);
  useEffect(() => {
    if (stream.error !== undefined) onFailure();
  }, [stream.error]);
  return stream.status;
}

export type Count = { readonly count?: number; readonly isDone: boolean; readonly error?: Error };

/** Where the entries under the view's prefix are counted, or the matches of its filters. */
export function countAddressOf({ db, prefix, filters = [], sort, scan }: View): string {
  return filters.length === 0
    ? withQuery('/data/count', { db, prefix })
    : addressOf('/data/search/count', { db, prefix, filters, sort, scan });
}

/** Counts in steps, for as long as the component is mounted. */
export function useCount(address: string): Count {
  const [state, setState] = useState<Count>({ isDone: false });
  useEffect(() => {
    const abort = new AbortController();
    const run = async (): Promise<void> => {
      let [count, cursor] = [0, ''];
      do {
        const step = await api.get<CountStep>(
          `${address}&cursor=${encodeURIComponent(cursor)}`,
          abort.signal,
        );
        [count, cursor] = [count + step.count, step.cursor];
        setState({ count, isDone: cursor === '' });
      } while (cursor !== '');
    };
    run().catch((error: unknown) => {
      if (!abort.signal.aborted && error instanceof Error) setState((last) => ({ ...last, error }));
    });
    return () => abort.abort();
  }, [address]);
  return state;
}
