import { expect, onTestFinished, test, vi } from 'vitest';
import { OutageWarning } from '../../../client/core/outage-warning.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const silent = { code: 'UNREACHABLE', message: 'no connection to a:1', endpoint: 'a:1' };
const leaderless = { code: 'NO_LEADER', message: 'there is no leader', endpoint: 'b:1' };

function setUp(timeoutMs: number) {
  const clock = new ManualClock();
  const endpoints = ['a:1', 'https://me:secret@b/kv?token=secret'];
  const warning = new OutageWarning({ endpoints, timeoutMs }, clock);
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const failFor = async (seconds: number, wait = {}, failures = [silent]): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      for (const failure of failures)
        warning.onFailure(failure, { beganAt: clock.monotonic(), ...wait });
      await clock.advance(1000);
    }
  };
  return { warning, failFor, lines: () => warn.mock.calls.flat() };
}

test('each outage is reported once, with the endpoints and the cause, and an election is not', async () => {
  const { warning, failFor, lines } = setUp(Infinity);
  for (const seconds of [5, 5, 100]) {
    await failFor(seconds);
    warning.onResponse(true);
  }
  await failFor(10, {}, [leaderless, silent]);
  expect(lines()).toEqual([
    'kvorum: waiting for the cluster at a:1, https://b/kv: no connection to a:1',
    'kvorum: waiting for the cluster at a:1, https://b/kv: there is no leader',
  ]);
});

test('a client with a time limit warns only for a call without one', async () => {
  const { failFor, lines } = setUp(10_000);
  await failFor(100, { timeoutMs: 10_000 });
  expect(lines()).toEqual([]);
  await failFor(10, { timeoutMs: 2 ** 31 - 100 });
  expect(lines()).toHaveLength(1);
});

test('a watch that is served does not end the outage of a write', async () => {
  const { warning, failFor, lines } = setUp(Infinity);
  for (let round = 0; round < 10; round++) {
    await failFor(4, { needsLeader: true });
    warning.onResponse(false);
  }
  expect(lines()).toHaveLength(1);
});
