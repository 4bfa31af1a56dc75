/** The leader's background cleanup: sessions, expired keys, queue timers, dropped databases, deleted ranges, blobs and indexes. */
import type { DiskBudget } from '../space/disk-budget.ts';
import { uploadedBlob } from '../../api/model/index.ts';
import type { KvStateMachine } from './state-machine.ts';
import { Sweeper } from './sweeper.ts';
import type { Sweep, SweeperDeps } from './sweeper.ts';
import { QuotaKeeper, type QuotaKeeperDeps } from './usage/quota-keeper.ts';
import { indexesPerStepMax } from './sweep-searches.ts';

/** For work that no client waits for. */
const unhurried = { intervalMs: 1000, lateMsMax: 30_000 };
/** Half of the count at which range deletions are refused. */
const rangesMax = 1024;
/** The longest that `finish` delays a close. */
const finishMsMax = 2000;
/** The sweeps by which a client sees time pass. */
const timedSweeps = new Set<Sweep['name']>(['expiry', 'queue_timers']);

type DiskDeps = { readonly budget: () => DiskBudget; readonly isDiskFull?: () => boolean };

export type Sweepers = {
  /** Call when the node becomes the leader. */
  readonly wake: () => void;
  /** Expires entries and enqueues ticks now, after a jump of the clock. Must not overlap with itself or `finish`. */
  readonly sweepDue: () => Promise<void>;
  /** Does what is due, then stops: a process that is always short-lived has no other time for it. */
  readonly finish: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

export function startSweepers(
  stateMachine: KvStateMachine,
  deps: QuotaKeeperDeps & DiskDeps,
): Sweepers {
  let indexing: Sweep | undefined = indexingOf(stateMachine, deps);
  let mayKeepQuotas = true;
  let isClosing = false;
  // The polls of the others start these two, so that a cluster without indexes or limits has no such task.
  const leaderTerm: SweeperDeps['leaderTerm'] = () => {
    startIndexing();
    if (mayKeepQuotas && stateMachine.usage.hasSizeLimits) {
      mayKeepQuotas = false;
      sweepers.push(new QuotaKeeper(stateMachine, deps));
    }
    return deps.leaderTerm();
  };
  const sweepers: (Sweeper | QuotaKeeper)[] = sweepsOf(stateMachine, deps, () => isClosing).map(
    (sweep) => new Sweeper(sweep, { ...deps, leaderTerm }),
  );
  function startIndexing(): void {
    if (indexing === undefined || stateMachine.sweeps.unfinishedIndexCount === 0) return;
    sweepers.push(new Sweeper(indexing, deps));
    indexing = undefined;
  }
  const stop = async (): Promise<void> => {
    indexing = undefined;
    mayKeepQuotas = false;
    await Promise.all(sweepers.map(async (sweeper) => await sweeper.stop()));
  };
  return {
    wake: () => {
      for (const sweeper of sweepers) sweeper.wake();
    },
    sweepDue: async () => {
      for (const sweeper of sweepers)
        if (sweeper instanceof Sweeper && timedSweeps.has(sweeper.name)) await sweeper.sweepDue();
    },
    finish: async () => {
      mayKeepQuotas = false;
      isClosing = true;
      startIndexing();
      const timer = deps.clock.after(finishMsMax, () => void stop());
      // The other sweeps release blobs.
      const last = sweepers.filter((each) => each instanceof Sweeper && each.name === 'blobs');
      // What fails here is met again after the next start.
      for (const some of [sweepers.filter((each) => !last.includes(each)), last])
        await Promise.allSettled(some.map(async (sweeper) => await sweeper.finish()));
      timer.cancel();
    },
    stop,
  };
}

function indexingOf({ sweeps }: KvStateMachine, { isDiskFull }: DiskDeps): Sweep {
  return {
    name: 'indexes',
    intervalMs: 100,
    lateMsMax: Infinity,
    find: async (_, term) => await sweeps.findIndexing(term, isDiskFull?.()),
    // At one half the task no longer rests. It never slows writes.
    backlog: () => ({
      amount: sweeps.unfinishedIndexCount,
      ratio: sweeps.unfinishedIndexCount > indexesPerStepMax ? 0.5 : 0,
    }),
  };
}

function sweepsOf(
  machine: KvStateMachine,
  { budget, isDiskFull }: DiskDeps,
  isClosing: () => boolean,
): readonly Sweep[] {
  const { sweeps } = machine;
  const expiring = new Set<string>();
  return [
    {
      // An expired key is promised to be deleted within a second.
      name: 'expiry',
      intervalMs: 100,
      lateMsMax: 400,
      find: async (wall, term, pace) => await sweeps.findExpiry(wall, term, pace, expiring),
    },
    {
      ...unhurried,
      name: 'sessions',
      find: (wall, term) => sweeps.findSessionSweep(wall, term),
      progress: () => machine.sessionCount,
    },
    {
      ...unhurried,
      name: 'queue_timers',
      find: async (wall, term) => await sweeps.findQueueTimers(wall, term, isDiskFull?.()),
    },
    {
      ...unhurried,
      name: 'dropped_databases',
      find: async (wall, term) =>
        sweeps.findAbandonedLoad(wall, term) ?? (await sweeps.findClearing(term)),
    },
    {
      ...unhurried,
      name: 'ranges',
      intervalMs: 250,
      find: async (_, term, pace) => await sweeps.findReclaim(term, pace),
      backlog: () => ({
        amount: machine.tombstoneCount,
        ratio: machine.tombstoneCount / rangesMax,
      }),
    },
    {
      ...unhurried,
      name: 'blobs',
      find: async (wall, term) => await sweeps.findBlobRemoval(wall, term, isClosing()),
      backlog: () => ({
        amount: sweeps.releasedBlobBytes,
        ratio: sweeps.releasedBlobBytes / budget().releasedBlobBytes,
      }),
      // No effort shortens the grace period, so only the rate of uploads bounds this backlog.
      allowedPerSecond: () => budget().releasedBlobBytes / (uploadedBlob.graceMs / 1000),
    },
  ];
}
