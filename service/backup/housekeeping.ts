/** Tells the entries that a backup must have at once from those that a restored cluster does not miss. */
import type { Entry } from '../../raft/index.ts';
import { decodeCommand, type Command } from '../../storage/index.ts';

/** A restore drops sessions, and the restored cluster repeats the sweeps of data that is already invisible. */
const housekeeping: ReadonlySet<Command['kind']> = new Set([
  'addReads',
  'recordSize',
  'recordBackup',
  'raiseClusterVersion',
  'openSession',
  'closeSession',
  'sweepSessions',
  'clearDatabase',
  'reclaimRanges',
  'removeBlobs',
]);

export function changesData({ kind, command }: Entry): boolean {
  return (
    (kind === 'internal' || kind === 'normal') && !housekeeping.has(decodeCommand(command).kind)
  );
}

/** A membership change cannot wait: a new member starts from a snapshot, so as leader it would lack the entries. */
export function canWait(entries: readonly Entry[]): boolean {
  return entries.every((entry) => entry.kind !== 'config' && !changesData(entry));
}
