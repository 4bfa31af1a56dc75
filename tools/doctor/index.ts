/**
 * Judges a cluster by what its nodes report, for `kvorum status`, `kvorum doctor` and the console.
 *
 *   cluster-view   asks every node for its status, and combines the responses
 *   group-views    does that for each Raft group
 *   examine        adds what each group hears from the others, and the findings; all else is pure
 *   waiting        recognizes a node that runs, but has no status yet
 *   health         the state and lag of each member, and the health of the whole
 *   regions        the members by region and zone, their round trips, and whose loss is survived
 *   distances      what those round trips mean for writes and the election timeout
 *   safe-to-stop   whether writes go on without a member
 *   diagnose       runs the checks in checks/, and orders their findings
 */
export {
  explainMissingLeader,
  isCutOff,
  isVoter,
  viewCluster,
  waitingNodesOf,
} from './cluster-view.ts';
export type { ClusterView, MemberView } from './cluster-view.ts';
export { checkBackupTarget, explainUnchecked } from './checks/backup-target.ts';
export { checkDeadLetters } from './checks/dead-letters.ts';
export { checkFailedJobs } from './checks/failed-jobs.ts';
export { checkGroups } from './checks/groups.ts';
export { checkHeldJobs, describeHeldJobs, releaseCommandOf } from './checks/held-jobs.ts';
export type { HeldJobs } from './checks/held-jobs.ts';
export { checkRestore, type RestoreRecord } from './checks/restore.ts';
export { checkSchedules } from './checks/schedules.ts';
export { diagnoseGroups } from './diagnose-groups.ts';
export { bySeverity, diagnose } from './diagnose.ts';
export {
  describeRoundTrip,
  findUnworkableTimeout,
  roundTripMsOf,
  writeCostOf,
} from './distances.ts';
export type { WriteCost } from './distances.ts';
export { bestInformed, examine } from './examine.ts';
export type { Examination, ListGroups } from './examine.ts';
export type { Diagnosis, Finding } from './finding.ts';
export { explainPlan, formatMs, listSome } from './format.ts';
export { viewGroups } from './group-views.ts';
export type { GroupView, GroupViews } from './group-views.ts';
export {
  backupOf,
  describeHealth,
  describePendingChanges,
  describeUpgrade,
  isBlocked,
  knownMatchIndex,
  lagOf,
  stateOf,
  warningsOf,
} from './health.ts';
export { describeSurvival, geographyOf, locationOf } from './regions.ts';
export type { Geography } from './regions.ts';
export { checkStop } from './safe-to-stop.ts';
export type { StopVerdict } from './safe-to-stop.ts';
export { describeWait, describeWaits } from './waiting.ts';
