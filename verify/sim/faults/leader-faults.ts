/**
 * Faults that depose several leaders in a row, right after their election or a commit. Each returns when the next is
 * deposed. Logs then diverge as in figure 8 of the Raft paper: long logs of old terms, short logs of new terms, and
 * commits that only a deposed leader knows of.
 */
import { chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { drawSeed, logUniform, later } from './fault.ts';
import type { FaultKind, FaultContext } from './fault.ts';
import { bothWays } from './network-faults.ts';
import { startAgain } from './process-faults.ts';

/** How long a fault waits for further leaders. */
const waitMsMax = 10_000;
/** The longest that a deposed leader stays away. */
const awayMsMax = 4000;

export const leaderFaults: readonly FaultKind[] = [
  { name: 'succession', weight: 6, inject: (context) => deposeInARow(context) },
  { name: 'slow-voters', weight: 3, inject: (context) => slowNextTerm(context) },
  { name: 'backlog', weight: 3, inject: (context) => slowWrites(context) },
];

/** The simulated data is too small for a real backlog. The task's next step, within a second, ends this one. */
function slowWrites({ cluster }: FaultContext): string | undefined {
  const { leader } = cluster;
  if (leader === undefined) return undefined;
  cluster.processOn(leader.number)?.throttle.allow('dropped_databases', 0);
  return `${leader.name} holds writes back for its background work`;
}

function deposeInARow(context: FaultContext): string {
  const { cluster, random } = context;
  const count = 2 + Math.floor(random.next() * 5);
  const withSlowVoters = chance(random, 0.5);
  let deposed = 0;
  let undo: (() => void) | undefined;
  followLeaders(context, count, (leader, term) => {
    if (withSlowVoters) slowOthers(context, leader);
    whenDue(context, leader, term, () => {
      const before = undo;
      undo = depose(context, leader);
      deposed += 1;
      cluster.trace(undefined, () => `${leader.name} is deposed, ${deposed} of ${count}`);
      before?.();
    });
  });
  return `the next ${count} leaders are deposed, each until the next one is`;
}

/** Deposes the leader after a commit that it has not announced, and delays the next leader's first commit. */
function slowNextTerm(context: FaultContext): string {
  const current = context.cluster.leader;
  followLeaders(context, 2, (leader, term) => {
    if (leader !== current) slowOthers(context, leader);
    else whenCommitted(context, leader, term, () => void depose(context, leader));
  });
  return `${current?.name ?? 'no leader'} is deposed, and disks are slow for the next leader`;
}

/** Calls `onElected` once per term for `count` leaders, starting with the current one. */
function followLeaders(
  { cluster, hasEnded }: FaultContext,
  count: number,
  onElected: (leader: Host, term: number) => void,
): void {
  let latestTerm = 0;
  let left = count;
  const end = cluster.scheduler.now + waitMsMax;
  const listener = (leader: Host, term: number): void => {
    if (hasEnded() || left === 0 || cluster.scheduler.now > end) cluster.onLeading.delete(listener);
    else if (term > latestTerm) {
      latestTerm = term;
      left -= 1;
      onElected(leader, term);
    }
  };
  cluster.onLeading.add(listener);
}

/** Runs `action` at a random point: before any node learns of the election, a little later, or at a commit. */
function whenDue(context: FaultContext, leader: Host, term: number, action: () => void): void {
  const { random } = context;
  const point = pick(random, ['won', 'later', 'committed'] as const);
  if (point === 'won') action();
  else if (point === 'later') later(context, logUniform(random, 0.1, 400), action);
  else whenCommitted(context, leader, term, action);
}

/** Runs `action` when the leader has advanced its commit index and no other node knows yet. */
function whenCommitted(
  context: FaultContext,
  leader: Host,
  term: number,
  action: () => void,
): void {
  const { cluster, random, hasEnded } = context;
  const notBefore = cluster.scheduler.now + (chance(random, 0.5) ? logUniform(random, 1, 500) : 0);
  let known: number | undefined;
  const listener = (host: Host, itsTerm: number): void => {
    if (hasEnded() || itsTerm > term) {
      cluster.onLeading.delete(listener);
      return;
    }
    if (host !== leader || itsTerm !== term || cluster.scheduler.now < notBefore) return;
    const { commitIndex } = cluster.processOn(host.number)?.status() ?? { commitIndex: 0 };
    known ??= commitIndex;
    if (commitIndex === known) return;
    cluster.onLeading.delete(listener);
    action();
  };
  cluster.onLeading.add(listener);
}

/**
 * Partitions the leader from all other nodes but at most one, and may crash it. Returns an idempotent undo function.
 */
function depose(context: FaultContext, leader: Host): () => void {
  const { cluster, random } = context;
  const others = othersThan(context, leader);
  const spared = chance(random, 0.4)
    ? pick(random, others.length > 0 ? others : [leader])
    : undefined;
  const links = others
    .filter((other) => other !== spared)
    .flatMap(({ number }) => bothWays(leader.number, number));
  const crash = pick(random, ['none', 'none', 'process crash', 'power loss'] as const);
  const crashSeed = drawSeed(random);
  const crashAfterMs = logUniform(random, 0.1, 100);
  const { bootCount } = leader;
  for (const [from, to] of links) cluster.network.block(from, to);
  if (crash !== 'none') {
    later(context, crashAfterMs, () => {
      if (leader.isAlive && leader.bootCount === bootCount) cluster.crash(leader, crash, crashSeed);
    });
  }
  let isBack = false;
  const undo = (): void => {
    if (isBack || context.hasEnded()) return;
    isBack = true;
    for (const [from, to] of links) cluster.network.unblock(from, to);
    // Restart after the crash, which may still be pending.
    later(context, crashAfterMs, () => startAgain(context, leader));
  };
  later(context, logUniform(random, 500, awayMsMax), undo);
  return undo;
}

/** Slows the followers' disks: they respond to heartbeats at once but acknowledge entries late. */
function slowOthers(context: FaultContext, leader: Host): void {
  const { random } = context;
  // Bounded, because a disk operation still in progress when the faults end must finish long before recovery times out.
  const slowness = logUniform(random, 30, 300);
  const forMs = logUniform(random, 50, 1500);
  for (const host of othersThan(context, leader)) {
    if (host.diskSlowness !== 1) continue;
    host.diskSlowness = slowness;
    later(context, forMs, () => {
      if (host.diskSlowness === slowness) host.diskSlowness = 1;
    });
  }
}

function othersThan({ cluster }: FaultContext, leader: Host): readonly Host[] {
  return cluster.hosts.filter((host) => host !== leader);
}
