/**
 * `kvorum chaos`: runs a cluster of real processes under a workload, injects faults, and checks the recorded history.
 * Faults act on processes, links, disks and clocks, never on what clients record. run.ts is the entry point.
 *   cluster/   node processes, and proxies for the links between them
 *   faults/    the faults; schedule.ts decides their order
 *   workload/  clients that generate load and record results
 *   database-load.ts  one database's workload and calls
 *   moves.ts, mover.ts  move the databases of a run with groups
 *   backup.ts  continuous backup during a run, and restores after it
 *   monitor.ts, health-probes.ts, stalls.ts  observe the cluster, its health reports and the runner itself
 *   checks/    checkers of those results
 *   report/    the HTML report
 */
export { portsOfRun } from './cluster/testbed.ts';
export { writeArtifacts } from './artifacts.ts';
export { faultKinds, parseFaultKinds } from './faults/catalog.ts';
export type { ChaosRecord } from './record.ts';
export { runChaos } from './run.ts';
export { verdictOf } from './verdict.ts';
