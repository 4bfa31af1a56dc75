/** The readable entries of a Raft log, whether the log is intact, damaged or missing. Changes no file. */
import { asLogIndex } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Entry } from '../../raft/index.ts';
import type { Disk } from '../disk/disk.ts';
import { CorruptionError, UnknownFormatError } from '../errors.ts';
import { findOwner, logDirectory } from '../identity/identity.ts';
import { DamagedLog } from '../wal/damaged-log.ts';
import { openReadOnlyLog } from '../wal/read-only-log.ts';

const readBytesMax = 256 * 1024;

type Position = { readonly index: number; readonly term: number };

type Source = {
  readonly lastIndex: number;
  /** False if damage may hide entries after `lastIndex`. */
  readonly isEndKnown: boolean;
  readonly termAt: (index: number) => number | undefined;
  /** Returns no entry if the entry at `index` is lost. */
  readonly read: (index: number) => readonly Entry[];
  readonly close: () => Promise<void>;
};

export class SalvagedLog {
  readonly lastIndex: number;
  readonly #source: Source | undefined;

  private constructor(source: Source | undefined) {
    this.lastIndex = source?.lastIndex ?? 0;
    this.#source = source;
  }

  /** `directory` is the data directory. */
  static async open(
    directory: string,
    deps: { readonly disk: Disk; readonly clock: Clock },
  ): Promise<SalvagedLog> {
    const owner = await findOwner(directory, deps.disk);
    if (owner === undefined) return new SalvagedLog(undefined);
    try {
      const log = await openReadOnlyLog(logDirectory(directory), owner, deps);
      return new SalvagedLog({
        ...log,
        isEndKnown: true,
        termAt: (index) => log.termAt(asLogIndex(index)),
        read: (index) => log.entriesFrom(asLogIndex(index), readBytesMax),
      });
    } catch (error) {
      if (!(error instanceof CorruptionError) || error instanceof UnknownFormatError) throw error;
    }
    const log = await DamagedLog.scan(logDirectory(directory), owner, deps);
    return new SalvagedLog(
      log && {
        lastIndex: log.outline.lastIndex,
        isEndKnown: log.isProven,
        termAt: (index) => log.outline.findId(index)?.term,
        read: (index) => log.entriesFrom(index, readBytesMax),
        close: async () => await log.close(),
      },
    );
  }

  /** Yields the entries that continue a state, up to the first lost entry. Later entries may depend on that entry. */
  *entriesAfter({ index, term }: Position): Generator<readonly Entry[]> {
    if (this.#source?.termAt(index) !== term) return;
    for (let next = index + 1; next <= this.lastIndex;) {
      const entries = this.#source.read(next);
      if (entries.length === 0) return;
      yield entries;
      next += entries.length;
    }
  }

  hasAllAfter(position: Position): boolean {
    let { index } = position;
    for (const { length } of this.entriesAfter(position)) index += length;
    return index > 0 && index === this.lastIndex && this.endsBy(index);
  }

  /** Returns true if the log had no entry after `index`. */
  endsBy(index: number): boolean {
    return this.#source?.isEndKnown === true && this.lastIndex <= index;
  }

  async close(): Promise<void> {
    await this.#source?.close();
  }
}

/** Names a log time in a note. */
export function describeTime(now = 0): string {
  return now === 0 ? 'an unknown time' : new Date(now).toISOString();
}
