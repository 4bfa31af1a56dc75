/** The interface and shared helpers of all faults. */
import type { Random } from '../../../base/random.ts';
import { pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import { noFaults, type Conditions } from '../cluster/conditions.ts';
import type { Moves } from '../moves.ts';

export type FaultContext = {
  /** The group to hit. */
  readonly cluster: ChaosCluster;
  /** Absent in a run of one group. */
  readonly moves?: Moves | undefined;
  readonly random: Random;
  /** Resolves when the fault has lasted its scheduled time or the run ends. */
  readonly hold: () => Promise<void>;
  /** Records the fault's description and target nodes, and marks its start. */
  readonly note: (text: string, nodes: readonly string[], isPause?: boolean) => void;
};

/**
 * Injects a fault and heals it before settling, even when a wait for the cluster times out. It need not report whether
 * a quorum remains: `ChaosCluster.hasMajority` derives that.
 */
export type Fault = (context: FaultContext) => Promise<void>;

export function namesOf({ nodes }: Pick<ChaosCluster, 'nodes'>): readonly string[] {
  return nodes.map(({ name }) => name);
}

/** Waits for a leader and returns it with probability `leaderBias`, or else a random node. */
export async function pickTarget(
  { cluster, random }: Pick<FaultContext, 'cluster' | 'random'>,
  leaderBias = 0.5,
): Promise<ChaosNode> {
  const { node: leader } = await cluster.leader();
  return random.next() < leaderBias ? leader : pick(random, cluster.nodes);
}

/** Gives `nodes` these conditions while `work` runs. Those of concurrent faults stay. */
export async function during(
  nodes: readonly ChaosNode[],
  conditions: Partial<Conditions>,
  work: () => Promise<unknown>,
): Promise<void> {
  for (const node of nodes) node.conditions = conditions;
  try {
    await work();
  } finally {
    const healed = Object.entries(noFaults).filter(([name]) => name in conditions);
    for (const node of nodes) node.conditions = Object.fromEntries(healed);
  }
}
