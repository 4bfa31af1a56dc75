/** A history costs a pass through the change log, so live updates do not read it again. */
import { useIsFetching } from '@tanstack/react-query';
import type { Undo } from '../../../server/history/types.ts';
import { api, useReading } from '../../api/index.ts';
import type { Reading } from '../../api/index.ts';

const pollMs = 500;
/** A pass through a large change log is slow. */
const patienceMs = 300_000;

export const undoKey = ['undo'];

/** Drops a result whose refresh has failed, because that result would say that nothing happened since. */
export function useHistory<Result>(
  address: string,
): Reading<Result> & { readonly isFetching: boolean } {
  const queryKey = ['history', address];
  const reading = useReading({
    queryKey,
    queryFn: async ({ signal }) => await api.get<Result>(address, signal),
    patienceMs,
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
  });
  const isFetching = useIsFetching({ queryKey }) > 0;
  return reading.state === 'old'
    ? { state: 'failed', error: reading.error, refresh: reading.refresh, isFetching }
    : { isFetching, ...reading };
}

/** The latest undo of this console, which goes on if the page is closed. */
export function useUndo(): Reading<Undo | null> {
  return useReading({
    queryKey: undoKey,
    queryFn: async ({ signal }) =>
      (await api.get<{ undo: Undo | null }>('/history/undo', signal)).undo,
    refetchInterval: ({ state }) =>
      (state.error !== null || state.data?.state === 'running') && pollMs,
  });
}
