import { expect, test } from 'vitest';
import { runProgram } from '../../../cmd/program.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';

test.each([
  ['waits while a member catches up', 'catching up', 3, 0],
  ['stops if a member stays away', 'no leader', 1, 1],
])('scrub %s', async (_, cause, count, exitCode) => {
  const [client, clock] = [new FakeClient(), new ManualClock()];
  const done = await client.scrub();
  const startedAt = new Map<string, number>();
  const isAway = (address) => clock.monotonic() < (startedAt.get(address) ?? -Infinity) + 10_000;
  client.scrub = (address, { start }) => {
    if (start) startedAt.set(address, clock.monotonic());
    expect([...startedAt.keys()].filter(isAway)).toEqual([address]);
    return Promise.resolve(done);
  };
  client.status = (address) =>
    Promise.resolve({ members: [], health: { unready: isAway(address) ? { cause } : undefined } });
  const deps = { io: new FakeIo(), clock, version: '1', openClient: () => client };
  const run: { code?: number } = {};
  void runProgram(['scrub', '--timeout', '1s'], deps).then((code) => (run.code = code));
  while (run.code === undefined) await clock.advance(200);
  expect([startedAt.size, run.code]).toEqual([count, exitCode]);
});
