import { expect, test } from 'vitest';
import { noProgress, reconcile, restorableOf } from '../../../service/backup/progress.ts';
import { withLoss } from '../../../service/backup/target-check.ts';

const at = (index) => ({ index, timeMs: index });
/** The log lags behind two full backups, and the store loses the later one. */
const lagging = { ...noProgress('c'), shipped: at(104), segmentStart: 97, full: at(234) };
const remains = { full: at(218), end: at(218), hasGap: true };

test.each([
  [
    'a new leader',
    reconcile(lagging, {
      fulls: [{ first: 218, last: at(218) }],
      segments: [
        { first: 97, last: at(104) },
        { first: 105, last: at(112) },
      ],
    }),
    112,
  ],
  ['the check of the target', withLoss(lagging, remains), 104],
  [
    'the check during a gap',
    withLoss({ ...lagging, shipped: undefined, gaps: [{ after: at(90) }] }, remains),
    90,
  ],
])('a gap that %s opens begins at the end of the log', (_, progress, logEnd) => {
  expect(progress.gaps).toEqual([{ after: at(logEnd), until: undefined }]);
  expect(restorableOf(progress)).toEqual(at(218));
});
