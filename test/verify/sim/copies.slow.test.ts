import { expect, onTestFinished, test, vi } from 'vitest';
import { HoldModel } from '../../../verify/sim/copies/hold-model.ts';
import { noChoice } from '../../../verify/sim/options.ts';
import { simulate } from '../../../verify/sim/run.ts';

test('copies run restored jobs only after their release, under faults and during an upgrade', async () => {
  const runs = vi.spyOn(HoldModel.prototype, 'onRun');
  onTestFinished(() => runs.mockRestore());
  for (let seed = 1; seed <= 6; seed += 1) {
    const upgradeAtMs = seed % 2 === 0 ? 0 : 3000;
    const options = { seed, seconds: 12, faults: noChoice, copies: true, upgradeAtMs };
    expect([seed, (await simulate(options)).finding]).toEqual([seed, undefined]);
  }
  expect(new Set(runs.mock.calls.map(([what]) => what)).size).toBe(2);
});
