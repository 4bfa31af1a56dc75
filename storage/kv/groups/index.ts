/** What the services of groups need of the state machine. */
export * as groupWire from '../../../protos/gen/groups.ts';
export { readPage } from '../scan/pager.ts';
export type { RecordPage } from '../scan/pager.ts';
export type { ChangedKeys } from './changed-keys.ts';
export { isAliasKey } from '../blobs/blob-record.ts';
export {
  blobKeyOfChunk,
  chunkKeysOf,
  DatabaseRecords,
  isCompared,
  measurePage,
} from './database-records.ts';
export { takesDatabases } from './directory-changes.ts';
export type { DirectoryReads } from '../directory/directory.ts';
export { groupNumbersMax } from './group-ids.ts';
export {
  decodeMessage,
  digestWrites,
  directoryPrefixes,
  fromStoredRecords,
  groupRecordOf,
  locationRecordOf,
  locationsIn,
  toStoredRecords,
} from '../directory/group-records.ts';
export { awaitsRestore, forcedEpochs } from './lost-database.ts';
export { provesStale } from './fence.ts';
export {
  deriveNumber,
  forkedAtMs,
  generationOf,
  hasWritten,
  isNewerGroup,
  ownedEpochOf,
} from '../directory/history.ts';
export { decodeDatabase, decodeToken } from '../catalog/catalog-record.ts';
export { databaseKey, databasesPrefix, dropOrderKey, tokensPrefix } from '../model/keyspace.ts';
export { acquiredIn, isCompleteCopy, isServed, neverHeld } from '../directory/ownership.ts';
export type { Ownership } from '../directory/ownership.ts';
export { keyInSlot, recordsInSlot } from './slot-change.ts';
export type { SlotChange } from './slot-change.ts';
