/** Runs one event while every client works on every route, in a database of its own. */
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFailed } from 'vitest';
import { poll } from '../../tools/launcher/index.ts';
import { advances, checkers, hasEnded, type Breach, type Period } from './checkers.ts';
import { owner, type MatrixCluster, type Nodes } from './cluster.ts';
import { guaranteesOf, isExcused, type Situation } from './exceptions.ts';
import { cells, type Guarantee, type Round } from './matrix.ts';
import { Network } from './network.ts';
import {
  leasedTopic,
  leaseMs,
  operationsOf,
  outageMsMax,
  tokenMs,
  type Operation,
} from './program/protocol.ts';
import { Programs } from './programs.ts';
import { Witness } from './witness.ts';

/** Of each wait for the clients. The checkers then report those that are late. */
const waitMsMax = 75_000;
/** Transfers on the slow link are under way after this. */
const headStartMs = 2000;
/** A claim that is no longer renewed has ended after this. */
const claimEndMs = leaseMs + 2000;
/** Well below the election timeout. */
const pauseMs = 500;
const signals = { kill: 'SIGKILL', freeze: 'SIGSTOP', restart: 'SIGTERM' } as const;

export type Finding = Breach & {
  readonly cell: string;
  readonly guarantee: Guarantee;
  readonly isExcused: boolean;
};

export async function runRound(cluster: MatrixCluster, round: Round): Promise<readonly Finding[]> {
  await cluster.recover();
  const database = round.name.replaceAll(' ', '-');
  const credentials = await cluster.createDatabase(database);
  const nodes = await cluster.findRoles();
  const { term } = await nodes.leader.status();
  const situations = cells.map((cell) => ({ ...cell, round, hasNewLeader: false }));
  const workers = situations.filter((each) => guaranteesOf(each).includes('job'));

  await using network = await Network.open(nodes);
  await using witness = await Witness.open(nodes['spare follower'], credentials.token);
  await using programs = new Programs();
  const seenBy = ({ name, client }: Situation) => ({
    observations: programs.observationsOf(name),
    register: witness.register,
    hasFeed: client !== 'Deno',
    repeatsStates: client === 'JSON',
  });
  const awaitProgress = async (isOutage = false): Promise<void> => {
    const period = { fromMs: Date.now(), toMs: Infinity };
    const hasAdvanced = (situation: Situation): boolean => {
      const seen = seenBy(situation);
      return (
        [
          'write',
          'read',
          'sequence',
          'chain',
          'transaction',
          'report',
          'stream',
          'renewal',
          'live list',
        ] as const
      )
        .filter((each) => guaranteesOf(situation).includes(each))
        .filter((each) => !(isOutage && isExcused(situation, each, 'waits for the node')))
        .flatMap<Operation>((each) => operationsOf[each])
        .filter((each) => each !== 'feed' || seen.hasFeed)
        .every((each) => advances(seen, each, period) || hasEnded(seen, each));
    };
    await until(() => situations.every(hasAdvanced), isOutage ? outageMsMax : waitMsMax);
  };

  await witness.prepare();
  await programs.start(situations, network, credentials);
  await awaitProgress();
  // A token's expiry is rounded to seconds.
  const firstTokensExpired = sleep(tokenMs + 1000);
  await Promise.all(workers.map(({ name }) => witness.enqueue(name)));
  await until(() =>
    workers.every((each) =>
      ['receive', 'receive ordered'].every((name) =>
        seenBy(each).observations.some(({ operation }) => operation === name),
      ),
    ),
  );
  for (const { name } of workers)
    for (const topic of [name, leasedTopic(name)]) witness.compete(topic);
  programs.cue('transfer');
  await sleep(headStartMs);

  let outage: Period | undefined;
  let claimsDecided: Promise<void> | undefined;
  if (round.event === 'move') {
    programs.cue('event');
    await cluster.groups.move(database, 'g1');
    await awaitProgress();
    await cluster.groups.move(database, owner);
  } else {
    await inject(nodes, programs, round, signals[round.event]);
    const fromMs = Date.now();
    // A new leader delivers the unclaimed jobs at once.
    if (!round.victims.includes('leader')) claimsDecided = sleep(claimEndMs);
    await awaitProgress(true);
    // A thawed node would carry renewals again, and hide a consumer that has not left it.
    if (round.event === 'freeze') await claimsDecided;
    outage = { fromMs, toMs: Date.now() };
    await cluster.recover();
  }
  await firstTokensExpired;
  const recoveredMs = Date.now();
  await Promise.all([awaitProgress(), claimsDecided]);
  programs.cue('end');
  await until(() => programs.areDone);

  const hasNewLeader = (await nodes['spare follower'].status()).term !== term;
  const findings: Finding[] = [];
  for (const situation of situations) {
    const cell = situation.name;
    const history = {
      ...structuredClone(seenBy(situation)),
      ...(await witness.resultsOf(situation)),
      outage,
      recoveredMs,
    };
    for (const guarantee of guaranteesOf(situation)) {
      for (const breach of checkers[guarantee](history)) {
        const excused = isExcused({ ...situation, hasNewLeader }, guarantee, breach.kind);
        findings.push({ ...breach, cell, guarantee, isExcused: excused });
      }
    }
  }
  return findings;
}

/** The surviving voters pause first, so that each writer has a write in flight that commits without its response. */
async function inject(
  nodes: Nodes,
  programs: Programs,
  { victims }: Round,
  signal: (typeof signals)[keyof typeof signals],
): Promise<void> {
  const survivors = (['leader', 'follower', 'spare follower'] as const).filter(
    (role) => !victims.includes(role),
  );
  for (const role of survivors) nodes[role].process.signal('SIGSTOP');
  programs.cue('event');
  await sleep(pauseMs);
  for (const role of victims) nodes[role].process.signal(signal);
  for (const role of survivors) nodes[role].process.signal('SIGCONT');
  if (signal === 'SIGSTOP') return;
  for (const role of victims) {
    const { code } = await nodes[role].process.exited;
    // The next start replaces the node's log.
    const { log } = nodes[role];
    onTestFailed(() => void process.stderr.write(`=== the stopped ${role}\n${log}\n`));
    if (signal === 'SIGTERM' && code !== 0) throw new Error(`the ${role} stopped with ${code}`);
  }
}

async function until(isDone: () => boolean, timeoutMs = waitMsMax): Promise<void> {
  await poll(() => isDone() || undefined, { timeoutMs, intervalMs: 200 });
}
