/**
 * Moves data into and out of a database, as an ordinary client and in constant memory.
 *
 *   item                  entries and messages, which every format reads and writes in pages
 *   ndjson/, sqlite/      the file formats; `source` and `target` open files, streams and URLs
 *   json/, csv/           more file formats; documents/ has what they share, such as keys that the user names
 *   connect/, database    live servers: any that Deno can open, and Kvorum
 *   blobs                 blobs as entries, and back
 *   definitions           indexes and schedules as JSON
 *   indexes               index keys as entries
 *   import/               validates, batches and commits, and resumes where it was stopped
 *   sync/                 repeats an import, and writes only the differences
 *   verify/               compares a source with its copy, independently of sync/
 */
export { isBlobPart, readHeader } from './blobs.ts';
export { openDatabase, readDatabase, salvageOf } from './database.ts';
export type { Database } from './database.ts';
export { TransferError } from './errors.ts';
export { parseTimeField, withFieldExpiries, type ExpiryRule } from './expiry-rules.ts';
export { importItems, type Rewrites } from './import/import.ts';
export type { ImportCounts } from './import/marker.ts';
export { findStampedPrefixes, UnmappedKeysError } from './import/stamped-keys.ts';
export { formatOfName, type Format } from './format.ts';
export { encodings, type Source, type SourcePages } from './item.ts';
export { parseMetadata, type ConnectRequest } from './connect/metadata.ts';
export { recordImportTime } from './import-times.ts';
export { readIntact } from './salvage.ts';
export { Scratch } from './scratch.ts';
export { openFile, openStream } from './source.ts';
export { settingsBytesMax, sourceOf, type Account, type Settings } from './sync/account.ts';
export { indexOf, readLastPass, readOuterPass } from './sync/ledger.ts';
export { syncItems } from './sync/pass.ts';
export { Renewals } from './sync/renewals.ts';
export { encodeItems, isReplaceable, writeFile, writeStream } from './target.ts';
export { openUrl } from './url-source.ts';
export { verifyItems, type Verdict, type VerifyOptions } from './verify/verify.ts';
