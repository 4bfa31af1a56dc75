/** Operator actions: leadership transfer and membership changes. */
import { pick } from '../../sim/index.ts';
import { recoveryMsMax } from '../checks/recovery.ts';
import { WaitTimeoutError } from '../cluster/cluster.ts';
import { pickTarget } from './fault.ts';
import type { Fault } from './fault.ts';

export const transferLeadership: Fault = async ({ cluster, note }) => {
  const { node } = await cluster.leader();
  note(`${node.name} transfers leadership`, [node.name]);
  await cluster.transferLeadership();
};

/** Replaces a node with a new one that has an empty disk. */
export const replaceNode: Fault = async ({ cluster, random, note }) => {
  const node = pick(random, cluster.nodes);
  note(`${node.name} loses its disk and is replaced by a new node`, [node.name]);
  try {
    await cluster.replace(node);
    await cluster.recovered(recoveryMsMax);
  } finally {
    // Restarts the old node if it could not be removed.
    node.start();
  }
};

/** The node starts as before, and nobody changes the membership for it. */
export const wipeDisk: Fault = async ({ cluster, random, note }) => {
  await cluster.recovered(recoveryMsMax);
  const node = await pickTarget({ cluster, random });
  note(`${node.name} loses its disk and heals by itself`, [node.name]);
  await node.kill();
  cluster.wipe(node);
  node.start();
  await cluster.votes(node, recoveryMsMax);
};

/** Demotes a voter and promotes it again: two membership changes, each through joint consensus. */
export const changeVoters: Fault = async ({ cluster, random, note, hold }) => {
  const { node: leader } = await cluster.leader();
  const others = cluster.nodes.filter((node) => node !== leader);
  const { name, nodeName } = pick(random, others);
  note(`${name} is demoted to a learner, then promoted again`, [name]);
  try {
    const isMember = await cluster.change({ kind: 'demote', member: nodeName });
    if (!isMember) throw new WaitTimeoutError(`${nodeName} is not a member`);
    await hold();
  } finally {
    // Also runs if the outcome of the demotion is unknown.
    await cluster.change({ kind: 'promote', member: nodeName });
  }
};
