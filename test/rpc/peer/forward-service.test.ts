import { expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import type { EntryId } from '../../../raft/index.ts';
import {
  decodeForwardAcceptance,
  decodeForwardOutcomes,
} from '../../../rpc/peer/codec/forward-codec.ts';
import type { NumberedCommand } from '../../../rpc/peer/codec/forward-codec.ts';
import { ForwardSession } from '../../../rpc/peer/forward-service.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import type { ForwardOutcome } from '../../../service/index.ts';

const term = asTerm(3);

/** Creates a session whose proposals the test resolves. */
async function setUp(logEnd?: EntryId) {
  const clock = new ManualClock();
  const proposed: {
    readonly bytes: Uint8Array;
    readonly settle: (outcome: ForwardOutcome) => void;
  }[] = [];
  const messages: Uint8Array[] = [];
  const session = new ForwardSession({
    clock,
    logEnd: async () => await Promise.resolve(logEnd),
    propose: async (_term, bytes) =>
      await new Promise((settle) => {
        proposed.push({ bytes, settle });
      }),
    write: (bytes) => messages.push(bytes),
  });
  /** Returns the command ids in each response. */
  const responseIds = (): number[][] =>
    messages.map((bytes) => decodeForwardOutcomes(bytes).map(({ id }) => id));
  await clock.run();
  return { clock, session, proposed, messages, responseIds };
}

function command(id: number): NumberedCommand {
  return { id, term, command: Uint8Array.of(id) };
}

test("the first response acknowledges the handshake with the leader's log end", async () => {
  const end = { term, index: asLogIndex(7) };
  for (const logEnd of [end, undefined]) {
    const { messages } = await setUp(logEnd);
    expect(messages.map((bytes) => decodeForwardAcceptance(bytes))).toEqual([logEnd]);
  }
});

test('commands are proposed at once, in order', async () => {
  const { session, proposed } = await setUp();
  session.receive([command(1), command(2)]);
  session.receive([command(3)]);
  expect(proposed.map(({ bytes }) => bytes[0])).toEqual([1, 2, 3]);
});

test('outcomes are sent as they become known, batched per turn', async () => {
  const { clock, session, proposed, messages, responseIds } = await setUp();
  session.receive([command(1), command(2), command(3)]);
  proposed[2]?.settle({ kind: 'unknown' });
  await clock.run();
  proposed[1]?.settle({ kind: 'result', bytes: Uint8Array.of(8) });
  proposed[0]?.settle({ kind: 'refused', code: 'NOT_LEADER', message: 'no' });
  await clock.run();
  expect(responseIds()).toEqual([[], [3], [2, 1]]);
  expect(decodeForwardOutcomes(messages[2] ?? new Uint8Array(0))).toMatchObject([
    { outcome: { kind: 'result' } },
    { outcome: { kind: 'refused', code: 'NOT_LEADER', message: 'no' } },
  ]);
});

test('outcomes that exceed one message are split, and each is sent once', async () => {
  const { clock, session, proposed, responseIds } = await setUp();
  session.receive([1, 2, 3, 4].map(command));
  const bytes = new Uint8Array(400 * 1024);
  for (const { settle } of proposed) settle({ kind: 'result', bytes });
  await clock.run();
  expect(responseIds()).toEqual([[], [1, 2], [3, 4]]);
});

test('commands beyond the bound are refused without being proposed, until others are decided', async () => {
  const { clock, session, proposed, messages } = await setUp();
  session.receive(Array.from({ length: 20_001 }, (_, id) => command(id)));
  await clock.run();
  expect(proposed).toHaveLength(20_000);
  expect(decodeForwardOutcomes(messages[1] ?? new Uint8Array(0))).toEqual([
    {
      id: 20_000,
      outcome: {
        kind: 'refused',
        code: 'OVERLOADED',
        message: 'too many forwarded commands are undecided',
      },
    },
  ]);
  proposed[0]?.settle({ kind: 'unknown' });
  await clock.run();
  session.receive([command(1)]);
  expect(proposed).toHaveLength(20_001);
});

test('nothing is written or proposed after the stream closes', async () => {
  const { clock, session, proposed, responseIds } = await setUp();
  session.receive([command(1), command(2)]);
  proposed[0]?.settle({ kind: 'unknown' });
  session.close();
  proposed[1]?.settle({ kind: 'unknown' });
  await clock.run();
  expect(responseIds()).toEqual([[]]);
  session.receive([command(3)]);
  expect(proposed).toHaveLength(2);
});
