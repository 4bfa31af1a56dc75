import { expect, test } from 'vitest';
import { noChoice } from '../../../verify/sim/options.ts';
import { describeFailure, describeStats } from '../../../verify/sim/report.ts';
import { addStats, zeroStats } from '../../../verify/sim/stats.ts';

const stats = {
  ...zeroStats,
  simulatedMs: 7_200_000,
  events: 5,
  transfers: 3,
  membershipChanges: 2,
};
const options = { seed: 9, seconds: 15, faults: noChoice };

test('a report has the violation, the last events and the replay command', () => {
  const finding = { rule: 'I-6', message: 'an entry is lost', at: 1500 };
  const report = describeFailure(
    { options, finding, injections: [], stats, lastLines: ['one', 'two'] },
    'version 1.2.3, commit abc',
  );
  expect(report.split('\n')).toEqual([
    'seed 9, version 1.2.3, commit abc: I-6 is violated after 1.500 s',
    '  an entry is lost',
    '',
    'The last events (seconds, node, event):',
    'one',
    'two',
    '',
    'Replay: kvorum sim --seed 9',
  ]);
});

test('stats add up', () => {
  expect(describeStats(addStats(stats, stats))).toMatch(
    /^4\.0 h simulated, 10 events.* 6 transfers, 4 membership changes/,
  );
  expect(addStats(stats, zeroStats)).toEqual(stats);
});
