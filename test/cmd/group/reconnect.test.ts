import { expect, test } from 'vitest';
import { InvalidRequestError } from '../../../api/index.ts';
import { withFacts } from '../../../base/errors.ts';
import { reconnectGroups } from '../../../cmd/group/group-changes.ts';
import { ManualClock } from '../../support/manual-clock.ts';

test.each([
  ['the old g1 has just stopped', 'FOLLOWS_ANOTHER', 10_000, 0, 10_000],
  ['the old g1 still runs', 'FOLLOWS_ANOTHER', Infinity, 'FOLLOWS_ANOTHER', 12_000],
  ['the refusal has another cause', 'REMOVED', Infinity, 'REMOVED', 0],
])('group reconnect ends in time if %s', async (_, refusal, refusedMs, outcome, elapsedMs) => {
  const clock = new ManualClock();
  const start = clock.monotonic();
  const reconnect = () => {
    if (clock.monotonic() - start < refusedMs)
      throw withFacts(new InvalidRequestError(refusal), { reason: refusal });
  };
  const output = { note() {}, printResult() {} };
  const context = { clock, output, onSending() {}, client: { groups: { reconnect } } };
  const ended = reconnectGroups(context, [])
    .catch((error: Error) => error.message)
    .then((result) => [result, clock.monotonic() - start]);
  await clock.advance(60_000);
  expect(await ended).toEqual([outcome, elapsedMs]);
});
