/** Network faults: partitions, delay and packet loss. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LinkFaults } from '../../../tools/launcher/index.ts';
import { between, pick } from '../../sim/index.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import { clientsParty } from '../cluster/network.ts';
import { namesOf, pickTarget } from './fault.ts';
import type { Fault, FaultContext } from './fault.ts';

/** The range of times between two state changes of a flapping link. */
const flapMs = [100, 1200] as const;

type Names = readonly string[];

/** Applies `faults` to the links from each of `from` to each of `to`, in that direction only. */
export function setLinks(
  cluster: ChaosCluster,
  from: Names,
  to: Names,
  faults: Partial<LinkFaults>,
): void {
  for (const one of from) {
    for (const other of to) if (one !== other) cluster.network.setFaults(one, other, faults);
  }
}

export function setBothWays(
  cluster: ChaosCluster,
  some: Names,
  others: Names,
  faults: Partial<LinkFaults>,
): void {
  setLinks(cluster, some, others, faults);
  setLinks(cluster, others, some, faults);
}

/** Blocks both directions between two groups for the duration of the fault. */
export async function separate(
  { cluster, hold }: FaultContext,
  some: Names,
  others: Names,
): Promise<void> {
  setBothWays(cluster, some, others, { isBlocked: true });
  await hold();
  setBothWays(cluster, some, others, { isBlocked: false });
}

/** Splits the nodes into the largest minority, which includes the leader half the time, and the rest. */
async function split({ cluster, random }: FaultContext): Promise<readonly [Names, Names]> {
  const { node: leader } = await cluster.leader();
  const count = Math.floor((cluster.nodes.length - 1) / 2);
  const others = namesOf(cluster).filter((name) => name !== leader.name);
  const hasLeader = random.next() < 0.5;
  const start = Math.floor(random.next() * others.length);
  const rotated = [...others.slice(start), ...others.slice(0, start)];
  const minority = (hasLeader ? [leader.name, ...rotated] : rotated).slice(0, count);
  return [minority, namesOf(cluster).filter((name) => !minority.includes(name))];
}

/** Clients can still reach every node. */
export const isolateLeader: Fault = async (context) => {
  const { node } = await context.cluster.leader();
  context.note(`the leader ${node.name} is partitioned from the other nodes`, [node.name]);
  await separate(context, [node.name], namesOf(context.cluster));
};

export const partition: Fault = async (context) => {
  const [minority, rest] = await split(context);
  context.note(
    `the network is partitioned into ${minority.join(', ')} and ${rest.join(', ')}`,
    minority,
  );
  await separate(context, minority, rest);
};

export const oneWayPartition: Fault = async (context) => {
  const { cluster, random, note, hold } = context;
  const [minority, rest] = await split(context);
  const [from, to] = random.next() < 0.5 ? [rest, minority] : [minority, rest];
  note(`traffic from ${from.join(', ')} to ${to.join(', ')} is blocked`, minority);
  setLinks(cluster, from, to, { isBlocked: true });
  await hold();
  setLinks(cluster, from, to, { isBlocked: false });
};

/** Partitions two groups from each other, while one node stays connected to both. */
export const bridge: Fault = async (context) => {
  const names = namesOf(context.cluster);
  const middle = pick(context.random, names);
  const others = names.filter((name) => name !== middle);
  const left = others.slice(0, Math.floor(others.length / 2));
  const right = others.slice(left.length);
  context.note(
    `${left.join(', ')} and ${right.join(', ')} reach ${middle} but not each other`,
    names,
  );
  await separate(context, left, right);
};

export const flappingLink: Fault = async ({ cluster, random, note, hold }) => {
  const { node: leader } = await cluster.leader();
  const followers = namesOf(cluster).filter((name) => name !== leader.name);
  const other = pick(random, followers);
  note(`the link between ${leader.name} and ${other} flaps`, [leader.name, other]);
  const ended = hold().then(() => true);
  for (let [isBlocked, hasEnded] = [true, false]; !hasEnded; isBlocked = !isBlocked) {
    setBothWays(cluster, [leader.name], [other], { isBlocked });
    if (random.next() < 0.3) cluster.network.reset(leader.name, other);
    hasEnded = await Promise.race([ended, sleep(between(random, ...flapMs), false)]);
  }
  setBothWays(cluster, [leader.name], [other], { isBlocked: false });
};

export const delay: Fault = async ({ cluster, random, note, hold }) => {
  const delayMs = Math.round(between(random, 5, 120));
  const names = namesOf(cluster);
  note(`traffic between nodes is delayed by ${delayMs} ms each way`, names);
  setLinks(cluster, names, names, { delayMs });
  await hold();
  setLinks(cluster, names, names, { delayMs: 0 });
};

export const loss: Fault = async ({ cluster, random, note, hold }) => {
  const lossShare = between(random, 0.005, 0.05);
  const names = namesOf(cluster);
  note(`${(100 * lossShare).toFixed(1)} % of the packets between nodes are lost`, names);
  setLinks(cluster, names, names, { lossShare });
  await hold();
  setLinks(cluster, names, names, { lossShare: 0 });
};

/** The node stays connected to its peers and may remain leader. */
export const isolateFromClients: Fault = async (context) => {
  const { name } = await pickTarget(context, 0.6);
  context.note(`${name} is partitioned from the clients`, [name]);
  await separate(context, [name], [clientsParty]);
};
