/** What a write adds to the backlog of each background task, in the unit of the task's steps. */
import type { TaskName } from '../../base/scheduler.ts';
import { keysPerRange, readInlineCommit, type ClientCommand } from '../../storage/index.ts';
import { featureVersions, mutationTraits, type Mutation } from '../../api/model/index.ts';

type Cost = (command: ClientCommand, clusterVersion: number) => number;

const none: Cost = () => 0;

export const writeCosts: Record<TaskName, Cost> = {
  expiry: (command) =>
    sumOf(command, (each) => Number('expiry' in each)) +
    Number(command.kind === 'atomic' && command.idempotency !== undefined),
  sessions: ({ kind }) => Number(kind === 'openSession'),
  queue_timers: (command) => (command.kind === 'atomic' ? (command.enqueues?.length ?? 0) : 0),
  dropped_databases: (command) => sumOf(command, storedEntries),
  ranges: (command) =>
    sumOf(command, (each) =>
      mutationTraits[each.kind].target === 'range' ? keysPerRange : storedEntries(each),
    ),
  blobs: blobBytes,
  values: storedBytes,
  log: storedBytes,
  held_files: storedBytes,
  // The Raft node paces writes for LevelDB (K-11), and each checkpoint trims more history than it adds.
  tables: none,
  history: none,
  scrub: none,
  indexes: none,
  usage: none,
  quotas: none,
  directory: none,
  moves: none,
};

function storedEntries({ kind }: Mutation): number {
  return Number(mutationTraits[kind].stores !== 'nothing');
}

function blobBytes(command: ClientCommand, clusterVersion: number): number {
  if (command.kind === 'writeBlob') return command.data.length;
  if (command.kind !== 'atomic' || clusterVersion >= featureVersions.smallBlobs) return 0;
  return readInlineCommit(command)?.bytes ?? 0;
}

function storedBytes(command: ClientCommand): number {
  if (command.kind === 'writeBlob') return command.data.length;
  if (command.kind !== 'atomic') return 0;
  let bytes = sumOf(command, (each) =>
    'value' in each ? each.key.length + each.value.bytes.length : 0,
  );
  for (const { payload } of command.enqueues ?? []) bytes += payload.length;
  return bytes;
}

export function deletedRangesOf(command: ClientCommand): number {
  if (command.kind !== 'atomic') return 0;
  let count = 0;
  for (const { kind } of command.mutations) if (mutationTraits[kind].target === 'range') count += 1;
  return count;
}

function sumOf(command: ClientCommand, costOf: (mutation: Mutation) => number): number {
  if (command.kind !== 'atomic') return 0;
  return command.mutations.reduce((sum, each) => sum + costOf(each), 0);
}

/** The database whose shares a command uses. Administration uses those of the default database. */
export function databaseOf(command: ClientCommand): number {
  return 'database' in command && typeof command.database === 'number' ? command.database : 0;
}
