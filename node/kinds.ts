/** What each kind of node runs. See "Adding a background job" in docs/ARCHITECTURE.md. */
import type { TaskName } from '../base/scheduler.ts';

type NodeKind = 'member' | 'replica' | 'embedded' | 'salvaged';
type Row = Readonly<Record<NodeKind, boolean>>;

/** The scheduler gives no step to a task that the node does not run. */
// prettier-ignore
const tasks = {
  // These eight act only where the leader job `sweeps` runs. Elsewhere their steps only find the backlogs to report.
  expiry:            { member: true, replica: true, embedded: true, salvaged: true },
  sessions:          { member: true, replica: true, embedded: true, salvaged: true },
  queue_timers:      { member: true, replica: true, embedded: true, salvaged: true },
  dropped_databases: { member: true, replica: true, embedded: true, salvaged: true },
  blobs:             { member: true, replica: true, embedded: true, salvaged: true },
  ranges:            { member: true, replica: true, embedded: true, salvaged: true },
  indexes:           { member: true, replica: true, embedded: true, salvaged: true },
  quotas:            { member: true, replica: true, embedded: true, salvaged: true },
  usage:             { member: true, replica: true, embedded: true, salvaged: true },
  directory:         { member: true, replica: true, embedded: true, salvaged: true },
  moves:             { member: true, replica: true, embedded: true, salvaged: false },
  values:            { member: true, replica: true, embedded: true, salvaged: false },
  tables:            { member: true, replica: true, embedded: true, salvaged: false },
  log:               { member: true, replica: true, embedded: true, salvaged: true },
  history:           { member: true, replica: true, embedded: true, salvaged: true },
  held_files:        { member: true, replica: true, embedded: true, salvaged: true },
  scrub:             { member: true, replica: true, embedded: true, salvaged: false },
} as const satisfies Record<TaskName, Row>;

/** The list in leader-jobs.ts takes only these names, and wakes no job that the node does not run. */
// prettier-ignore
const leaderJobs = {
  versions: { member: true, replica: true, embedded: true, salvaged: true },
  // A salvage removes nothing, and a sweep could not get past a damaged record.
  sweeps:   { member: true, replica: true, embedded: true, salvaged: false },
  replicas: { member: true, replica: true, embedded: true, salvaged: true },
  regions:  { member: true, replica: true, embedded: true, salvaged: true },
  backup:   { member: true, replica: true, embedded: true, salvaged: false },
} as const satisfies Record<string, Row>;

/** The code that starts such work asks `Runs`. */
// prettier-ignore
const otherWork = {
  // Measures the databases although no caller has asked.
  usage_rounds:     { member: true,  replica: false, embedded: false, salvaged: false },
  read_reports:     { member: true,  replica: true,  embedded: false, salvaged: false },
  // Nobody can route around an embedded node, so it need not wake an idle disk.
  health_checks:    { member: true,  replica: true,  embedded: false, salvaged: true },
  healing:          { member: true,  replica: false, embedded: false, salvaged: false },
  record_repair:    { member: true,  replica: true,  embedded: true,  salvaged: false },
  // A snapshot of a salvaged state would silently lack the damaged records (S-19).
  copies_for_peers: { member: true,  replica: true,  embedded: true,  salvaged: false },
  // A process that is always short-lived has no other time to sweep.
  sweep_at_close:   { member: false, replica: false, embedded: true,  salvaged: false },
  shrinking:        { member: false, replica: false, embedded: true,  salvaged: false },
} as const satisfies Record<string, Row>;

const table = { ...tasks, ...leaderJobs, ...otherWork };

export type LeaderJobName = keyof typeof leaderJobs;
export type Runs = (job: keyof typeof table) => boolean;

/** A salvaged node is also of one of the other kinds, and runs only what both columns allow. */
export function runsOf(kind: Exclude<NodeKind, 'salvaged'>, isSalvaged: boolean): Runs {
  return (job) => table[job][kind] && (!isSalvaged || table[job].salvaged);
}
