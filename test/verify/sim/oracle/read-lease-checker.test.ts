import { expect, test } from 'vitest';
import { asLogIndex, asNodeId, asTerm } from '../../../../base/brand.ts';
import { defaultCoreConfig } from '../../../../raft/index.ts';
import type { CoreStatus } from '../../../../raft/index.ts';
import { ReadLeaseChecker } from '../../../../verify/sim/oracle/read-lease-checker.ts';
import { Timeouts } from '../../../../verify/sim/timeouts.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';
import { Host } from '../../../../verify/sim/world/host.ts';
import { Scheduler } from '../../../../verify/sim/world/scheduler.ts';
import { statusOf } from '../../../support/sim/node-status.ts';

const [voter, learner] = [asNodeId('a'.repeat(16)), asNodeId('b'.repeat(16))];
const membership = { voters: [voter], learners: [learner], members: new Map() };
const holding = { ...statusOf('follower', membership), holdsReadLease: true };
const leading = { ...statusOf('leader', membership), leader: voter };

function makeChecker() {
  const scheduler = new Scheduler();
  const findings = new Findings(() => scheduler.now);
  const hostOf = (number: number) => new Host({ number, seed: 1, clockRate: 1 }, scheduler);
  const [leader, holder] = [hostOf(1), hostOf(2)];
  const log = {
    committedIndex: 1,
    topCommittedTerm: 2,
    statusOf: (): CoreStatus => holding,
    hasCommitted: () => log.committedIndex === 1,
    termAt: () => 2,
  };
  const checker = new ReadLeaseChecker(new Timeouts(defaultCoreConfig), log, findings);
  checker.check(holder, holding);
  return { checker, log, leader, holder, scheduler, findings };
}

test.each([
  [2, 'I-25'],
  [3, 'G-3'],
])('a commit in term %i that a silent holder lacks violates %s', (term, rule) => {
  const { checker, log, leader, findings } = makeChecker();
  expect(findings.first).toBeUndefined();
  Object.assign(log, { committedIndex: 2, topCommittedTerm: term });
  checker.check(leader, leading);
  expect(findings.first?.rule).toBe(rule);
});

test('a TimeoutNow while a holder serves violates G-3', () => {
  const { checker, leader, findings } = makeChecker();
  const { term } = holding;
  const message = { kind: 'timeoutNow', last: { index: asLogIndex(1), term } } as const;
  checker.onSent(leader, { from: voter, to: learner, term, message });
  checker.check(leader, leading);
  expect(findings.first?.rule).toBe('G-3');
});

test('a lease that has ended by the clock of its holder delays nothing', () => {
  const { checker, log, leader, findings } = makeChecker();
  Object.assign(log, { committedIndex: 2, statusOf: () => statusOf('follower', membership) });
  checker.check(leader, leading);
  expect(findings.first).toBeUndefined();
});

test.each([
  ['dead', 500, undefined],
  ['dead', 600, 'G-9'],
  ['slow', 1000, undefined],
  ['slow', 1200, 'G-9'],
])('a %s holder that delays a commit by %i ms: %s', async (kind, delayMs, rule) => {
  const { checker, leader, scheduler, findings } = makeChecker();
  const [none, one] = [asLogIndex(0), asLogIndex(1)];
  const heartbeat = (): void => {
    const silentMs = kind === 'dead' ? scheduler.now : 0;
    const peer = {
      peer: learner,
      matchIndex: none,
      nextIndex: one,
      silentMs,
      lagMs: 0,
      disk: undefined,
      holdsReadLease: true,
    };
    const peers = [{ ...peer, state: 'replicate', learner: undefined } as const];
    const message = {
      kind: 'heartbeat',
      round: 1,
      commitIndex: none,
      leaseHeld: true,
      echo: undefined,
    } as const;
    checker.onSent(leader, { from: voter, to: learner, term: asTerm(2), message });
    checker.check(leader, { ...leading, lastIndex: one, durableIndex: one, peers });
  };
  heartbeat();
  await scheduler.run(
    delayMs,
    () => undefined,
    () => false,
  );
  heartbeat();
  expect(findings.first?.rule).toBe(rule);
});
