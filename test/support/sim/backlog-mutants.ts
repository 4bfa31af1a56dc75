/** Mutants of the limit on a follower's unapplied entries. */
import { withSlowApply } from '../../../verify/sim/plan.ts';
import type { SimMutant } from './apply-mutant.ts';
import { planWith } from './stages.ts';

export const backlogMutants: readonly SimMutant[] = [
  {
    rule: 'K-12: a follower acknowledges however much it has left to apply',
    file: 'raft/core/follower',
    find: `applyBacklog(this.#shared) < 1`,
    replace: `true`,
    stage: {
      faults: ['slow-apply'],
      plan: (drawn) => planWith({ thinkMs: 100, node: withSlowApply(drawn.node) })(drawn),
    },
    foundAs: 'K-12',
    seedsMax: 20,
  },
];
