/** Turns the current state of a node into a full backup, while the node keeps applying writes. */
import type { ClusterId } from '../../base/brand.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { defaultDatabaseName, stampOfPoint } from '../index.ts';
import type { FrozenRecords, KvStateMachine } from '../index.ts';
import { BackupError } from './errors.ts';
import type { Bytes } from './format/byte-reader.ts';
import { groupHeaderOf } from './format/group-header.ts';
import type { FullHeader } from './format/header.ts';
import { blockBytes, writeFull } from './format/write-archive.ts';

/** While writes arrive, a backup rests this many times as long as it worked, unless its view costs scarce space. */
const restRatio = 2;
/** Waiting for a busy event loop must not look like hard work, so a batch's size limits the rest. */
const restMsMaxOf = (recordCount: number): number => 25 + recordCount / 10;

export type FullBackup = {
  readonly header: FullHeader;
  /** The plain archive. Throws `ViewEndedError` if the state is replaced, and `CorruptionError` if it is damaged. */
  readonly bytes: Bytes;
  /** Releases the view. Must be called; safe to call twice, and during a read. */
  close(): void;
};

type HeaderOptions = {
  readonly clusterId: ClusterId;
  readonly clock: Clock;
  readonly history?: number | undefined;
  /** Defaults to the whole cluster. */
  readonly database?: string | undefined;
};

type Batches = ReturnType<FrozenRecords['read']>;

/** Fixes the state in this turn. Throws `NOT_FOUND` if there is no such database. The caller checks that `header.group` owns it. */
export function openFullBackup(
  machine: Pick<
    KvStateMachine,
    'openRecords' | 'catalog' | 'clusterVersion' | 'lastApplied' | 'isShortOfSpace'
  >,
  options: HeaderOptions,
): FullBackup {
  const { catalog, clusterVersion } = machine;
  const records = machine.openRecords();
  try {
    const header = fullHeaderOf({ catalog, clusterVersion, mark: records.mark }, options);
    const batches = records.read({ database: header.database?.number, batchBytes: blockBytes });
    const bytes = writeFull(header, paced(batches, machine, options.clock));
    return { header, bytes, close: () => records.close() };
  } catch (error) {
    records.close();
    throw error;
  }
}

export function fullHeaderOf(
  { catalog, clusterVersion, mark }: Pick<FrozenRecords, 'catalog' | 'clusterVersion' | 'mark'>,
  { clusterId, clock, history, database: name }: HeaderOptions,
): FullHeader {
  const number = name === defaultDatabaseName ? 0 : catalog.findByName(name ?? '')?.number;
  if (name !== undefined && number === undefined)
    throw new BackupError('NOT_FOUND', `there is no database "${name}"`);
  const region = number === undefined ? '' : catalog.directory.locationOf(number).region;
  const group = groupHeaderOf(catalog, number);
  return {
    kind: 'full',
    clusterId,
    clusterVersion,
    savedAt: clock.wall(),
    mark,
    ...stampOfPoint(catalog, mark.index, number),
    ...(group && { group }),
    ...(region !== '' && { region }),
    ...(history !== undefined && { history }),
    ...(name !== undefined && number !== undefined && { database: { name, number } }),
  };
}

export async function* paced(
  batches: Batches,
  machine: Pick<KvStateMachine, 'lastApplied' | 'isShortOfSpace'>,
  clock: Clock,
): Batches {
  let [applied, startedAt] = [machine.lastApplied, clock.monotonic()];
  for await (const batch of batches) {
    const workedMs = clock.monotonic() - startedAt;
    yield batch;
    const isBusy = machine.lastApplied !== applied;
    applied = machine.lastApplied;
    if (isBusy && !machine.isShortOfSpace)
      await pause(clock, Math.min(restMsMaxOf(batch.length), restRatio * workedMs));
    startedAt = clock.monotonic();
  }
}
