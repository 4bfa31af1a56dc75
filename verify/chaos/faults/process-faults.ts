/** Process faults: kill, pause and restart. */
import { setTimeout as sleep } from 'node:timers/promises';
import { between } from '../../sim/index.ts';
import { namesOf, pickTarget } from './fault.ts';
import type { Fault } from './fault.ts';

/** Below the minimum election timeout. */
const shortPauseMsMax = 300;
/** The longest wait for the cluster to recover between two steps. */
const recoveryMsMax = 30_000;

/** A restarted node votes again within this time: it first waits out an election timeout (E-10). */
const rejoinMs = 2000;
/** Clients must be served again within this time of a leader kill. */
const electionMsMax = 3000;

/** Starts from a healthy cluster and keeps the leader down for a whole election, to measure failover alone. */
export const killLeader: Fault = async ({ cluster, note, hold }) => {
  await cluster.recovered(recoveryMsMax);
  await sleep(rejoinMs);
  const { node } = await cluster.leader();
  note(`the leader ${node.name} is killed`, [node.name]);
  await node.kill();
  await Promise.all([hold(), sleep(electionMsMax)]);
  node.start();
};

export const killAll: Fault = async ({ cluster, note, hold }) => {
  const { nodes } = cluster;
  note('all nodes are killed at once', namesOf(cluster));
  await Promise.all(nodes.map(async (node) => await node.kill()));
  await hold();
  for (const node of nodes) node.start();
};

/** The node resumes with its lease still valid or just expired. */
export const pauseBriefly: Fault = async (context) => {
  const node = await pickTarget(context);
  const durationMs = between(context.random, 50, shortPauseMsMax);
  context.note(`${node.name} is paused for ${Math.round(durationMs)} ms`, [node.name], true);
  node.pause();
  await sleep(durationMs);
  node.resume();
};

/** The leader resumes unaware that the others have elected a new one. */
export const pauseLeader: Fault = async ({ cluster, note, hold }) => {
  const { node } = await cluster.leader();
  note(`the leader ${node.name} is paused`, [node.name], true);
  node.pause();
  await hold();
  node.resume();
};

export const restart: Fault = async (context) => {
  const node = await pickTarget(context);
  context.note(`${node.name} is restarted gracefully`, [node.name]);
  await node.stop();
  node.start();
  await context.cluster.recovered(recoveryMsMax);
};

export const rollingRestart: Fault = async ({ cluster, note }) => {
  note('all nodes are restarted gracefully, one at a time', namesOf(cluster));
  for (const node of cluster.nodes) {
    await node.stop();
    node.start();
    await cluster.recovered(recoveryMsMax);
  }
};
