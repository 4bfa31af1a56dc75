/** Runs a staged scenario in the simulator, and fails unless the run reaches it. */
import type { Cluster } from '../../../verify/sim/cluster.ts';
import { grayFailures } from '../../../verify/sim/faults/gray-faults.ts';
import { describeFailure, noChoice, simulate } from '../../../verify/sim/index.ts';
import type { RunOptions } from '../../../verify/sim/run.ts';
import type { Stage } from '../../../verify/sim/stage.ts';
import { planWith } from './stages.ts';

type Waits = {
  /** Resolves at the next line of the trace that matches. */
  readonly line: (pattern: RegExp) => Promise<void>;
  readonly until: (holds: () => boolean) => Promise<void>;
};

export type Scenario = Partial<Pick<RunOptions, 'seed' | 'seconds' | 'regions' | 'groups'>> &
  Omit<Stage, 'script'> & {
    readonly name: string;
    /** Chooses the seeds that have the workload which the scenario needs. */
    readonly suits?: (seed: number) => boolean;
    /** Brings the scenario about. Resolves to true, within the run, if it happened. */
    readonly play: (cluster: Cluster, waits: Waits) => Promise<boolean>;
  };

const runsMax = 20;
const pollMs = 1;

/** Returns the first seed, from the scenario's own on, that reaches it. Throws at a violation in any run. */
export async function reach(scenario: Scenario): Promise<number | undefined> {
  for (let seed = scenario.seed ?? 1, runs = 0; runs < runsMax; seed += 1) {
    if (scenario.suits?.(seed) === false) continue;
    if (await isReached(scenario, seed)) return seed;
    runs += 1;
  }
  return undefined;
}

export async function isReached(scenario: Scenario, seed: number): Promise<boolean> {
  const { seconds = 4, regions, groups, play } = scenario;
  const awaited = new Map<RegExp, () => void>();
  let hasHappened = false;
  const script = (cluster: Cluster): void =>
    void play(cluster, {
      line: async (pattern) => await new Promise((resolve) => void awaited.set(pattern, resolve)),
      until: async (holds) => {
        while (!holds()) await cluster.scheduler.sleep(pollMs);
      },
    }).then((outcome) => (hasHappened = outcome));
  const result = await simulate({
    seed,
    seconds,
    regions,
    groups,
    indexes: false,
    ordering: false,
    signingKeys: false,
    bookings: false,
    liveLists: false,
    faults: { ...noChoice, without: new Set(grayFailures.map(({ name }) => name)) },
    stage: { faults: [], plan: planWith(), ...scenario, script },
    onTraceLine: (line) => {
      for (const [pattern, resolve] of awaited)
        if (pattern.test(line) && awaited.delete(pattern)) resolve();
    },
  });
  if (result.finding !== undefined) throw new Error(describeFailure(result, 'this source'));
  return hasHappened;
}
