import { expect, test } from 'vitest';
import { asMonotonicMs, asNodeId, asTerm } from '../../base/brand.ts';
import type { CoreEvent, Entry } from '../../raft/index.ts';
import { RaftMeters } from '../../raft/meters.ts';

const leader = asNodeId('00000000000000a1');
const upTo = (index?: number) => (index === undefined ? [] : [{ index } as Entry]);

function drive() {
  const meters = new RaftMeters();
  const step = (now: number, ready: { append?: number; apply?: number; event?: CoreEvent }) => {
    const write = { seq: 1, mustSync: true, entries: upTo(ready.append) };
    const events = ready.event === undefined ? [] : [ready.event];
    meters.onReady({ events, write, apply: upTo(ready.apply) }, true, asMonotonicMs(now));
  };
  return { meters, step };
}

test('a batch is timed until its last entry is committed', () => {
  const { meters, step } = drive();
  step(0, { append: 2 });
  step(1, { append: 5 });
  step(10, { apply: 4 });
  expect(meters.commit.sumMs).toBe(10);
  step(21, { apply: 5 });
  expect(meters.commit.sumMs).toBe(30);
});

test('batches of an earlier leadership are not timed', () => {
  const { meters, step } = drive();
  step(0, { append: 2 });
  const event = {
    kind: 'roleChanged',
    role: 'candidate',
    term: asTerm(2),
    leader,
    reason: '',
  } as const;
  step(5, { event });
  step(9000, { apply: 2 });
  expect(meters).toMatchObject({ commit: { sumMs: 0 }, elections: 1 });
});

test('finding the same leader again is no leader change', () => {
  const { meters, step } = drive();
  for (const [term, known] of [
    [1, leader],
    [1, undefined],
    [1, leader],
    [2, leader],
  ] as const) {
    step(0, { event: { kind: 'leaderChanged', term: asTerm(term), leader: known } });
  }
  expect(meters.leaderChanges).toBe(2);
});
