import { expect, test } from 'vitest';
import type { NodeHealth } from '../../../../api/index.ts';
import { asNodeId } from '../../../../base/brand.ts';
import { HealthChecker, healthPollMs } from '../../../../verify/sim/oracle/health-checker.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';
import { Host } from '../../../../verify/sim/world/host.ts';
import { Scheduler } from '../../../../verify/sim/world/scheduler.ts';
import { statusOf } from '../../../support/sim/node-status.ts';

const voters = ['a', 'b', 'c'].map((letter) => asNodeId(letter.repeat(16)));
const status = {
  ...statusOf('leader', { voters, learners: [], members: new Map() }),
  leader: voters[0],
};
const ready: NodeHealth = {
  unready: undefined,
  servesEventual: true,
  isLive: true,
  lagMs: undefined,
  disk: { state: 'ok', syncMs: 1, stalledMs: 0, syncAgeMs: 0 },
  quorum: undefined,
};
const stalled: NodeHealth = {
  ...ready,
  unready: { cause: 'disk stalled', reason: '' },
  disk: { ...ready.disk, state: 'stalled' },
};
const tolerant: NodeHealth = { ...ready, quorum: { impaired: [], toleratedFailures: 1 } };

type Truth = { appliedIndex?: number; heardCount?: number; hung?: 'own' | 'peer'; resumes?: true };

/** Returns what is found if the first voter reports `health` for 20 s. */
async function findingOf(health: NodeHealth, truth: Truth): Promise<string | undefined> {
  const { appliedIndex = 0, heardCount = 2, hung } = truth;
  const scheduler = new Scheduler();
  const hostOf = (number: number): Host => new Host({ number, seed: 1, clockRate: 1 }, scheduler);
  const hosts = { own: hostOf(1), peer: hostOf(2) };
  const findings = new Findings(() => 0);
  const checker = new HealthChecker(
    {
      appliedIndex: () => appliedIndex,
      limitMsOf: () => 5000,
      numberOf: (id) => voters.indexOf(asNodeId(id)) + 1,
    },
    findings,
  );
  if (hung !== undefined) hosts[hung].hangDisk();
  for (let at = 0; at <= 20_000; at += healthPollMs) {
    scheduler.at(at, () => {
      if (truth.resumes && at % 4000 === 0) void [hosts.own.resumeDisk(), hosts.own.hangDisk()];
      for (const voter of voters.slice(1, 1 + heardCount)) checker.onReceived(hosts.own, voter);
      checker.check(hosts.peer, stalled, status);
      checker.check(hosts.own, health, status);
    });
  }
  await scheduler.run(
    20_000,
    () => undefined,
    () => false,
  );
  return findings.first?.message;
}

test.each<[string, NodeHealth, Truth]>([
  ['reports a lag of 100 ms', { ...ready, lagMs: 100 }, { appliedIndex: 1 }],
  ['is ready, but has lacked entry 1', ready, { appliedIndex: 1 }],
  ['is ready, but has received nothing', ready, { heardCount: 0 }],
  ['does not report that its disk has hung', ready, { hung: 'own' }],
  ['tolerates 1 failures, but only 2 of 3', tolerant, { heardCount: 1 }],
  ['tolerates 1 failures, but only 2', tolerant, { hung: 'peer' }],
])('a node that %s is caught', async (message, health, truth) => {
  expect(await findingOf(health, truth)).toContain(message);
  expect(await findingOf(health, {})).toBeUndefined();
  expect(await findingOf(stalled, truth)).toBeUndefined();
});

test('a disk that works between two reports has not hung all the time', async () => {
  expect(await findingOf(ready, { hung: 'own', resumes: true })).toBeUndefined();
});
