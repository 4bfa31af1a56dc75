/** The cost of the search on long histories. random-runs.slow.test.ts checks its verdicts. */
import { expect, test } from 'vitest';
import { checkHistory } from '../../../../verify/sim/linearizability/checker.ts';
import { recordRun, seededRandom } from './random-runs.ts';
import type { Shape } from './random-runs.ts';

const long: Shape = {
  clients: 32,
  operations: 10_000,
  keys: ['a', 'b', 'c', 'n', 'n2', 'n3'],
  unknownOneIn: 100,
  listOneIn: 10,
  sharedValueOneIn: 0,
};

test.each([1, 2, 3])(
  'a long linearizable history of 32 clients passes on a small budget (seed %i)',
  (seed) => {
    expect(checkHistory(recordRun(long, seededRandom(seed)), 50_000)).toEqual({
      kind: 'linearizable',
    });
  },
);
