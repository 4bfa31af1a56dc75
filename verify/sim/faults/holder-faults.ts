/**
 * Faults of a node that holds a read lease. Most come with a change that could end the leader's wait for that holder too
 * soon: a transfer, a step-down, a restart, or a new membership.
 */
import { electionTimeoutMs } from '../region-plan.ts';
import { between, chance, pick } from '../seeded-random.ts';
import type { Host } from '../world/host.ts';
import { drawSeed, later, logUniform } from './fault.ts';
import type { FaultContext, FaultKind } from './fault.ts';
import { allPairs, blockFor } from './network-faults.ts';
import { operatorFaults, operatorTimeoutMs } from './operator-faults.ts';
import { startAgain } from './process-faults.ts';

/** From a fraction of a lease to three. */
const troubleMs = { min: 300, max: 3000 };
/** Within the lease that the holder has when its trouble begins. */
const changeAfterMsMax = 700;

type Trouble = (context: FaultContext, holder: Host, forMs: number) => string | undefined;
type Change = (
  context: FaultContext,
  hosts: { readonly holder: Host; readonly leader: Host },
) => string | undefined;

export const holderFaults: readonly FaultKind[] = [
  { name: 'holder-paused', weight: 6, inject: (context) => inject(context, pause) },
  { name: 'holder-cut', weight: 20, inject: (context) => inject(context, cut) },
  { name: 'holder-slow', weight: 10, inject: (context) => inject(context, slow) },
  { name: 'holder-with-leader', weight: 8, inject: (context) => cutWithLeader(context) },
  { name: 'holder-at-step-down', weight: 8, inject: (context) => cutAtStepDown(context) },
  {
    name: 'paused-read',
    weight: 5,
    inject: (context) => {
      const { cluster, random } = context;
      const host = (chance(random, 0.75) ? drawHolder(context) : undefined) ?? cluster.leader;
      const process = host && cluster.processOn(host.number);
      if (host === undefined || process === undefined) return undefined;
      const forMs = between(random, cluster.timeouts.longestMs, troubleMs.max);
      process.readPauser.pauseInNextRead(forMs, context.hasEnded);
      return `${host.name} will pause for ${forMs.toFixed(0)} ms in the middle of a read`;
    },
  },
];

function inject(context: FaultContext, trouble: Trouble): string | undefined {
  const { cluster, random } = context;
  const holder = drawHolder(context);
  if (holder === undefined) return undefined;
  const what = trouble(context, holder, between(random, troubleMs.min, troubleMs.max));
  if (what === undefined || chance(random, 0.3)) return what;
  later(context, logUniform(random, 1, changeAfterMsMax), () => {
    const { leader } = cluster;
    const change = leader && pick(random, changes)(context, { holder, leader });
    if (change !== undefined) cluster.trace(undefined, () => `meanwhile ${change}`);
  });
  return what;
}

function drawHolder({ cluster, random }: FaultContext): Host | undefined {
  const { holders } = cluster;
  return holders.length === 0 ? undefined : pick(random, holders);
}

function pause({ random }: FaultContext, holder: Host, forMs: number): string {
  const isFrozen = chance(random, 0.4) && holder.freeze(forMs);
  if (!isFrozen) holder.pause(forMs);
  return `${holder.name} ${isFrozen ? 'freezes' : 'pauses'} for ${forMs.toFixed(0)} ms`;
}

function cut(context: FaultContext, holder: Host, forMs: number): string | undefined {
  return blockFor(context, drawLinks(context, holder), forMs);
}

/** The holder still hears a leader that has lost its quorum, while the other voters elect a new one. */
function cutWithLeader(context: FaultContext): string | undefined {
  const { cluster, random } = context;
  const { leader, view } = cluster;
  const holders = cluster.holders.filter(
    ({ number }) => !view.isVoter(number) || view.membership.voters.length >= 5,
  );
  if (leader === undefined || holders.length === 0) return undefined;
  const minority = new Set([pick(random, holders).number, leader.number]);
  const links = allPairs(context).filter(([from, to]) => minority.has(from) !== minority.has(to));
  return blockFor(context, links, troubleMs.max);
}

