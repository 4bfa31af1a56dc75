/**
 * Restarts nodes in the same pattern in each quarter. Leadership follows a pattern too, so that a node has the same
 * work in each. The third node is never restarted and leads most of the time, because a restart would hide a leak.
 */
import { poll } from '../../../tools/launcher/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import type { Cluster, StopSignal } from './cluster.ts';
import { excusedMsMax } from './expiries.ts';
import type { Expiries } from './expiries.ts';
import type { Run } from './run.ts';

const pattern = [
  { position: 0, isLeader: true, signal: 'SIGKILL' },
  { position: 1, isLeader: false, signal: 'SIGTERM' },
  { position: 1, isLeader: true, signal: 'SIGTERM' },
  { position: 0, isLeader: false, signal: 'SIGKILL' },
] as const;
/** A run too short for the whole pattern takes its first steps. */
const stepMsMin = 25_000;
const leaderCheckMs = 5000;

type Context = { readonly run: Run; readonly cluster: Cluster; readonly expiries: Expiries };

export async function restartNodes(context: Context): Promise<void> {
  const { run, cluster } = context;
  const steps = pattern.slice(0, Math.max(1, Math.floor(run.quarterMs / stepMsMin)));
  const stepMs = run.quarterMs / steps.length;
  for (const [at, { position, isLeader, signal }] of run.quarters.flatMap(() => steps).entries()) {
    const [node, spared] = [cluster.nodes[position], cluster.nodes[2]];
    if (node === undefined || spared === undefined) throw new Error('the soak needs three nodes');
    await keepLeader(context, isLeader ? node : spared, (at + 0.5) * stepMs);
    if (run.isOver()) return;
    await restart(context, node, signal);
    await keepLeader(context, spared, (at + 1) * stepMs);
  }
}

/** A leader whose disk stalls gives up leadership, and with it the backups, which would make the quarters unequal. */
async function keepLeader(context: Context, node: NodePlan, untilMs: number): Promise<void> {
  const { run } = context;
  await makeLeader(context, node);
  while (run.elapsedMs < untilMs && !run.isOver()) {
    await run.sleepUntil(Math.min(untilMs, run.elapsedMs + leaderCheckMs));
    await makeLeader(context, node);
  }
}

async function makeLeader({ run, cluster, expiries }: Context, node: NodePlan): Promise<void> {
  await cluster.waitFor(`the leadership of ${node.name}`, async () => {
    const { leader } = await cluster.roles();
    if (leader === node || run.isOver()) return true;
    if (leader === undefined) return false;
    try {
      await expiries.excuse(
        `transfer to ${node.name}`,
        cluster.cli('cluster', 'transfer-leader', node.name),
      );
    } catch (error) {
      run.log(String(error).trim().replaceAll('\n', ' '));
      await run.sleepUntil(run.elapsedMs + 5000);
    }
    return false;
  });
}

async function restart(
  { run, cluster, expiries }: Context,
  node: NodePlan,
  signal: StopSignal,
): Promise<void> {
  const { leader, watched } = await cluster.roles();
  run.log(
    `${signal} to ${node.name}, ${node === leader ? 'the leader' : 'a follower'}${node === watched ? ', which serves the watcher' : ''}`,
  );
  const stopped = run.guard(cluster.stop(node, signal));
  if (node === leader || node === watched) {
    const others = cluster.nodes.filter((other) => other !== node);
    const isReplaced = async (): Promise<true | undefined> =>
      Object.values(await cluster.roles(others)).includes(undefined) ? undefined : true;
    await expiries.excuse(
      `failover from ${node.name}`,
      poll(isReplaced, { timeoutMs: excusedMsMax, intervalMs: 100 }),
    );
  }
  await stopped;
  await cluster.start(node);
}
