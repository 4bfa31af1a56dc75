/**
 * The deterministic simulator: real nodes (`startNode`) on simulated hosts, in virtual time. A seed decides a whole
 * run.
 *   world/            scheduler, hosts with their clocks, network, trace
 *   disk/, node/      the simulated disk and engine; the ports of one node
 *   faults/           fault kinds and their schedule
 *   workload/         clients, watchers, queue consumers
 *   oracle/           invariants and models, checked during the run
 *   bookings/         transactions and their model; verify/chaos/ runs the same transactions
 *   saves/            calls that are not awaited, and the check of their order
 *   groups/           a run of its own, with several Raft groups
 *   recoveries/       a run with groups that an operator puts back, restores and removes
 *   transfers/        a run in which a node joins for hours
 *   linearizability/  the history checker, also used by verify/chaos/
 */
export {
  bookingsPrefix,
  capacity,
  createBookingIndex,
  describeReadings,
  guestSeat,
  shows,
  transact,
} from './bookings/booking-script.ts';
export type { Reading } from './bookings/booking-script.ts';
export {
  chooseFaults,
  parseFaults,
  parseNumbers,
  noChoice,
  replayLine,
  secondsDefault,
} from './options.ts';
export type { RunChoice } from './options.ts';
export { describeFailure, describeStats } from './report.ts';
export { simulate } from './run.ts';
export type { RunResult } from './result.ts';
export { addStats, statsFrom, zeroStats } from './stats.ts';
export type { RunStats } from './stats.ts';
export { shrink } from './shrink.ts';
export { between, pick, seededRandom, streamOf } from './seeded-random.ts';
