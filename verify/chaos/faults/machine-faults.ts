/** Disk and clock faults. */
import { setTimeout as sleep } from 'node:timers/promises';
import { between, pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import { during, namesOf, pickTarget } from './fault.ts';
import type { Fault } from './fault.ts';

/** Within the bounds that nodes assume: 5 % rate drift and 10 s wall-clock skew. */
const driftMax = 0.04;
const jumpMsMax = 8000;
/** A node writes to its log within this time, even if it has to start first. */
const writeMsMax = 20_000;
const powerCutDelayMs = 100;
/** Restarted nodes usually elect a leader within this time. */
const electionMsMax = 4000;

export const slowDisk: Fault = async ({ cluster, random, note, hold }) => {
  const node = await pickTarget({ cluster, random });
  const diskDelayMs = Math.round(between(random, 5, 250));
  note(`disk writes on ${node.name} are delayed by ${diskDelayMs} ms`, [node.name]);
  await during([node], { diskDelayMs }, hold);
};

/**
 * Waits for the exit that must follow a failed log write (W-12). Times out if the node survives or the fault missed it.
 */
async function waitForExit(cluster: ChaosCluster, node: ChaosNode): Promise<void> {
  const before = node.endCount;
  await cluster.until(
    `${node.name} to exit`,
    writeMsMax,
    () => node.endCount > before || undefined,
  );
}

/** The node exits, as it must, and its supervisor keeps restarting it. */
export const fullDisk: Fault = async ({ cluster, random, note, hold }) => {
  const node = pick(random, cluster.nodes);
  note(`the disk of ${node.name} is full`, [node.name]);
  await during([node], { diskError: 'ENOSPC' }, async () => {
    await Promise.all([waitForExit(cluster, node), hold()]);
  });
};

export const failingSync: Fault = async ({ cluster, random, note }) => {
  const node = await pickTarget({ cluster, random });
  note(`disk writes on ${node.name} fail briefly`, [node.name]);
  await during([node], { diskError: 'EIO' }, async () => await waitForExit(cluster, node));
};

/** Simulates a power loss in the middle of a log write. */
export const tornLog: Fault = async ({ cluster, random, note, hold }) => {
  const node = pick(random, cluster.nodes);
  note(`${node.name} crashes in the middle of a log write`, [node.name]);
  await during([node], { diskError: 'torn' }, async () => {
    await waitForExit(cluster, node);
    // Prevents the automatic restart.
    await node.kill();
  });
  await hold();
  node.start();
};

/**
 * Discards all unsynced writes. The followers' disks are slowed first, so they have writes in flight, and they restart
 * before the leader. That exposes an acknowledgement sent before the fsync.
 */
export const powerCut: Fault = async ({ cluster, random, note, hold }) => {
  const { nodes } = cluster;
  note('all nodes lose power during writes', namesOf(cluster));
  const { node: leader } = await cluster.leader();
  const others = nodes.filter((node) => node !== leader);
  for (const node of others) node.conditions = { diskDelayMs: powerCutDelayMs };
  await sleep(between(random, 3, 6) * powerCutDelayMs);
  await Promise.all(nodes.map(async (node) => await node.cutPower()));
  for (const node of others) node.conditions = { diskDelayMs: 0 };
  await hold();
  for (const node of others) node.start();
  await sleep(electionMsMax);
  leader.start();
};

export const clockJump: Fault = async ({ cluster, random, note, hold }) => {
  const node = pick(random, cluster.nodes);
  const wallOffsetMs = Math.round(between(random, -jumpMsMax, jumpMsMax));
  note(`the wall clock of ${node.name} jumps by ${(wallOffsetMs / 1000).toFixed(1)} s`, [
    node.name,
  ]);
  await during([node], { wallOffsetMs }, hold);
};

export const clockDrift: Fault = async ({ cluster, random, note, hold }) => {
  const node = pick(random, cluster.nodes);
  const drift = between(random, -driftMax, driftMax);
  const how = `${Math.abs(100 * drift).toFixed(1)} % too ${drift < 0 ? 'slow' : 'fast'}`;
  note(`the clock of ${node.name} runs ${how}`, [node.name]);
  await during([node], { clockRate: 1 + drift }, hold);
};
