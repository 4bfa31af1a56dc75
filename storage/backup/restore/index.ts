/** Restores: `plan.ts` picks the archives, `source.ts` opens them, `replay.ts` builds the state, `load-database.ts` sends it. */
export { loadDatabase, LoadLostError, type LoadMark } from './load-database.ts';
export { findRecentEnd, planGoal } from './plan.ts';
export type { Goal } from './plan.ts';
export { findClockLead } from './clock-lead.ts';
export { rehearse } from './rehearse.ts';
export type { ReplayHash } from './rehearse.ts';
export { replay, replayOptions, replaySizes } from './replay.ts';
export type { ReplayJournal, RestoredState } from './replay.ts';
export { openFullArchive, readHeader, sourceOfArchive, sourceOfPlan, stepwise } from './source.ts';
export type { RestoreSource, SourceOptions } from './source.ts';
export { chooseOwner, numberOfDatabase, stampedIndexOf, withNewestDirectory } from './owner.ts';
export type { Sighting } from './owner.ts';
export { findStamp, hasOneLog } from './stamp-search.ts';
