/** The data model that clients and servers share. storage/kv/model has the log commands and the stored forms. */
export * from './atomic.ts';
export type * from './backup.ts';
export * from './blob.ts';
export * from './catalog.ts';
export * from './database-id.ts';
export * from './index-definition.ts';
export * from './index-limits.ts';
export * from './index-selection.ts';
export * from './issuer.ts';
export * from './key-codec.ts';
export * from './load.ts';
export * from './selector.ts';
export type * from './usage.ts';
export { resultAllowanceOf } from './usage.ts';
export * from './version.ts';
export * from './versionstamp.ts';
export * from './index-errors.ts';
export { isTopic } from './topic.ts';
