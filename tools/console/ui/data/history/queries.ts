/** A history costs a pass through the change log, so live updates do not read it again. */
import { useQuery } from '@tanstack/react-query';
import type { UseQueryResult } from '@tanstack/react-query';
import type { Undo } from '../../../server/history/types.ts';
import { api } from '../../api/index.ts';

const pollMs = 500;

export const undoKey = ['undo'];

export function useHistory<Result>(address: string): UseQueryResult<Result> {
  return useQuery({
    queryKey: ['history', address],
    queryFn: async ({ signal }) => await api.get<Result>(address, signal),
    gcTime: 0,
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
  });
}

/** The latest undo of this console, which goes on if the page is closed. */
export function useUndo(): UseQueryResult<Undo | null> {
  return useQuery({
    queryKey: undoKey,
    queryFn: async ({ signal }) =>
      (await api.get<{ undo: Undo | null }>('/history/undo', signal)).undo,
    refetchInterval: ({ state }) => state.data?.state === 'running' && pollMs,
  });
}
