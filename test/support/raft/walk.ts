/**
 * A seeded random walk over a cluster of cores. Messages are duplicated, lost and reordered, links fail in one
 * direction, nodes crash with some unsynced writes or pause, and clocks drift up to the bound. The invariants are
 * checked after every step, and every read against the commits that preceded it. At the end the faults stop, and the
 * cluster must recover.
 */
import { Walker } from './walker.ts';
import type { WalkerOptions, WalkReport } from './walker.ts';

/** A walk of this length takes less than a tenth of a second. */
export const walkSteps = 2000;

/** Runs a walk. A failure names the seed, the step and the invariant. */
export function walk(options: WalkerOptions & { readonly steps: number }): WalkReport {
  const walker = new Walker(options);
  try {
    walker.start();
    for (let step = 0; step < options.steps; step += 1) {
      const { name, run } = choose(walker, options.hasReadLeases ? leaseActions : actions);
      walker.act(`step ${step} (${name})`, run);
    }
    return walker.finish();
  } catch (error) {
    const problem = error instanceof Error ? error.message : String(error);
    throw new Error(`seed ${options.seed}, ${walker.position}: ${problem}`, { cause: error });
  }
}

type Action = { readonly name: string; readonly weight: number; readonly run: (w: Walker) => void };

/** The weights of the actions. Time passes in small steps, so that most events race. */
const actions: readonly Action[] = [
  { name: 'deliver', weight: 36, run: (w) => w.deliver(0) },
  { name: 'reorder', weight: 4, run: (w) => w.deliver(1) },
  { name: 'repeat', weight: 3, run: (w) => w.repeat() },
  { name: 'lose', weight: 3, run: (w) => w.lose() },
  { name: 'sync', weight: 16, run: (w) => w.sync() },
  { name: 'apply', weight: 5, run: (w) => w.apply() },
  { name: 'pass time', weight: 14, run: (w) => w.passTime(25) },
  { name: 'pass much time', weight: 1.5, run: (w) => w.passTime(700) },
  { name: 'calm', weight: 3, run: (w) => w.calm(w.upTo(150)) },
  { name: 'long calm', weight: 0.7, run: (w) => w.calm(w.upTo(1500)) },
  { name: 'begin a turn', weight: 3, run: (w) => w.beginTurn() },
  { name: 'end a turn', weight: 5, run: (w) => w.endTurn() },
  { name: 'propose', weight: 8, run: (w) => w.propose() },
  { name: 'change the membership', weight: 2.5, run: (w) => w.changeMembership() },
  { name: 'transfer', weight: 0.8, run: (w) => w.transfer() },
  { name: 'stall', weight: 0.3, run: (w) => w.stall() },
  { name: 'read', weight: 8, run: (w) => w.read() },
  { name: 'serve', weight: 4, run: (w) => w.serve() },
  { name: 'crash', weight: 1, run: (w) => w.crash() },
  { name: 'start', weight: 3, run: (w) => w.startOne() },
  { name: 'pause', weight: 0.7, run: (w) => w.pause() },
  { name: 'resume', weight: 1.5, run: (w) => w.resume() },
  { name: 'partition', weight: 2, run: (w) => w.partition() },
  { name: 'heal', weight: 2, run: (w) => w.heal() },
  { name: 'isolate', weight: 0.8, run: (w) => w.isolate() },
  { name: 'heal all', weight: 1, run: (w) => w.cluster.healAll() },
  { name: 'unreachable', weight: 0.7, run: (w) => w.unreachable() },
  { name: 'suspect', weight: 0.3, run: (w) => w.suspect() },
];
/** Leases begin only in a calm cluster, so these walks have more calm. */
const leaseActions: readonly Action[] = [
  ...actions,
  { name: 'calm', weight: 4, run: (w) => w.calm(100 + w.upTo(200)) },
  { name: 'heal all', weight: 1, run: (w) => w.cluster.healAll() },
  { name: 'delay a link', weight: 2, run: (w) => w.delayLink(w.upTo(600)) },
  { name: 'change the placement', weight: 1, run: (w) => w.changePlacement() },
  { name: 'release a read lease', weight: 0.2, run: (w) => w.releaseReadLease() },
];
/** The fallback for rounding errors in the sum of the weights. */
const idle: Action = { name: 'nothing', weight: 0, run: () => undefined };

function choose(walker: Walker, among: readonly Action[]): Action {
  let left = walker.upTo(among.reduce((sum, { weight }) => sum + weight, 0));
  const chosen = among.find(({ weight }) => {
    left -= weight;
    return left < 0;
  });
  return chosen ?? idle;
}
