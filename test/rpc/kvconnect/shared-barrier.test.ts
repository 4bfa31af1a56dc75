import { expect, test } from 'vitest';
import { NoLeaderError } from '../../../rpc/errors.ts';
import { SharedBarrier } from '../../../rpc/kvconnect/shared-barrier.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeGateway } from '../fake-gateway.ts';

function setUp() {
  const gateway = new FakeGateway();
  const barrier = new SharedBarrier({ gateway, clock: new ManualClock() });
  return { gateway, barrier, signal: new AbortController().signal };
}

test('a barrier that fails is the end for its own waiters alone', async () => {
  const { gateway, barrier, signal } = setUp();
  gateway.onBarrier = async () => {
    if (gateway.barriers === 1) await Promise.reject(new NoLeaderError());
  };
  expect(await Promise.allSettled([barrier.pass(signal), barrier.pass(signal)])).toMatchObject([
    { reason: { code: 'NO_LEADER' } },
    { status: 'fulfilled' },
  ]);
});

test('Q-2: a barrier that has passed lets nobody through who comes later', async () => {
  const { gateway, barrier, signal } = setUp();
  await barrier.pass(signal);
  await barrier.pass(signal);
  expect(gateway.barriers).toBe(2);
});

test('none is asked for a caller that has gone before', () => {
  const { gateway, barrier } = setUp();
  void barrier.pass(AbortSignal.abort());
  expect(gateway.barriers).toBe(0);
});
