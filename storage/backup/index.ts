/**
 * Backups. An archive is a full backup or a log segment; a repository is a store of archives.
 *
 * - format/  the bytes of an archive, and its encryption (docs/internals/backup-format.md)
 * - stores/  directories and S3
 *
 * The libraries for S3 and age are loaded on first use.
 */
export { BackupError } from './errors.ts';
export type { Bytes } from './format/byte-reader.ts';
export { encrypt, generateKey, isIdentity, isRecipient } from './format/encryption.ts';
export { findUnsaved } from './format/group-header.ts';
export type { GroupHeader, GroupLabel } from './format/group-header.ts';
export type { ArchiveHeader } from './format/header.ts';
export { openArchive, relayArchive } from './format/read-archive.ts';
export { openFullBackup } from './full-backup.ts';
export type { FullBackup } from './full-backup.ts';
export { findHistories, latestTimeOf } from './histories.ts';
export type { Histories, History } from './histories.ts';
export { findIntervals } from './intervals.ts';
export type { Interval, RestorePlan } from './intervals.ts';
export {
  byCluster,
  listRepository,
  nameOfArchive,
  putLabel,
  readRepository,
} from './repository.ts';
export type { Repository, RepositoryObject } from './repository.ts';
export { openLocation, requireReplaceable } from './stores/location.ts';
export type { Location } from './stores/location.ts';
export { findDirectoryRisks, isSharedByRoot } from './stores/risks.ts';
export type { Store } from './stores/store.ts';
export { verifyArchive, verifyRepository } from './verify.ts';
