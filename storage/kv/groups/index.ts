/** What the services of groups need of the state machine. */
export * as groupWire from '../../../protos/gen/groups.ts';
export { readPage } from '../records/pager.ts';
export type { RecordPage } from '../records/pager.ts';
export type { ChangedKeys } from './changed-keys.ts';
export { chunkKeysOf, DatabaseRecords, isCompared } from './database-records.ts';
export { takesDatabases } from './directory-changes.ts';
export type { DirectoryReads } from './directory.ts';
export { groupNumbersMax } from './group-ids.ts';
export {
  digestWrites,
  directoryPrefixes,
  fromStoredRecords,
  toStoredRecords,
} from './group-records.ts';
export { isServed, neverHeld } from './holding.ts';
export type { Holding } from './holding.ts';
