import { expect, onTestFinished, test, vi } from 'vitest';
import { ImportRecordService } from '../../../rpc/index.ts';
import { ImportRecordModel } from '../../../verify/sim/imports/import-record-model.ts';
import { noChoice } from '../../../verify/sim/options.ts';
import { simulate } from '../../../verify/sim/run.ts';

const run = (seed) => simulate({ seed, seconds: 10, faults: noChoice, importRecords: true });

function spyOn(object, method) {
  const spy = vi.spyOn(object, method);
  onTestFinished(() => spy.mockRestore());
  return spy;
}

test('import records match the model under faults', async () => {
  const checks = spyOn(ImportRecordModel.prototype, 'between');
  for (let seed = 1; seed <= 8; seed += 1) {
    const { finding } = await run(seed);
    expect([seed, finding]).toEqual([seed, undefined]);
  }
  expect(checks.mock.results.filter(({ value }) => !value.has('')).length).toBeGreaterThan(50);
});

test('a lost record is caught', async () => {
  spyOn(ImportRecordService.prototype, 'getImportRecord').mockResolvedValue({});
  const { finding } = await run(2);
  expect(JSON.stringify(finding)).toMatch(/the import record ab? was not/);
});
