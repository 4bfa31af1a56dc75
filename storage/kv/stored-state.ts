/** Loads what a state keeps in memory from the engine's last checkpoint. */
import { asLogIndex, asTerm, asWallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import type { EngineDirectory } from '../engine/engine-directory.ts';
import { retryingEngine } from '../engine/retrying-engine.ts';
import { CorruptionError } from '../errors.ts';
import { ApplyJournal } from './memtable/apply-journal.ts';
import { OwnerFilter } from './blobs/owner-filter.ts';
import { Catalog } from './catalog/catalog.ts';
import { ChangeLog } from './changes/change-log.ts';
import type { ChangeLogOptions } from './changes/change-log.ts';
import { dropChunks } from './changes/change-chunks.ts';
import { CheckedEngine } from './checked-engine.ts';
import type { RecordRepairs } from './checked-engine.ts';
import type { Salvage } from './salvage.ts';
import type { CheckpointMark } from './memtable/checkpoint-mark.ts';
import { decodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import { ClusterVersion } from './cluster-version.ts';
import type { ExecutorState } from './executor.ts';
import { Indexes } from './indexes/indexes.ts';
import { DeletedRanges } from './ranges/deleted-ranges.ts';
import { readCount } from './scan/engine-scan.ts';
import type { KeyText } from './model/keyspace.ts';
import {
  bytesOfText,
  metaAppliedKey,
  metaBlobsKey,
  metaExpiringKey,
  metaIdempotencyKey,
} from './model/keyspace.ts';
import { OpenViews } from './read/open-views.ts';
import type { RecordText } from './model/record.ts';
import { SessionIndex } from './session/session-index.ts';
import { readSessionIndex } from './session/sessions.ts';
import { emptyHash } from './state-hash.ts';
import { KnownSizes } from './usage/known-sizes.ts';
import { UsageLedger } from './usage/ledger.ts';

export type StoredStateOptions = ChangeLogOptions & {
  /** Opens a damaged state for export. Skips repair and migration, which would fail on the damage. */
  readonly toleratesDamage?: boolean;
};

export type StoredStateDeps = {
  /** Its engine holds an exact prefix of the log. */
  readonly directory: EngineDirectory;
  readonly clock: Clock;
  readonly logger: Logger;
  /** If absent, a full disk fails a write. */
  readonly room?: DiskRoom | undefined;
  readonly repairs?: RecordRepairs;
  readonly salvage?: Salvage | undefined;
};

export type StoredState = ExecutorState & {
  readonly engine: CheckedEngine;
  readonly mark: CheckpointMark;
  readonly journal: ApplyJournal;
  readonly changeLog: ChangeLog;
  readonly views: OpenViews;
  readonly sizes: KnownSizes;
};

const initialMark: CheckpointMark = {
  index: asLogIndex(0),
  term: asTerm(0),
  now: asWallMs(0),
  hash: emptyHash,
};

/** `findRecent` looks up a large value's alias in the memtables. It is not called before this function returns. */
export async function loadStoredState(
  options: StoredStateOptions,
  deps: StoredStateDeps,
  findRecent: (alias: KeyText) => RecordText | undefined,
): Promise<StoredState> {
  const { room, clock, directory } = deps;
  const views = new OpenViews();
  const endViews = (): void => views.endAll('the state was reopened after the disk was full');
  const engine = new CheckedEngine(
    room === undefined
      ? directory.engine
      : retryingEngine(directory.engine, { room, clock, endViews }),
    metaAppliedKey,
    { repairs: deps.repairs, skip: deps.salvage?.skip },
  );
  const text = engine.get(metaAppliedKey);
  const mark = text === undefined ? initialMark : decodeCheckpointMark(bytesOfText(text));
  const version = new ClusterVersion((key) => engine.get(key));
  const salvageWith =
    <T>(empty: T) =>
    (error: unknown): T => {
      if (options.toleratesDamage !== true || !(error instanceof CorruptionError)) throw error;
      deps.logger.warn(
        { err: error },
        'salvaging: ignored a damaged journal, session or usage record',
      );
      return empty;
    };
  const journal = await ApplyJournal.open(engine, mark.index).catch(
    salvageWith(ApplyJournal.empty()),
  );
  const sessionIndex = await readSessionIndex(engine).catch(salvageWith(new SessionIndex()));
  // Never salvaged: without its admin token the node would accept unauthenticated clients.
  const catalog = await Catalog.read(engine);
  const sources = { findRecent, stored: directory.engine, checked: engine, logger: deps.logger };
  const stored = { engine, files: directory.files, sources };
  const changeLog = await ChangeLog.open(options, stored, mark).catch(async (error: unknown) => {
    if (!(error instanceof CorruptionError)) throw error;
    // The change log holds only history. Readers see it as compacted, as after a snapshot.
    deps.logger.warn({ err: error }, 'dropped the damaged change log');
    await dropChunks(deps.directory.engine);
    await deps.directory.syncNames();
    return await ChangeLog.open(options, stored, mark);
  });
  const blobCount = readCount(engine, metaBlobsKey, 'blobs');
  return {
    engine,
    mark,
    version,
    journal,
    sessionIndex,
    catalog,
    changeLog,
    views,
    sizes: await KnownSizes.read(engine, catalog, mark.index),
    deletedRanges: await DeletedRanges.read(engine),
    indexes: await Indexes.read(engine),
    usage: await UsageLedger.read(engine, catalog, version.current).catch(
      salvageWith(new UsageLedger(catalog)),
    ),
    expiringCount: readCount(engine, metaExpiringKey, 'entries that expire'),
    idempotencyCount: readCount(engine, metaIdempotencyKey, 'idempotency keys'),
    blobCount,
    // A salvage's scan passes over damaged records.
    ownerFilter:
      options.toleratesDamage === true ? undefined : await OwnerFilter.read(engine, blobCount),
  };
}