/** Stalls the leader's disk, and cuts a holder off shortly before the leader must step down. */
function cutAtStepDown(context: FaultContext): string | undefined {
  const { cluster, random } = context;
  const { leader } = cluster;
  if (leader === undefined) return undefined;
  leader.diskSlowness = Infinity;
  later(context, between(random, 0.7, 1.3) * electionTimeoutMs, () => {
    const holder = drawHolder(context);
    const what = holder && cut(context, holder, cluster.timeouts.longestMs);
    if (what !== undefined) cluster.trace(undefined, () => `meanwhile ${what}`);
  });
  later(context, troubleMs.max, () => {
    if (leader.diskSlowness === Infinity) cluster.healHost(leader);
  });
  return `the disk of ${leader.name} stalls`;
}

function slow(context: FaultContext, holder: Host, forMs: number): string | undefined {
  const { cluster, random } = context;
  if (chance(random, 0.4)) {
    if (holder.diskSlowness !== 1) return undefined;
    const slowness = logUniform(random, 50, 1000);
    holder.diskSlowness = slowness;
    later(context, forMs, () => {
      if (holder.diskSlowness === slowness) holder.diskSlowness = 1;
    });
    return `${holder.name}: disk ${slowness.toFixed(0)} times slower for ${forMs.toFixed(0)} ms`;
  }
  const links = drawLinks(context, holder);
  const extraMs = logUniform(random, 50, 1200);
  for (const [from, to] of links) cluster.network.slow(from, to, extraMs);
  later(context, forMs, () => {
    for (const [from, to] of links) cluster.network.slow(from, to, 0);
  });
  const names = links.map(([from, to]) => `n${from}>n${to}`).join(' ');
  return `${names} take ${extraMs.toFixed(0)} ms longer for ${forMs.toFixed(0)} ms`;
}

/** Draws the links to the holder, from it, or both. */
function drawLinks(context: FaultContext, { number }: Host): ReturnType<typeof allPairs> {
  const way = pick(context.random, ['in', 'out', 'both']);
  return allPairs(context).filter(
    ([from, to]) => (way !== 'in' && from === number) || (way !== 'out' && to === number),
  );
}

const operate =
  (name: string): Change =>
  (context) =>
    operatorFaults.find((kind) => kind.name === name)?.inject(context);

const changes: readonly Change[] = [
  operate('transfer'),
  operate('transfer'),
  operate('membership'),
  operate('remove'),
  ({ cluster }, { leader }) => {
    cluster.stop(leader);
    return `${leader.name} shuts down gracefully`;
  },
  (context, { leader }) => {
    // A sole voter leads again at once.
    context.cluster.crash(leader, 'process crash', drawSeed(context.random));
    later(context, logUniform(context.random, 1, 100), () => startAgain(context, leader));
    return `${leader.name} crashes and restarts`;
  },
  ({ cluster }, { holder, leader }) => {
    const process = cluster.processOn(leader.number);
    if (
      process === undefined ||
      holder === leader ||
      !cluster.isSettled ||
      !cluster.canLose(holder)
    )
      return undefined;
    const change = { kind: 'remove', member: cluster.namesakeOf(holder).name } as const;
    cluster.request(async () => await process.changeCluster(change, operatorTimeoutMs));
    return `${leader.name} is asked to remove ${holder.name}`;
  },
  (context, { leader }) => {
    const { cluster } = context;
    const before = cluster.placement.wanted.readLeaseRegions;
    if (before.length === 0) return undefined;
    cluster.placement.set({ readLeaseRegions: [] });
    later(context, troubleMs.max / 2, () => cluster.placement.set({ readLeaseRegions: before }));
    return `${leader.name} is asked to turn read leases off for a while`;
  },
];
