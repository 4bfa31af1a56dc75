import type { Schedule } from '../../server/queues/types.ts';
import { api, useReading, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import type { Db } from '../data/view.ts';
import { refreshMs } from './messages.tsx';

export function useSchedules(db: Db): Reading<Schedule[]> {
  return useReading({
    queryKey: ['schedules', db],
    queryFn: async ({ signal }) =>
      await api.get<Schedule[]>(withQuery('/schedules', { db }), signal),
    refetchInterval: refreshMs,
  });
}
