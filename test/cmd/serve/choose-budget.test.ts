import { expect, test } from 'vitest';
import { chooseBudget } from '../../../cmd/serve/choose-budget.ts';

const mib = 1024 * 1024;

test.each([
  [undefined, undefined, undefined, []],
  [undefined, 0, undefined, []],
  [undefined, 2 ** 64, undefined, []],
  [undefined, 512 * mib, 512 * mib, ['info']],
  [undefined, 128 * mib, 256 * mib, ['info', 'warn']],
  [300 * mib, 512 * mib, 300 * mib, ['info']],
  [600 * mib, 512 * mib, 600 * mib, ['info', 'warn']],
  [8192 * mib, 0, 8192 * mib, ['info', 'warn']],
])('the setting %s and the limit %s give %s', (settingBytes, limitBytes, budget, levels) => {
  const logged: string[] = [];
  const logger = { info: () => logged.push('info'), warn: () => logged.push('warn') };
  expect(chooseBudget({ settingBytes, limitBytes, machineBytes: 4096 * mib }, logger)).toBe(budget);
  expect(logged).toEqual(levels);
});
