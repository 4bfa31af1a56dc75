import { expect, test } from 'vitest';
import { Backoff } from '../../base/backoff.ts';

test('the delay doubles up to the maximum, and starts over after a reset', () => {
  const backoff = new Backoff({ first: 20, max: 100 });
  expect(Array.from({ length: 5 }, () => backoff.next())).toEqual([20, 40, 80, 100, 100]);
  backoff.reset();
  expect([backoff.ms, backoff.next(), backoff.ms]).toEqual([20, 20, 40]);
});
