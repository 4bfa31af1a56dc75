import { expect, test } from 'vitest';
import { followsAnother } from '../../../base/pinned-messages.ts';
import { reconnectGroups } from '../../../cmd/group/group-changes.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test.each([
  ['the old g1 has just stopped', followsAnother, 10_000, 0, 10_000],
  ['the old g1 still runs', followsAnother, Infinity, followsAnother, 12_000],
  ['the refusal has another cause', 'other', Infinity, 'other', 0],
])('group reconnect ends in time if %s', async (_, refusal, refusedMs, outcome, elapsedMs) => {
  const clock = new ManualClock();
  const start = clock.monotonic();
  const reconnect = () => {
    if (clock.monotonic() - start < refusedMs) throw new Error(refusal);
  };
  const output = { note() {}, printResult() {} };
  const context = { clock, output, onSending() {}, client: { groups: { reconnect } } };
  const ended = reconnectGroups(context, [])
    .catch((error: Error) => error.message)
    .then((result) => [result, clock.monotonic() - start]);
  await clock.advance(60_000);
  expect(await ended).toEqual([outcome, elapsedMs]);
});
