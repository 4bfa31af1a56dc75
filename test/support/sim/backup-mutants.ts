/** The part of mutants.ts for continuous backup, and for the load of a restored database. */
import type { SimMutant } from './apply-mutant.ts';

export const backupMutants: readonly SimMutant[] = [
  {
    rule: 'backup: a segment counts as shipped although the store failed',
    file: 'service/backup/shipper',
    find: `await repository.putSegment(segment, signal, onProgress)`,
    replace: `await repository.putSegment(segment, signal, onProgress).catch(() => undefined)`,
    seedsMax: 80,
  },
  {
    rule: 'backup: compaction ignores the shipped index',
    file: 'raft/snapshot/compaction',
    find: `use.kept ?? Infinity`,
    replace: `Infinity`,
    seedsMax: 80,
    workloads: ['continuous backup'],
  },
  {
    rule: 'backup: a gap is not recorded in the store',
    file: 'service/backup/progress',
    find: `hasUnstoredGap: true`,
    replace: `hasUnstoredGap: false`,
    seedsMax: 160,
    workloads: ['continuous backup'],
  },
  {
    rule: 'backup: progress entries are shipped for ever',
    file: 'service/backup/log-shipper',
    find: `canWait(entries)`,
    replace: `false`,
    seedsMax: 40,
  },
  {
    rule: 'backup: retention removes the log of the oldest point that it must keep',
    file: 'service/backup/retention',
    find: `.filter(({ last }) => last.index <= base)`,
    replace: `.filter(({ first }) => first <= base)`,
    seedsMax: 80,
  },
  {
    rule: 'backup: a continued upload repeats the start of its section',
    file: 'storage/backup/kept/kept-backup',
    find: `offset - start.offset`,
    replace: `0`,
    seedsMax: 600,
    workloads: ['continuous backup'],
  },
  {
    rule: 'replace: a write goes to the replaced data',
    file: 'storage/kv/executor',
    find: `executeAtomic(resolved,`,
    replace: `executeAtomic(command,`,
    seedsMax: 220,
  },
  {
    rule: 'backup: a leader takes the segments of its predecessor for another history',
    file: 'service/backup/history',
    find: `entry.term === unshippedTerm`,
    replace: `entry.term !== unshippedTerm`,
    seedsMax: 80,
  },
  {
    rule: 'load: a step is applied out of order',
    file: 'storage/kv/load/load',
    find: `step !== database.load.nextStep`,
    replace: `false`,
    seedsMax: 160,
  },
];
