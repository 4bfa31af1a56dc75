import { expect, test, vi } from 'vitest';
import { Admissions } from '../../../rpc/threads/thread/admissions.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const known = { owner: { database: 7 } };
const unknown = { owner: undefined };

function start(answer) {
  const clock = new ManualClock();
  return {
    clock,
    admissions: new Admissions(clock, unknown),
    ask: vi.fn<() => Promise<object>>(async () => answer),
  };
}

test('a known token makes no call wait, until a renewal shows that it is revoked', async () => {
  const { clock, admissions, ask } = start(known);
  await admissions.prepare({}, 'token', ask);
  const head = {};
  expect(admissions.prepare(head, 'token', ask)).toBeUndefined();
  expect([admissions.of(head), ask.mock.calls.length]).toEqual([known, 1]);
  ask.mockResolvedValue(unknown);
  await clock.advance(1000);
  expect(admissions.prepare({}, 'token', ask)).toBeUndefined();
  await clock.advance(1);
  expect(admissions.of(head)).toEqual(unknown);
  expect(admissions.prepare({}, 'token', ask)).toBeInstanceOf(Promise);
});

test('a call waits for the renewal of an old answer', async () => {
  const { clock, admissions, ask } = start(known);
  await admissions.prepare({}, 'token', ask);
  await clock.advance(10_000);
  expect(admissions.prepare({}, 'token', ask)).toBeInstanceOf(Promise);
});

test('a flood of unknown callers causes a bounded number of questions', () => {
  const { admissions, ask } = start(known);
  const heads = Array.from({ length: 5000 }, () => ({}));
  for (const head of heads) void admissions.prepare(head, undefined, ask);
  expect([ask.mock.calls.length, admissions.of(heads.at(-1))]).toEqual([4096, unknown]);
});

test('an open call learns that its token has reached the node', async () => {
  const { clock, admissions, ask } = start(unknown);
  const head = {};
  await admissions.prepare(head, 'token', ask);
  ask.mockResolvedValue(known);
  await clock.advance(1000);
  expect(admissions.of(head, ask)).toEqual(unknown);
  await clock.advance(1);
  expect(admissions.of(head)).toEqual(known);
});
