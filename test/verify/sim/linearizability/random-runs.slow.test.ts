/** Compares the checker with brute force on random histories. They must always agree. */
import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../verify/sim/linearizability/history.ts';
import { findInvalidResponse } from '../../../../verify/sim/linearizability/response-shape.ts';
import {
  findDirectViolations,
  checkHistory,
} from '../../../../verify/sim/linearizability/checker.ts';
import { partition } from '../../../../verify/sim/linearizability/partition.ts';
import { searchWingGong } from '../../../../verify/sim/linearizability/wing-gong-search.ts';
import { isLinearizable } from './brute-force.ts';
import { randomCrossKeyHistory, recordRun, seededRandom, corrupt } from './random-runs.ts';
import type { Shape } from './random-runs.ts';

const tiny: Shape = {
  clients: 3,
  operations: 7,
  keys: ['a', 'n'],
  unknownOneIn: 3,
  listOneIn: 2,
  sharedValueOneIn: 2,
};
const shapes: readonly Shape[] = [
  tiny,
  { ...tiny, keys: ['a'] },
  { ...tiny, keys: ['n'], unknownOneIn: 2, listOneIn: 0 },
  { ...tiny, clients: 4, keys: ['a', 'b', 'n'], listOneIn: 3 },
];

const runsPerSeed = 150;

/** True if the Wing and Gong search accepts every partition. */
function passesWingGong(history: readonly Operation[]): boolean {
  if (findInvalidResponse(history) !== undefined) return false;
  return partition(history).every((part) => searchWingGong(part, 1_000_000) === 'linearizable');
}

describe.each(shapes)(
  'on tiny histories of keys $keys where one read in $listOneIn is a list',
  (shape) => {
    test.each([1, 2, 3])(
      'the checker accepts every history of a correct store (seed %i)',
      (seed) => {
        const random = seededRandom(seed);
        for (let run = 0; run < runsPerSeed; run += 1) {
          const history = recordRun(shape, random);
          expect({ history, verdict: checkHistory(history).kind }).toEqual({
            history,
            verdict: 'linearizable',
          });
        }
      },
    );

    test.each([1, 2, 3])(
      'the checker rejects a corrupted history exactly when brute force does (seed %i)',
      (seed) => {
        const random = seededRandom(seed);
        let violations = 0;
        for (let run = 0; run < runsPerSeed; run += 1) {
          const history = corrupt(recordRun(shape, random), random);
          const isValid = isLinearizable(history);
          const arePartitionsValid = partition(history).every(({ operations }) =>
            isLinearizable(operations),
          );
          const { kind } = checkHistory(history);
          // `gaveUp` matches neither verdict.
          expect({ history, kind }).toEqual({
            history,
            kind: isValid ? 'linearizable' : 'violation',
          });
          expect({ history, wingGong: passesWingGong(history) }).toEqual({
            history,
            wingGong: arePartitionsValid,
          });
          if (!isValid) violations += 1;
        }
        expect(violations).toBeGreaterThan(runsPerSeed / 10);
      },
    );
  },
);

test.each([1, 2, 3])(
  'the checker rejects contradictory commit orders across keys exactly when brute force does (seed %i)',
  (seed) => {
    const random = seededRandom(seed);
    let onlyTogether = 0;
    for (let run = 0; run < 2 * runsPerSeed; run += 1) {
      const history = randomCrossKeyHistory(random);
      const isValid = isLinearizable(history);
      const { kind } = checkHistory(history);
      expect({ history, kind }).toEqual({ history, kind: isValid ? 'linearizable' : 'violation' });
      const isKnown = findDirectViolations(history).next().done !== true;
      if (!isValid && !isKnown && passesWingGong(history)) onlyTogether += 1;
    }
    // Enough violations were visible only to the search over all partitions.
    expect(onlyTogether).toBeGreaterThan(runsPerSeed / 20);
  },
);
