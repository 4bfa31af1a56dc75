/**
 * The KV data model: commands, keys, records, selectors and versionstamps. Clients bundle this folder, so it imports
 * nothing else from storage/kv.
 */
export type { Expiry, Mutation, Value } from './command.ts';
export { defaultDatabaseId } from './database-id.ts';
export { decodeKey, encodeKey, validateKey } from './key-codec.ts';
export type { KeyPart } from './key-codec.ts';
export { encodeCursor, resolveSelector, selectorOfRange } from './selector.ts';
export { formatVersionstamp, versionstampAt, versionstampsUpTo } from './versionstamp.ts';
export { latestClusterVersion } from './version.ts';
export { inlineBlob, inlineChunkKeys, uploadedBlob } from './blob.ts';
export { encodeLoadAction } from './catalog-load.ts';
