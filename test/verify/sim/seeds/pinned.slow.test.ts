/**
 * Seeds that once failed and have no smaller test. They reproduce those runs only until the simulator's draws change.
 */
import { expect, test } from 'vitest';
import { noChoice, simulate } from '../../../../verify/sim/index.ts';
import { parseFaults } from '../../../../verify/sim/options.ts';

/** The runs stay at cluster version 1, because the entry that raises it would change their course. */
const upgradeAtMs = Infinity;
/** So would indexes. */
const indexes = false;

test('seed 4789: a single consumer gets enough time for over a hundred messages', async () => {
  const { finding } = await simulate({ seed: 4789, seconds: 60, faults: noChoice, upgradeAtMs });
  expect(finding).toBeUndefined();
});

test('seed 649529: entries expire by the clock of a leader whose disk is damaged', async () => {
  const faults = { ...noChoice, without: parseFaults('bit-rot,wall-step') };
  const { finding } = await simulate({ seed: 649_529, seconds: 10, faults, upgradeAtMs });
  expect(finding).toBeUndefined();
});

test('seed 3: a nearly full disk excuses a gap in the backup', async () => {
  const faults = { ...noChoice, without: parseFaults('no-space') };
  const { finding } = await simulate({ seed: 3, seconds: 60, faults, indexes });
  expect(finding).toBeUndefined();
});

test('seed 3060: a replica that was removed before it learned of its join is admitted again', async () => {
  const { finding } = await simulate({
    seed: 3060,
    seconds: 15,
    faults: noChoice,
    regions: true,
    indexes,
  });
  expect(finding).toBeUndefined();
});

test('seed 473: a former leader gets no read lease while its disk is slow', async () => {
  const { finding } = await simulate({
    seed: 473,
    seconds: 15,
    faults: noChoice,
    regions: true,
    indexes,
  });
  expect(finding).toBeUndefined();
});

test.each([
  [102_076, 'a voter that is lost before the upgrade is removed, so that regions can be set'],
  [102_454, 'a replica learns of its removal although connections take seconds'],
])('seed %i: %s', async (seed) => {
  const { finding } = await simulate({
    seed,
    seconds: 15,
    faults: noChoice,
    regions: true,
    indexes,
  });
  expect(finding).toBeUndefined();
});

test('seed 895: a delayed request moves a database during the final checks', async () => {
  const { finding } = await simulate({ seed: 895, seconds: 15, faults: noChoice, groups: true });
  expect(finding).toBeUndefined();
});
