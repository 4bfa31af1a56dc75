import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../../verify/sim/index.ts';
import { runOf } from '../../../support/sim/apply-mutant.ts';
import { backlogMutants } from '../../../support/sim/backlog-mutants.ts';

test.each([1, 2])(
  'nodes that apply slowly keep their bounds and catch up, seed %i',
  async (seed) => {
    const choice = { seed, seconds: 15, faults: noChoice };
    const { finding, injections } = await simulate(runOf(backlogMutants[0], choice));
    expect(finding).toBeUndefined();
    expect(injections.map(({ kind }) => kind)).toContain('slow-apply');
  },
);
