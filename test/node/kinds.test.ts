import { expect, test } from 'vitest';
import { runsOf } from '../../node/kinds.ts';

test('a salvaged node runs only what its own kind runs too', () => {
  expect(runsOf('member', true)('health_checks')).toBe(true);
  expect(runsOf('embedded', true)('health_checks')).toBe(false);
  expect(runsOf('embedded', false)('sweep_at_close')).toBe(true);
  expect(runsOf('embedded', true)('sweep_at_close')).toBe(false);
});
