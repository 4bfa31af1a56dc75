/**
 * Backups. An archive is a full backup or a log segment; a repository is a store of archives.
 *
 * - format/  the bytes of an archive, and its encryption (docs/internals/backup-format.md)
 * - stores/  directories and S3
 * - kept/    the large full backups that a node keeps ready, so that they can continue
 * - uploads/ storing those piece by piece
 *
 * The libraries for S3 and age are loaded on first use.
 */
export { checkCompleteness } from './completeness.ts';
export { BackupError, hasCode } from './errors.ts';
export type { Bytes } from './format/byte-reader.ts';
export { encrypt, generateKey, isIdentity, isRecipient } from './format/encryption.ts';
export { findUnsaved } from './format/group-header.ts';
export type { GroupHeader, GroupLabel } from './format/group-header.ts';
export type { ArchiveHeader } from './format/header.ts';
export { decodePosition, openArchive, relayArchive } from './format/read-archive.ts';
export { openFullBackup } from './full-backup.ts';
export type { FullBackup } from './full-backup.ts';
export { holdsEncrypted } from './holds-encrypted.ts';
export { findHistories, latestTimeOf } from './histories.ts';
export type { Histories, History } from './histories.ts';
export { findIntervals } from './intervals.ts';
export type { Interval, RestorePlan } from './intervals.ts';
export {
  byCluster,
  folderOf,
  isContinuousFull,
  lacksPieces,
  listRepository,
  nameOfArchive,
  parseName,
  putLabel,
  readRepository,
} from './repository.ts';
export type { Repository, RepositoryObject } from './repository.ts';
export { isUrl, openLocation, requireReplaceable } from './stores/location.ts';
export type { Location } from './stores/location.ts';
export { findDirectoryRisks, isSharedByRoot } from './stores/risks.ts';
export type { Store, StoredParts, Upload } from './stores/store.ts';
export { verifyArchive, verifyRepository } from './verify.ts';
export { ByteReader, joined, readHead } from './format/byte-reader.ts';
export { decodeHeader, encodeHeader, Fields } from './format/header.ts';
export type { KeptBackup } from './kept/kept-backup.ts';
export { KeptBackups } from './kept/kept-backups.ts';
export { readStored } from './uploads/pieces.ts';
export {
  completeUpload,
  hasObject,
  listUnfinished,
  openUpload,
  putMarker,
  removeUpload,
  unfinishedOf,
} from './uploads/upload.ts';
export type { Unfinished } from './uploads/upload.ts';
export { crcAt } from './format/frames.ts';
export type { ArchivePosition } from './format/read-archive.ts';
