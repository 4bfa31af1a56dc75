/** Gray failures: disks, links and CPUs that are slow or hung while every process keeps running. */
import { noLinkFaults } from '../../../tools/launcher/index.ts';
import { between } from '../../sim/index.ts';
import { recoveryMsMax } from '../checks/recovery.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import { during, namesOf, pickTarget } from './fault.ts';
import type { Fault, FaultContext } from './fault.ts';
import { setBothWays } from './network-faults.ts';

type Scope = 'one' | 'all' | 'either';
type Targets = {
  readonly nodes: readonly ChaosNode[];
  readonly names: readonly string[];
  readonly text: string;
};

/** Waits for a healthy cluster, so that the other nodes can do without a single target. */
async function pickTargets(context: FaultContext, scope: Scope): Promise<Targets> {
  const { cluster, random } = context;
  await cluster.recovered(recoveryMsMax);
  if (scope === 'all' || (scope === 'either' && random.next() < 0.5)) {
    return { nodes: cluster.nodes, names: namesOf(cluster), text: 'all nodes' };
  }
  const node = await pickTarget(context);
  return { nodes: [node], names: [node.name], text: node.name };
}

/** The sync time is drawn from `range`, in election timeouts. */
function slowSyncs(scope: Scope, range: readonly [number, number]): Fault {
  return async (context) => {
    const { cluster, random, note, hold } = context;
    const { nodes, names, text } = await pickTargets(context, scope);
    const syncDelayMs = Math.round(between(random, ...range) * cluster.electionTimeoutMs);
    note(`a sync takes ${syncDelayMs} ms on ${text}`, names);
    await during(nodes, { syncDelayMs }, hold);
  };
}

export const slowSync = slowSyncs('one', [0.1, 2]);
/** A write can wait for three syncs in a row, and must still end within a call's timeout. */
export const slowSyncAll = slowSyncs('all', [0.5, 0.7]);

function hungDisks(scope: Scope): Fault {
  return async (context) => {
    const { nodes, names, text } = await pickTargets(context, scope);
    context.note(`disk writes hang on ${text}`, names);
    await during(nodes, { isDiskHung: true }, context.hold);
  };
}

export const hungDisk = hungDisks('one');
export const hungDiskAll = hungDisks('all');

/** Half the time the nodes also restart, which is when they need the most CPU. */
export const starvedCpu: Fault = async (context) => {
  const { random, note, hold } = context;
  const { nodes, names, text } = await pickTargets(context, 'either');
  const percent = Math.round(between(random, 10, 30));
  const restarts = random.next() < 0.5;
  note(
    `${text} can run only ${percent} % of the time${restarts ? ', after being killed' : ''}`,
    names,
  );
  await during(nodes, { cpuShare: percent / 100 }, async () => {
    if (restarts) await Promise.all(nodes.map(async (node) => await node.kill()));
    for (const node of nodes) node.start();
    await hold();
  });
};

export const slowAccept: Fault = async (context) => {
  const { cluster, random, note, hold } = context;
  const { names } = await pickTargets(context, 'all');
  const acceptDelayMs = Math.round(between(random, 1100, 1600));
  note(
    `connections between nodes are reset, and a new one is accepted after ${acceptDelayMs} ms`,
    names,
  );
  setBothWays(cluster, names, namesOf(cluster), { acceptDelayMs });
  for (const [at, one] of names.entries()) {
    for (const other of names.slice(at + 1)) cluster.network.reset(one, other);
  }
  await hold();
  setBothWays(cluster, names, namesOf(cluster), noLinkFaults);
};

export const slowLink: Fault = async (context) => {
  const { cluster, random, note, hold } = context;
  const { names, text } = await pickTargets(context, 'either');
  const delayMs = Math.round(between(random, 0.1, 0.3) * cluster.electionTimeoutMs);
  const kiBPerSecond = Math.round(between(random, 512, 2048));
  note(`the links of ${text} carry ${kiBPerSecond} KiB/s, ${delayMs} ms late`, names);
  setBothWays(cluster, names, namesOf(cluster), { delayMs, msPerKiB: 1000 / kiBPerSecond });
  await hold();
  setBothWays(cluster, names, namesOf(cluster), noLinkFaults);
};
