/** The part of mutants.ts for continuous backup, and for the load of a restored database. */
import { clusterIdOf } from '../../../verify/sim/bootstrap.ts';
import type { Stage } from '../../../verify/sim/stage.ts';
import { hasStoreFaults } from '../../../verify/sim/workload/backup-operator.ts';
import type { SimMutant } from './apply-mutant.ts';

const withStoreFaults = { suits: hasStoreFaults, seedsMax: 600 } as const;

/** The quota falls below all that is stored, once there are two full backups in pieces. */
const overQuota: Stage = {
  faults: [],
  script: async ({ backupStore, scheduler }) => {
    const folder = backupStore.folderOf(clusterIdOf(0));
    while (folder.whole.filter(({ pieces }) => pieces !== undefined).length < 2)
      await scheduler.sleep(100);
    folder.quotaBytes = 0;
  },
};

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
    rule: 'backup: the leader takes an index for a whole backup',
    file: 'service/backup/stored-fulls',
    find: `state === 'complete'`,
    replace: `state !== 'gone'`,
    foundAs: 'backup claim',
    ...withStoreFaults,
  },
  {
    rule: 'backup: a listing takes an index for a whole backup',
    file: 'storage/backup/repository',
    find: `state === 'incomplete'`,
    replace: `false`,
    foundAs: 'backup claim',
    ...withStoreFaults,
  },
  {
    rule: 'backup: an upload keeps its pieces in a full store',
    file: 'service/backup/store-calls',
    find: `codeOf(error) === 'DISK_FULL'`,
    replace: `false`,
    foundAs: 'backup space',
    ...withStoreFaults,
  },
  {
    rule: 'backup: retention writes before it deletes',
    file: 'storage/backup/continuous/full-uploads',
    find: `await this.#store.delete(name, options.signal);`,
    replace: `await putMarker(this.#store, unfinishedOf(this.#place.clusterId, { name, id: 'x' }), options.signal); await this.#store.delete(name, options.signal);`,
    foundAs: 'backup space',
    stage: overQuota,
    suits: (seed) => !hasStoreFaults(seed),
    workloads: ['continuous backup'],
    seedsMax: 100,
  },
  {
    rule: 'backup: no full backup begins once the store has space again',
    file: 'service/backup/space-wait',
    find: `now < (this.#nextAt ?? 0)`,
    replace: `this.#nextAt !== undefined`,
    ...withStoreFaults,
  },
  {
    rule: 'backup: a stop leaves the last commits behind',
    file: 'service/backup/continuous-backup',
    find: `last?.index ?? 0`,
    replace: `0`,
    workloads: ['continuous backup'],
    stage: { faults: [] },
    seedsMax: 20,
  },
  {
    rule: 'backup: a stop forgets the setting',
    file: 'storage/kv/backup/backup-record',
    find: `before && encodeStoppedBackup(before.setting)`,
    replace: `undefined`,
    workloads: ['continuous backup'],
    stage: { faults: [] },
    seedsMax: 20,
  },
  {
    rule: 'replace: a write goes to the replaced data',
    file: 'storage/kv/executor',
    find: `const commitAt = { slot,`,
    replace: `const commitAt = { slot: command.database,`,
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
