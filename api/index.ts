/**
 * The contract between clients and servers: methods, errors, limits, and the messages of administration and status. It
 * has no I/O, and runs in any runtime. Each subfolder has its own index.
 */
export type * from './admin.ts';
export * from './catalog-search.ts';
export * from './continuous-backup.ts';
export * from './errors.ts';
export * from './groups.ts';
export * from './health.ts';
export * from './snapshot-progress.ts';
export * from './limits.ts';
export * from './methods.ts';
export * from './index-methods.ts';
export * from './queue-methods.ts';
export * from './peer-errors.ts';
export type * from './placement.ts';
export * from './message-states.ts';
export * from './queue-limits.ts';
export * from './schedule-runs.ts';
export * from './status-codec.ts';
export type * from './status.ts';
export * from './token-kinds.ts';
export * from './traffic.ts';
export * as limits from './limits.ts';
export * as queueLimits from './queue-limits.ts';
export { isOrderingKey, orderedSuffix, orderingKeyRule, wireTopicOf } from './ordering-key.ts';
