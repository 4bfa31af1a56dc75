/**
 * What a node keeps on disk: its identity, the Raft log and the state machine. Entries below the log's base survive
 * only in the state machine. docs/internals/formats.md specifies the bytes.
 *
 * - disk/    the file system interface; the only user of `node:fs`
 * - wal/     the write-ahead log: segments, frames, recovery
 * - engine/  an ordered byte map: LevelDB, or memory for tests
 * - compaction/  gives back the space of deleted data
 * - salvage/  builds a new state from what is readable of the last copy
 * - identity/, space/, repair/  the small files about the node; the disk budget; the scrub, and what follows damage
 * - kv/      the state machine; start at state-machine.ts. kv/model has the commands and the stored forms.
 *
 * The files here lock and open a data directory, and reconcile log and state machine.
 */
export type { Disk, DiskFile, DiskSpace } from './disk/disk.ts';
export { replaceFile } from './disk/replace-file.ts';
export { lockDirectory } from './directory-lock.ts';
export { MemoryDisk } from './disk/memory-disk.ts';
export { NodeDisk, realPathOf } from './disk/node-disk.ts';
export { PinnedDisk } from './disk/pinned-disk.ts';
export { readUnlessUnreadable } from './disk/unreadable.ts';
export { makePrivate } from './disk/private-directory.ts';
export { idOfSharedToken } from './kv/catalog/catalog-record.ts';
export { fileTokenLabels, portLock } from './kv/catalog/node-tokens.ts';
export { readFileTokens, storeFileTokens } from './identity/stored-file-tokens.ts';
export type { FileTokenHashes } from './identity/stored-file-tokens.ts';
export { Compactor } from './compaction/compactor.ts';
export { DiskRoom } from './space/disk-room.ts';
export { budgetForData, type DiskBudget } from './space/disk-budget.ts';
export { DiskMonitor } from './space/disk-monitor.ts';
export {
  CorruptionError,
  IoError,
  isUnderRepair,
  LockedError,
  UnknownFormatError,
  DamagedLogError,
  OutdatedStateError,
  UnreadableError,
  UnrepairableError,
  ViewEndedError,
  WrongOwnerError,
} from './errors.ts';
export { readBootstrapRecord, storeBootstrapRecord } from './identity/bootstrap-record.ts';
export {
  adoptCluster,
  findOwner,
  logDirectory,
  openIdentity,
  stateDirectory,
} from './identity/identity.ts';
export type { Identity } from './identity/identity.ts';
export { SpoolFiles } from './wal/spool-files.ts';
export { openStores } from './open-stores.ts';
export type { OpenStores } from './open-stores.ts';
export { readPeerStarts, storePeerStarts } from './identity/peer-starts.ts';
export type { PeerStart, PeerStarts } from './identity/peer-starts.ts';
export { otherVoters } from './reconcile.ts';
export { RecordRepair } from './kv/record-repair.ts';
export type { RecordCopy } from './kv/record-repair.ts';
export { Losses } from './salvage/losses.ts';
export { salvageState } from './salvage/salvage-state.ts';
export { repairTables } from './repair/table-repair.ts';
export {
  findRebuildSources,
  finishDroppingState,
  isSalvaging,
  isStateDamage,
  listDamagedStates,
  setStateAside,
} from './repair/repair.ts';
export {
  beginSwap,
  discardRecoveryWork,
  finishSwap,
  isSuperseded,
  isSwapping,
  keptDirectory,
  markSuperseded,
  moveClusterFiles,
  readRecoveryRecord,
  recoveryWorkDirectory,
  requireStartable,
  storeRecoveryRecord,
  supersededError,
} from './repair/recovery-files.ts';
export type { RecoveryRecord } from './repair/recovery-files.ts';
export { readIdentity } from './identity/identity.ts';
export { openReadOnlyLog } from './wal/read-only-log.ts';
export type { ReadOnlyLog } from './wal/read-only-log.ts';
export { Scrub } from './repair/scrub.ts';
export {
  ENTRY_FIELDS_BYTES,
  entryChecksum,
  findEntryKind,
  writeEntryFields,
} from './wal/entry-checksum.ts';
export { readU64 } from './wal/u64.ts';
export { formatDigest } from './kv/digest.ts';
export type { CheckpointMark } from './kv/memtable/checkpoint-mark.ts';
export { decodeChunk, encodeRecords } from './kv/snapshot/snapshot-format.ts';
export type { StagedSnapshot } from './kv/snapshot/staging-sink.ts';
export type { SnapshotRecord } from './kv/snapshot/snapshot-format.ts';
export { fetchesAtOnceMax } from './engine/engine.ts';
export type { Engine, EngineSnapshot, EngineWrite } from './engine/engine.ts';
export { Generations } from './engine/generations.ts';
export { openFilesWithin, stateDescriptorsWithin } from './engine/open-files.ts';
export { measureLargeEngine } from './engine/engine-size.ts';
export { checkLevelFiles } from './engine/level-files.ts';
export { requireLevelClosed } from './engine/level-lock.ts';
export { measureLiveBytes } from './compaction/live-bytes.ts';
export { collectValueGarbage } from './compaction/value-garbage.ts';
export { isValueFile } from './engine/value-log/value-files.ts';
export { openDiskEngine } from './engine/value-log/value-log-engine.ts';
export { MemoryEngine } from './engine/memory-engine.ts';
export type { BackupProgress, BackupState } from './kv/model/backup.ts';
export { isUuid } from './kv/catalog/catalog-codec.ts';
export type { Token } from './kv/catalog/catalog-record.ts';
export { hasKeys, issuerLimits } from './kv/catalog/issuers.ts';
export type { SigningKey, StoredIssuer } from './kv/catalog/key-ring.ts';
export { changesAccess, changesKeyRing } from './kv/model/catalog-command.ts';
export { deriveNumber } from './kv/directory/history.ts';
export { defaultDatabaseName } from './kv/catalog/catalog.ts';
export { ChangeCursor, type ChangeSource } from './kv/directory/change-journal.ts';
export type { CatalogReads } from './kv/catalog/catalog.ts';
export type { Slots } from './kv/catalog/slots.ts';
export type { ChangeReads, ChangesRead } from './kv/changes/change-log.ts';
export type { ChangeRange, CommittedChanges, SlotRange } from './kv/changes/change-range.ts';
export {
  decodeCommand,
  readingOf,
  decodeCommandResult,
  encodeCommand,
  encodeCommandResult,
} from './kv/command-codec.ts';
export { KvStateMachine, stateMachineDefaults } from './kv/state-machine.ts';
export { floorAbove, jump, noJumps, readClock } from './kv/jumps.ts';
export { stampOfPoint } from './kv/backup/point-stamp.ts';
export { detachState, foundState, hasState, writeState } from './kv/seeded-state.ts';
export { isNoSpace } from './disk/no-space.ts';
export { LaterAccess, type AccessChanges } from './kv/later-access.ts';
export { shiftDeadlines } from './kv/load/shift-deadlines.ts';
export { findLoadProblem } from './kv/load/load-checks.ts';
export { decodeLoadAction } from './kv/load/load-codec.ts';
export { findLoadShortage, measureDatabase } from './kv/load/load-space.ts';
export { oldVersions } from './kv/model/old-versions.ts';
export { versionToLoad } from './kv/load/load-version.ts';
export {
  countOverdue,
  findQueuedJobs,
  type QueuedJobs,
  readForLoad,
  type LoadOptions,
  type LoadPart,
} from './kv/load/load-source.ts';
export type { EngineDirectory } from './engine/engine-directory.ts';
export { recordKinds } from './kv/records/kinds.ts';
export { keysPerRange } from './kv/ranges/reclaim.ts';
export { startSweepers } from './kv/sweepers.ts';
export type {
  Applied,
  AtomicCommand,
  ClientCommand,
  Command,
  CommandResult,
  InternalCommand,
  SessionRefusal,
} from './kv/model/command.ts';
export {
  bytesOfText,
  firstSlot,
  isReplicatedKey,
  textOfBytes,
  userDataPrefix,
} from './kv/model/keyspace.ts';
export { QueueChanges } from './kv/queue/queue-changes.ts';
export type { QueueChange } from './kv/queue/queue-changes.ts';
export type { QueueCommand } from './kv/model/queue-command.ts';
export {
  decodeDelivery,
  decodeQueueKey,
  encodeDelivery,
  commitIndexOf,
  isHeldKey,
  isTopic,
  messagesRange,
  queueNameOf,
} from './kv/queue/queue-keys.ts';
export type { Delivery, QueueName } from './kv/queue/queue-keys.ts';
export {
  findSlotWithQueues,
  readAllMessages,
  readDeadLetters,
  readLastDeathMs,
  readHeldMessages,
  readMessages,
  readSummaries,
} from './kv/queue/queue-reader.ts';
export type { PageOf, StoredMessage } from './kv/queue/queue-reader.ts';
export {
  attemptsOfMessage,
  decodeQueuedMessage,
  isLastAttempt,
  isRunMessage,
  leaseOfMessage,
} from './kv/queue/queued-message.ts';
export type { QueuedMessage } from './kv/queue/queued-message.ts';
export type { Schedule, ScheduleCommand, ScheduleResult } from './kv/model/schedule.ts';
export type { IndexCommand } from './kv/model/index-command.ts';
export {
  findChangeProblem,
  findCommandProblem,
  findDirectoryProblem,
  versionOfChange,
} from './kv/commands/command-checks.ts';
export { findScheduleProblem, findZoneProblem, parseTiming } from './kv/schedule/cron.ts';
export { readRuns } from './kv/queue/run-record.ts';
export { findImportRecordProblem, readImportRecord } from './kv/import-records.ts';
export { emptyHold, isHeldBack, readHold, type Hold } from './kv/queue/hold-record.ts';
export { encodeSchedule, readSchedules, type StoredSchedule } from './kv/queue/schedule-record.ts';
export type { EncodedList, ListLimit } from './kv/read/list-cache.ts';
export type { ListEncoding } from './kv/read/list-page.ts';
export type { EncodedRange, KeyRange, ReadView } from './kv/read/reader.ts';
export { Miss } from './kv/read/cold-reads.ts';
export type { VerifiedPage } from './kv/indexes/verify.ts';
export type { StoredIndex } from './kv/indexes/index-record.ts';
export type { CommandCheck } from './kv/model/command.ts';
export {
  bytesOfCheck,
  countCheckOf,
  hasRangeChecks,
  isCountCheck,
  matchRange,
  rangeCheckOf,
  untouchedCheckOf,
} from './kv/model/checked-range.ts';
export type { Contender } from './kv/range-checks/contender.ts';
export type { TrackedCheck } from './kv/range-checks/tracked-range.ts';
export type { Touches } from './kv/touches/touches.ts';
export { Footprint } from './kv/touches/footprint.ts';
export { UnappliedEntries } from './kv/touches/unapplied-entries.ts';
export type { UnappliedWindow } from './kv/touches/unapplied-entries.ts';
export {
  decodeRecord,
  encodeRecord,
  recordEncodingNumber,
  recordExpiresAt,
  recordValueBytes,
  recordVersionstamp,
  writeRecordValue,
  writeRecordVersionstamp,
} from './kv/model/record.ts';
export type { StoredEntry } from './kv/model/record.ts';
export { WatchedKeys } from './kv/changes/watched-keys.ts';
export type { KeyWatch } from './kv/changes/watched-keys.ts';
export type { PageWatch, WatchedPages } from './kv/changes/watched-pages.ts';
export { WatchedRanges } from './kv/changes/watched-ranges.ts';
export type { Origin } from './kv/model/origin.ts';
export { countOfListed, pagesOf, type ListedEntry, type RangeScan } from './kv/scan/range-scan.ts';
export { findViewedBlob, type ViewedBlob } from './kv/blobs/view-blobs.ts';
export { isBlobRecordKey } from './kv/blobs/blob-record.ts';
export { readInlineCommit } from './kv/blobs/inline-commit.ts';
export { encodeBlobHeader, readInlineBlobSize, readUploadedBlobSize } from './kv/model/blob.ts';
export type { BlobCommand, BlobOutcome } from './kv/model/blob.ts';
export { clusterVersionOf, costOf, storesMore } from './kv/commands/table.ts';
export type { StoredBlob } from './kv/state-queries.ts';
export { MassDeletion } from './compaction/mass-deletion.ts';
export { shippedIndexIn } from './kv/backup/backup-codec.ts';
export { readStoredTimeout, storeTimeout } from './identity/stored-timeout.ts';
export { readNote, storeNote } from './identity/member-notes.ts';
export {
  finishSetAside,
  listSetAside,
  maySetAside,
  pruneSetAside,
  setAside,
  setAsideMax,
} from './repair/set-aside.ts';
export { UsageMeter } from './kv/usage-meter.ts';
export * from './kv/groups/index.ts';
export type { Writes } from './kv/effects.ts';
export type { CatalogResult } from './kv/model/catalog-command.ts';
export { DamagedLog } from './wal/damaged-log.ts';
export { repairLog } from './wal/log-repair.ts';
export type { LogPart } from './wal/outline.ts';
export {
  countCrashes,
  forgetCrashes,
  isStateSuspect,
  setStateSuspect,
} from './repair/crash-count.ts';
export type { RebuildSources } from './repair/repair.ts';
export { hasAllResults } from './kv/load/load-results.ts';
export { inheritResults, readEarlierResults } from './kv/results/inherited.ts';
export { callerOf } from './kv/results/result-record.ts';
export { keyInSpace, recordsInSpace } from './kv/results/space-change.ts';
export type { ResultSpace } from './kv/catalog/result-spaces.ts';
export { replayEntries } from './kv/prefetch/replay.ts';
export { levelFreezer, type EngineFreezer } from './engine/frozen/frozen-engine.ts';
export { cursorAfter, firstCursor, type BackupCursor } from './kv/snapshot/database-backup.ts';
export { openFrozenRecords, type FrozenRecords } from './kv/snapshot/frozen-records.ts';
export { decodeSealedText, encodeSealedText } from './sealed-text.ts';
