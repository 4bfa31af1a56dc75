/** Mutants of the holds of restored copies. */
import type { SimMutant } from './apply-mutant.ts';
import { underFaults } from './stages.ts';

const copying = { copies: true, foundAs: 'N-11', seedsMax: 20, stage: underFaults([]) } as const;

export const copyMutants: readonly SimMutant[] = [
  {
    ...copying,
    rule: 'N-11: a copy delivers its restored messages',
    file: 'storage/kv/queue/hold-record',
    find: `commitIndexOf(key) <= hold.stamp`,
    replace: `commitIndexOf(key) < hold.stamp`,
  },
  {
    ...copying,
    rule: 'N-11: the restored schedules of a copy tick',
    file: 'storage/kv/schedule/schedules',
    find: `?.schedules.includes(schedule.name)`,
    replace: `?.schedules.includes('')`,
  },
  {
    ...copying,
    rule: 'N-11: newer data releases a copy',
    file: 'storage/kv/schedule/holds',
    find: `endHold(kept, state).size > 0`,
    replace: `false`,
  },
  {
    ...copying,
    rule: 'N-11: a copy takes the data of another database for its own',
    file: 'storage/kv/schedule/holds',
    find: `origin.name !== catalog.find(database)?.name`,
    replace: `false`,
  },
];
