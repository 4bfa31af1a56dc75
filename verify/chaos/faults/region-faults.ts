/** Faults of whole regions, changes of their read leases, and the replica's comings and goings. */
import { pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import { regions } from '../cluster/regions.ts';
import { namesOf, pickTarget } from './fault.ts';
import type { Fault, FaultContext } from './fault.ts';
import { separate } from './network-faults.ts';

const joinMsMax = 60_000;

type Region = { readonly region: string; readonly machines: readonly ChaosNode[] };

/** More often than not, this is the leader's region. */
async function pickRegion(context: FaultContext): Promise<Region> {
  const { cluster } = context;
  const region = cluster.regionOf(await pickTarget(context)) ?? '';
  const machines = cluster.machines.filter((machine) => cluster.regionOf(machine) === region);
  return { region, machines };
}

export const loseRegion: Fault = async (context) => {
  const { region, machines } = await pickRegion(context);
  context.note(`all nodes in ${region} lose power`, namesOf({ nodes: machines }));
  await Promise.all(machines.map(async (machine) => await machine.cutPower()));
  await context.hold();
  for (const machine of machines) machine.start();
};

export const isolateRegion: Fault = async (context) => {
  const { region, machines } = await pickRegion(context);
  const others = context.cluster.machines.filter((machine) => !machines.includes(machine));
  context.note(`${region} is partitioned from the other regions`, namesOf({ nodes: machines }));
  await separate(context, namesOf({ nodes: machines }), namesOf({ nodes: others }));
};

export const toggleReadLeases: Fault = async ({ cluster, random, note, hold }) => {
  const region = pick(random, regions);
  note(`read leases in ${region} are turned off, then on again`, []);
  try {
    await cluster.setReadLeases(regions.filter((other) => other !== region));
    await hold();
  } finally {
    await cluster.setReadLeases(regions);
  }
};

/** Does what an autoscaler does: the new replica has no data, and is a new member. */
export const replaceReplica: Fault = async ({ cluster, random, note, hold }) => {
  const { replica } = cluster;
  if (replica === undefined) return;
  const isKilled = random.next() < 0.5;
  note(`the replica is ${isKilled ? 'killed' : 'stopped'}, and a new one joins`, [replica.name]);
  await (isKilled ? replica.kill() : replica.stop());
  cluster.wipe(replica);
  await hold();
  replica.start();
  await cluster.until('the new replica to serve', joinMsMax, async () => {
    // Its lease may take minutes, if replicas at its address have often failed.
    const health = (await cluster.statusOf(replica))?.status.health;
    return (health !== undefined && health.unready === undefined) || undefined;
  });
};
