/** Faults of a node that holds a read lease. Clients still reach it, so a stale read would show. */
import { setTimeout as sleep } from 'node:timers/promises';
import { between, pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import type { Fault, FaultContext } from './fault.ts';
import { setLinks } from './network-faults.ts';

/** Just within the 5 % that nodes assume. */
const drift = 0.045;
const leaseWaitMsMax = 30_000;
/** Lets a lease be renewed by the drifting clocks. */
const driftLeadMs = 1000;

/** Something that happens to a holder. `set` begins or ends it. */
type Affliction = { readonly text: string; readonly set: (isOn: boolean) => Promise<void> | void };
type Afflict = (context: FaultContext, nodes: LeaseParties) => Affliction;
type LeaseParties = { readonly holder: ChaosNode; readonly leader: ChaosNode };

const paused: Afflict = (_, { holder }) => ({
  text: 'is paused',
  set: (isOn) => (isOn ? holder.pause() : holder.resume()),
});

function partitioned({ cluster, random }: FaultContext, { holder }: LeaseParties): Affliction {
  const way = pick(random, ['to', 'from', 'to and from'] as const);
  const all = cluster.machines.map(({ name }) => name);
  const set = (isBlocked: boolean): void => {
    if (way !== 'from') setLinks(cluster, [holder.name], all, { isBlocked });
    if (way !== 'to') setLinks(cluster, all, [holder.name], { isBlocked });
  };
  return { text: `loses its traffic ${way} the other nodes`, set };
}

const slow: Afflict = ({ cluster, random }, { holder, leader }) => {
  const delayMs = Math.round(between(random, 100, 1500));
  const isDisk = random.next() < 0.5;
  const setDelay = (ms: number): void => {
    if (isDisk) holder.conditions = { diskDelayMs: ms };
    else setLinks(cluster, [leader.name], [holder.name], { delayMs: ms });
  };
  return {
    text: `${isDisk ? 'writes to its disk' : 'hears from the leader'} ${delayMs} ms late`,
    set: (isOn) => setDelay(isOn ? delayMs : 0),
  };
};

/** The worst case for G-2: the holder's lease runs long and the leader's count of it short. */
const drifting: Afflict = (context, parties) => {
  const { holder, leader } = parties;
  const partition = partitioned(context, parties);
  return {
    text: `has a slow clock, the leader a fast one, and it ${partition.text}`,
    set: async (isOn) => {
      holder.conditions = { clockRate: isOn ? 1 - drift : 1 };
      leader.conditions = { clockRate: isOn ? 1 + drift : 1 };
      if (isOn) await sleep(driftLeadMs);
      await partition.set(isOn);
    },
  };
};

/** What the operator does while the holder is afflicted. */
type Action = {
  readonly text: string;
  readonly run: (context: FaultContext, parties: LeaseParties) => Promise<void>;
};

const transfer: Action = {
  text: 'leadership is transferred',
  run: async ({ cluster }) => await cluster.transferLeadership(),
};

const changeVoters: Action = {
  text: 'another voter is demoted',
  run: async ({ cluster, random }, { holder, leader }) => {
    const others = cluster.nodes.filter((node) => node !== holder && node !== leader);
    await cluster.change({ kind: 'demote', member: pick(random, others).nodeName });
  },
};

function holderFault(afflictions: readonly Afflict[], action?: Action): Fault {
  return async (context) => {
    const { cluster, random, note, hold } = context;
    const parties = await pickHolder(context);
    const { name } = parties.holder;
    const afflict = pick(random, afflictions);
    const { text, set } = afflict(context, parties);
    const also = action === undefined ? '' : `, and ${action.text}`;
    note(`the lease holder ${name} ${text}${also}`, [name], afflict === paused);
    await set(true);
    // The affliction ends on time, because the action may be unable to finish before that.
    const ended = hold().then(async () => await set(false));
    const settled = await Promise.allSettled([ended, action?.run(context, parties)]);
    if (action === changeVoters) await cluster.restoreVoters();
    for (const result of settled) if (result.status === 'rejected') throw result.reason;
  };
}

async function pickHolder({ cluster, random }: FaultContext): Promise<LeaseParties> {
  return await cluster.until('a read lease', leaseWaitMsMax, async () => {
    const { node: leader } = await cluster.leader();
    const holders = (await cluster.statuses(cluster.machines)).filter(
      ({ node, status }) => node !== leader && status.holdsReadLease === true,
    );
    return holders.length === 0 ? undefined : { holder: pick(random, holders).node, leader };
  });
}

const anyAffliction = [paused, partitioned, slow, drifting];

export const pauseHolder = holderFault([paused]);
export const partitionHolder = holderFault([partitioned]);
export const slowHolder = holderFault([slow]);
export const driftHolder = holderFault([drifting]);
export const transferPastHolder = holderFault(anyAffliction, transfer);
export const changeVotersPastHolder = holderFault(anyAffliction, changeVoters);
