/**
 * Restores: `folders.ts`, `owner.ts` and `plan.ts` pick the archives, `source.ts` opens them, and `replay.ts` builds the state.
 * `load-choices.ts` and `floor.ts` decide how one database of it enters a cluster, and `load-database.ts` sends that database.
 */
export { loadDatabase, LoadLostError, type LoadSource } from './load-database.ts';
export { canContinue, chooseQuota, chooseSource, findDatabase, hasLimit } from './load-choices.ts';
export type { BegunLoad } from './load-choices.ts';
export { versionstampOf } from './floor.ts';
export { covers, findSpans, isBeyondLog, oneForEachGroup } from './folders.ts';
export type { Folder, Span } from './folders.ts';
export { findRecentEnd, planGoal } from './plan.ts';
export type { Goal } from './plan.ts';
export { findClockLead } from './clock-lead.ts';
export { objectsAfter, readLater, type AccessReport } from './read-later.ts';
export { rehearse } from './rehearse.ts';
export type { ReplayHash } from './rehearse.ts';
export { replay, replayOptions, replaySizes } from './replay.ts';
export type { ReplayJournal, RestoredState } from './replay.ts';
export { openFullArchive, readHeader, sourceOfArchive, sourceOfPlan, stepwise } from './source.ts';
export type { RestoreSource, SourceOptions } from './source.ts';
export {
  chooseOwner,
  isStandIn,
  numberOfDatabase,
  stampedIndexOf,
  withNewestDirectory,
} from './owner.ts';
export type { Sighting } from './owner.ts';
export { findDoubt, findStamp, hasOneLog } from './stamp-search.ts';
export { sight } from './sighting.ts';
