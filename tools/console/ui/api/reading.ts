/**
 * The one way to read from the console's server. A reading is in one of four states:
 *
 *   loading   there is no response yet
 *   current   `data` is the latest response
 *   old       `data` is from `atMs`; its refresh has failed or is overdue, and `error` says why
 *   failed    there is no data, and `error` says why; it stays so while the next attempt runs
 *
 * Only the two middle states have `data`, so a page cannot take a missing response for an empty one.
 *
 *   const keys = useReading({ queryKey: ['keys', db], queryFn: ({ signal }) => api.get<Key[]>(path, signal) });
 *   <Show reading={keys}>{(rows) => (rows.length === 0 ? <NoKeys /> : <KeyTable rows={rows} />)}</Show>
 *
 * Outside `Show`, narrow with `hasData(keys)`, and only for what claims nothing, such as a menu's choices or a disabled
 * button. A word such as "Live" needs `state === 'current'`.
 */
import { hashKey, useQuery } from '@tanstack/react-query';
import type { UseQueryOptions } from '@tanstack/react-query';
import { createContext, use, useEffect, useState } from 'react';
import { ApiError } from './client.ts';

const retryMs = 2000;
const patienceMsDefault = 4000;

type Response<Data> = {
  readonly data: Data;
  readonly atMs: number;
  /** The data is the query's `placeholderData`, such as the previous page of a list. */
  readonly isPrevious: boolean;
};

export type Reading<Data> = { readonly refresh: () => void } & (
  | { readonly state: 'loading' }
  | ({ readonly state: 'current' } & Response<Data>)
  | ({ readonly state: 'old'; readonly error: Error } & Response<Data>)
  | { readonly state: 'failed'; readonly error: Error }
);

export function hasData<Data>(reading: Reading<Data>): reading is Reading<Data> & Response<Data> {
  return reading.state === 'current' || reading.state === 'old';
}

/** Set while the console's server does not respond. Nothing is current then, even if no request has failed. */
export const ConsoleErrorContext = createContext<Error | undefined>(undefined);

const overdue = new ApiError(0, { code: 'OVERDUE', message: 'the console is still waiting' });

type Options<Data> = UseQueryOptions<Data> & {
  /** How long a refresh may take before the data counts as old. */
  readonly patienceMs?: number;
};

/** Takes the options of `useQuery`. Without a `refetchInterval`, it repeats only a read that an outage has failed. */
export function useReading<Data>(options: Options<Data>): Reading<Data> {
  const { patienceMs = patienceMsDefault, ...given } = options;
  const query = useQuery({
    // What an earlier visit has read would look current until its refresh fails.
    gcTime: 0,
    refetchInterval: ({ state }) => isOutage(state.error) && retryMs,
    ...given,
  });
  const { data, dataUpdatedAt: atMs, isPlaceholderData: isPrevious, isFetching } = query;
  // Changes with the query, and with each of its responses.
  const version = `${hashKey(options.queryKey)} ${atMs}`;
  // A query without data forgets its error when the next attempt begins.
  const [failure, setFailure] = useState<{ version: string; error: Error }>();
  if (query.error !== null && (query.error !== failure?.error || version !== failure.version))
    setFailure({ version, error: query.error });
  const [lateVersion, setLateVersion] = useState<string>();
  useEffect(() => {
    if (!isFetching) return undefined;
    const timer = setTimeout(() => setLateVersion(version), patienceMs);
    return () => clearTimeout(timer);
  }, [isFetching, version, patienceMs]);
  // A query that the page comes back to has the same version until its first response.
  if (failure !== undefined && failure.version !== version && query.error === null)
    setFailure(undefined);
  if (lateVersion !== undefined && lateVersion !== version) setLateVersion(undefined);

  const error = use(ConsoleErrorContext) ?? (failure?.version === version ? failure.error : null);
  const isLate = lateVersion === version;
  const refresh = (): void => void query.refetch();
  if (data === undefined || (isPrevious && (error !== null || isLate)))
    return error === null ? { state: 'loading', refresh } : { state: 'failed', error, refresh };
  return error === null && !isLate
    ? { state: 'current', data, atMs, isPrevious, refresh }
    : { state: 'old', data, atMs, isPrevious, error: error ?? overdue, refresh };
}

function isOutage(error: Error | null): boolean {
  return error instanceof ApiError && (error.status >= 500 || error.status === 0);
}
