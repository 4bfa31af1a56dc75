/**
 * What a test fixes in a run instead of leaving it to the seed. A rare scenario that is staged still happens after the
 * draws have changed. A staged run has no command line that replays it.
 */
import type { Cluster } from './cluster.ts';
import type { Plan } from './plan.ts';

export type GrayStage = {
  /** The name of a `GrayFailure`. */
  readonly failure: string;
  /** If the cluster cannot do without that host, all hosts are slow. */
  readonly victim: 'the leader' | 'a follower' | 'a replica' | 'all hosts';
  readonly restarted: 'nothing' | 'the leader' | 'every node';
};

export type Stage = {
  /** Changes the plan that the seed draws. */
  readonly plan?: (drawn: Plan) => Plan;
  /** The kinds that the fault phase draws from. */
  readonly faults?: readonly string[];
  /** The gray failure that ends the run. */
  readonly gray?: GrayStage;
  /** Called when the nodes start, to schedule faults of its own. */
  readonly script?: (cluster: Cluster) => unknown;
};
