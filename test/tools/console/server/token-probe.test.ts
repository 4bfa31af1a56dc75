import { expect, test } from 'vitest';
import { PermissionDeniedError } from '../../../../api/index.ts';
import { probeToken } from '../../../../tools/console/server/session/token-probe.ts';

test('a token that loses its rights counts as limited, also during a later outage', async () => {
  let status = () => Promise.resolve({});
  const isLimited = probeToken({ endpoints: ['n1'], status: () => status() });
  expect(await isLimited()).toBe(false);
  status = () => Promise.reject(new PermissionDeniedError('this needs an admin token'));
  await expect.poll(isLimited).toBe(true);
  status = () => Promise.reject(new Error('unreachable'));
  expect([await isLimited(), await isLimited()]).toEqual([true, true]);
});
