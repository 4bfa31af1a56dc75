import { expect, test } from 'vitest';
import { NoLeaderError, OutcomeUnknownError } from '../../../api/errors.ts';
import { ReadReporter, readReportMs } from '../../../service/usage/read-reporter.ts';
import type { ClientCommand, CommandResult } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';

function open(failure?: Error, intervalMs = readReportMs) {
  const clock = new ManualClock();
  const sent: ClientCommand[] = [];
  const unreported = new Map([[1, 5]]);
  const gateway = {
    leaderAddress: 'g:1' as string | undefined,
    state: { isLive: () => true },
    reads: { unreported },
    write: async (command: ClientCommand): Promise<CommandResult> => {
      sent.push(command);
      if (failure !== undefined) throw failure;
      return { kind: 'sessionClosed' };
    },
  };
  const reporter = new ReadReporter(intervalMs, { clock, gateway, onFatal: expect.unreachable });
  return { clock, sent, unreported, gateway, reporter };
}

test.each([
  ['is applied', undefined, 1],
  ['has an unknown outcome', new OutcomeUnknownError('lost'), 1],
  ['is not applied', new NoLeaderError(), 2],
])('a report is sent again only if it was not applied: it %s', async (_, failure, count) => {
  const { clock, sent } = open(failure);
  await clock.advance(readReportMs);
  await clock.advance(readReportMs);
  const report = { kind: 'addReads', reads: [{ database: 1, count: 5 }] };
  expect(sent).toEqual(Array.from({ length: count }, () => report));
});

test('a stop reports once, unless there is no leader or reports are off', async () => {
  const nodes = [open(), open(), open(undefined, 0)] as const;
  nodes[1].gateway.leaderAddress = undefined;
  for (const { reporter } of [...nodes, ...nodes]) await reporter.stop();
  expect(nodes.map(({ sent }) => sent.length)).toEqual([1, 0, 0]);
});
