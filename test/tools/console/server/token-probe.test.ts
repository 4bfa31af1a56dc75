import { expect, test, vi } from 'vitest';
import { PermissionDeniedError } from '../../../../api/index.ts';
import { probeToken } from '../../../../tools/console/server/session/token-probe.ts';

test('a token that loses its rights counts as limited, also during a later outage', async () => {
  const status = vi.fn<() => Promise<object>>().mockResolvedValue({});
  const isLimited = probeToken({ endpoints: ['n1'], status });
  expect(await isLimited()).toBe(false);
  status.mockRejectedValue(new PermissionDeniedError('this needs an admin token'));
  await expect.poll(isLimited).toBe(true);
  status.mockRejectedValue(new Error('unreachable'));
  expect([await isLimited(), await isLimited()]).toEqual([true, true]);
});
