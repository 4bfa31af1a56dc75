/**
 * Injects faults one at a time in a seeded order, each kind once per round. Background faults run concurrently with all
 * but exclusive faults. A rest between faults lets the cluster resume work, so that the next fault has something to
 * disturb.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../base/random.ts';
import { between, streamOf } from '../sim/index.ts';
import { outageMsMax } from './checks/availability.ts';
import { falseMsMaxOf } from './checks/health-reports.ts';
import type { Testbed } from './cluster/testbed.ts';
import { catalog } from './faults/catalog.ts';
import type { FaultKind } from './faults/catalog.ts';
import type { Moves } from './moves.ts';
import type { FaultSpan } from './record.ts';
import { injectFault } from './injection.ts';
import { callTimeoutMs } from './workload/store.ts';

const durationRangeMs = [1000, 6000] as const;
const restRangeMs = [500, 3000] as const;

export type ScheduleOptions = {
  readonly testbed: Testbed;
  readonly moves: Moves | undefined;
  readonly kinds: readonly FaultKind[];
  readonly seed: number;
  /** Ends the schedule and heals active faults at once. */
  readonly signal: AbortSignal;
  /** Milliseconds since the run started. */
  readonly now: () => number;
  readonly onFault: (span: FaultSpan) => void;
};

/** Resolves once the signal is aborted and every fault is healed. Rejects if a fault has a bug. */
export async function runSchedule(options: ScheduleOptions): Promise<void> {
  const { kinds, signal } = options;
  const foreground = kinds.filter((kind) => !isBackground(kind));
  const mutex = new Mutex();
  await Promise.all([
    injectInRounds(kinds.filter(isBackground), 'mild faults', mutex, options),
    injectInRounds(foreground, 'faults', mutex, options),
    // Keeps the run going even if no fault is selected.
    wait(Infinity, signal),
  ]);
}

class Mutex {
  #last: Promise<void> = Promise.resolve();

  async run(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(work);
    await this.#last;
  }
}

function isBackground(kind: FaultKind): boolean {
  return 'isBackground' in catalog[kind];
}

async function injectInRounds(
  kinds: readonly FaultKind[],
  streamName: string,
  mutex: Mutex,
  options: ScheduleOptions,
): Promise<void> {
  const { testbed, moves, seed, signal, now, onFault } = options;
  const random = streamOf(seed, streamName);
  const longMs =
    Math.max(outageMsMax, falseMsMaxOf(testbed.group('g1').electionTimeoutMs)) + callTimeoutMs;
  for (let round = 1; !signal.aborted && kinds.length > 0; round += 1) {
    for (const kind of shuffle(kinds, random)) {
      if (!(await wait(between(random, ...restRangeMs), signal))) return;
      const durationMs =
        between(random, ...durationRangeMs) + ('isLong' in catalog[kind] ? longMs : 0);
      const hold = async (): Promise<void> => void (await wait(durationMs, signal));
      const work = async (): Promise<void> => {
        if (signal.aborted) return;
        const { fault } = catalog[kind];
        // Each fault has its own random stream, because its number of draws may depend on timing.
        const faultRandom = streamOf(seed, `${kind} ${round}`);
        // Each kind visits the groups in turn.
        const turn = (seed + round + kinds.indexOf(kind)) % testbed.groups.length;
        const cluster = testbed.group(`g${turn + 1}`);
        onFault(await injectFault(kind, fault, { cluster, moves, random: faultRandom, hold, now }));
      };
      // The mutex keeps exclusive and background faults from overlapping.
      if (isBackground(kind) || 'isExclusive' in catalog[kind]) await mutex.run(work);
      else await work();
    }
  }
}

/** Returns false if the signal was aborted. */
async function wait(delayMs: number, signal: AbortSignal): Promise<boolean> {
  try {
    return await sleep(Math.min(delayMs, 2 ** 31 - 1), true, { signal });
  } catch {
    return false;
  }
}

function shuffle<T>(list: readonly T[], random: Random): readonly T[] {
  return list
    .map((item) => ({ item, place: random.next() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
