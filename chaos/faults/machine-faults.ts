/** Disks and clocks that are not as they should be. */
import { setTimeout as pass } from 'node:timers/promises';
import { between, pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import type { Fault } from './fault.ts';

/** Within what nodes allow each other's clocks: 5 % of rate, and 10 s of the wall clock. */
const driftMax = 0.04;
const jumpMsMax = 8000;
/** A node writes to its log within this time, even if it has to start first. */
const writeMsMax = 20_000;
const slowBeforeMs = 100;
/** Nodes that start elect a leader within this time, most often. */
const electionMsMax = 4000;

export const slowDisk: Fault = async ({ cluster, random, note, last }) => {
  const { node: leader } = await cluster.leader();
  const node = random.next() < 0.5 ? leader : pick(random, cluster.nodes);
  const diskDelayMs = Math.round(between(random, 5, 250));
  note(`every write to the disk of ${node.name} takes ${diskDelayMs} ms longer`, [node.name]);
  node.conditions = { diskDelayMs };
  await last();
  node.conditions = { diskDelayMs: 0 };
};

/** A node must not outlive a write to its log that fails (W-12). Rejects with `WaitedInVain` if it does, or the fault has missed it. */
async function whenEnded(cluster: ChaosCluster, node: ChaosNode): Promise<void> {
  const before = node.endCount;
  await cluster.until(`${node.name} to end`, writeMsMax, () => node.endCount > before || undefined);
}

/** The node stops, as it must, and whoever supervises it starts it again and again. */
export const fullDisk: Fault = async ({ cluster, random, note, last }) => {
  const node = pick(random, cluster.nodes);
  note(`the disk of ${node.name} is full`, [node.name]);
  node.conditions = { diskError: 'ENOSPC' };
  try {
    await Promise.all([whenEnded(cluster, node), last()]);
  } finally {
    node.conditions = { diskError: undefined };
  }
};

export const failingSync: Fault = async ({ cluster, random, note }) => {
  const { node: leader } = await cluster.leader();
  const node = random.next() < 0.5 ? leader : pick(random, cluster.nodes);
  note(`writes to the disk of ${node.name} fail for a moment`, [node.name]);
  node.conditions = { diskError: 'EIO' };
  try {
    await whenEnded(cluster, node);
  } finally {
    node.conditions = { diskError: undefined };
  }
};

/** What a machine leaves that lost its power in the middle of a write. */
export const tornLog: Fault = async ({ cluster, random, note, last }) => {
  const node = pick(random, cluster.nodes);
  note(`${node.name} dies in the middle of a write to its log`, [node.name]);
  node.conditions = { diskError: 'torn' };
  try {
    await whenEnded(cluster, node);
    // So that it is not started again yet.
    await node.kill();
  } finally {
    node.conditions = { diskError: undefined };
  }
  await last();
  node.start();
};

/**
 * Only what was synced is there afterwards. The disks of all but the leader are slow before, so that these have writes under way, and
 * they come back without it: an answer that did not wait for their writes is found out.
 */
export const powerCut: Fault = async ({ cluster, random, note, last }) => {
  const { nodes } = cluster;
  note(
    'all nodes lose their power while they write',
    nodes.map(({ name }) => name),
  );
  const { node: leader } = await cluster.leader();
  const others = nodes.filter((node) => node !== leader);
  for (const node of others) node.conditions = { diskDelayMs: slowBeforeMs };
  await pass(between(random, 3, 6) * slowBeforeMs);
  await Promise.all(nodes.map(async (node) => await node.cutPower()));
  for (const node of others) node.conditions = { diskDelayMs: 0 };
  await last();
  for (const node of others) node.start();
  await pass(electionMsMax);
  leader.start();
};

export const clockJump: Fault = async ({ cluster, random, note, last }) => {
  const node = pick(random, cluster.nodes);
  const wallOffsetMs = Math.round(between(random, -jumpMsMax, jumpMsMax));
  note(`the wall clock of ${node.name} jumps by ${(wallOffsetMs / 1000).toFixed(1)} s`, [
    node.name,
  ]);
  node.conditions = { wallOffsetMs };
  await last();
  node.conditions = { wallOffsetMs: 0 };
};

export const clockDrift: Fault = async ({ cluster, random, note, last }) => {
  const node = pick(random, cluster.nodes);
  const drift = between(random, -driftMax, driftMax);
  const how = `${Math.abs(100 * drift).toFixed(1)} % too ${drift < 0 ? 'slow' : 'fast'}`;
  note(`the clock of ${node.name} runs ${how}`, [node.name]);
  node.conditions = { clockRate: 1 + drift };
  await last();
  node.conditions = { clockRate: 1 };
};
