/** Reads the log of a stopped node without changing its files, which `Wal.open` would. */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { LogIndex, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Entry, EntryId, StoredState } from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { readHint } from './durable-hint.ts';
import { readEntries } from './entry-reader.ts';
import { recoverLog } from './recovery.ts';
import type { LogOwner } from './segment-header.ts';

export type ReadOnlyLog = StoredState & {
  /** The position before the first entry. */
  readonly base: EntryId;
  readonly lastIndex: LogIndex;
  readonly termAt: (index: LogIndex) => Term | undefined;
  /** Returns at least one entry from `start` on, and more as far as `bytesMax` allows. */
  readonly entriesFrom: (start: LogIndex, bytesMax: number) => readonly Entry[];
  readonly close: () => Promise<void>;
};

/** Rejects as `Wal.open` does. */
export async function openReadOnlyLog(
  directory: string,
  owner: LogOwner,
  deps: { readonly disk: Disk; readonly clock: Clock },
): Promise<ReadOnlyLog> {
  const hintedFrame = await readHint(deps.disk, directory, owner);
  const log = await recoverLog({ directory, owner, hintedFrame }, deps);
  const { base, index, hardState, memberships } = log;
  const files = new Map(log.segments.map(({ header, file }) => [header.number, file]));
  const getFile = (segment: number): DiskFile => {
    const file = files.get(segment);
    invariant(file !== undefined, 'the index names a segment that is not open');
    return file;
  };
  return {
    base,
    hardState,
    memberships,
    lastIndex: asLogIndex(index.lastIndex),
    termAt: (at) => {
      const term = at === base.index ? base.term : index.findTerm(at);
      return term === undefined ? undefined : asTerm(term);
    },
    entriesFrom: (start, bytesMax) =>
      readEntries({ index, getFile }, { start, end: index.lastIndex + 1, bytesMax }),
    close: async () => {
      for (const file of [...files.values(), ...log.superseded]) await file.close();
    },
  };
}
