/** Waits until a move is in a chosen phase, then injects a fault into its source, its target or the first group. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { progress } from '../../../scripts/lib/report.ts';
import { poll } from '../../../tools/launcher/index.ts';
import type { ChaosNode } from '../../../verify/chaos/cluster/chaos-node.ts';
import { pick } from '../../../verify/sim/index.ts';
import type { Group, GroupsCluster } from './cluster.ts';
import type { Move, Mover } from './mover.ts';

/** `switching` comes twice: it spans the seal, the activation and the change of the directory. */
export const phases = [
  'switching',
  'copying',
  'verifying',
  'waiting',
  'arrived',
  'switching',
] as const;
type Phase = (typeof phases)[number];

type Nodes = readonly ChaosNode[];
type Scene = {
  /** The nodes of the group that is hit; its leader; the group at the other end of the move; all other groups. */
  readonly [part in 'own' | 'leader' | 'partner' | 'others']: Nodes;
} & { readonly block: (from: Nodes, to: Nodes) => void; readonly split: Scene['block'] };

const faults: Readonly<Record<string, (scene: Scene) => unknown>> = {
  'kill its leader': ({ leader }) => leader[0]?.kill(),
  'pause its leader': ({ leader }) => leader[0]?.pause(),
  'power off all its nodes': ({ own }) => Promise.all(own.map((node) => node.cutPower())),
  'partition its leader from its followers': ({ split, leader, own }) => split(leader, own),
  'partition its leader from all': ({ split, leader, own, others }) =>
    split(leader, [...own, ...others]),
  'partition it from its partner': ({ split, own, partner }) => split(own, partner),
  'partition it from all': ({ split, own, others }) => split(own, others),
  'block what it sends to other groups': ({ block, own, others }) => block(own, others),
};

/** Returns the phase of each fault. Rejects if the cluster does not recover from one. */
export async function injectFaults(
  cluster: GroupsCluster,
  movers: readonly Mover[],
  { random, signal }: { readonly random: Random; readonly signal: AbortSignal },
): Promise<readonly Phase[]> {
  const hit: Phase[] = [];
  for (let turn = 0; !signal.aborted; turn += 1) {
    const phase = phases[turn % phases.length] ?? 'switching';
    const [fault, inject] = pick(random, Object.entries(faults));
    const role = pick(random, ['source', 'source', 'target', 'target', 'first'] as const);
    const [delayMs, lastsMs] = [random.next() * 50, 500 + random.next() * 3000];
    const found = await poll(() => findMove(cluster, movers, phase), {
      timeoutMs: 15_000,
      intervalMs: 10,
    });
    if (found === undefined) {
      progress(`${new Date().toISOString()} no move was seen ${phase}`);
      continue;
    }
    const { name, source, target } = found;
    const group = role === 'first' ? cluster.group('g1') : found[role];
    if (phase === 'switching') await pause(delayMs);
    progress(
      `${new Date().toISOString()} ${name} ${source.name}→${target.name} ${phase}; ${group.name}: ${fault}`,
    );
    await inject(sceneOf(cluster, group, group === source ? target : source));
    hit.push(phase);
    await pause(lastsMs);
    cluster.heal();
    await cluster.awaitReady();
    await pause(1000);
  }
  return hit;
}

async function findMove(
  cluster: GroupsCluster,
  movers: readonly Mover[],
  phase: Phase,
): Promise<(Move & { readonly name: string }) | undefined> {
  for (const { move, database } of movers) {
    if (move === undefined) continue;
    const response = move.hasArrived ? undefined : await cluster.ask(move.source, { report: true });
    const reported = response?.report?.moves.find((each) => each.database === database.number);
    if ((move.hasArrived ? 'arrived' : reported?.phase) === phase)
      return { ...move, name: database.name };
  }
  return undefined;
}

function sceneOf(cluster: GroupsCluster, { nodes, leader }: Group, partner: Group): Scene {
  const block: Scene['block'] = (senders, receivers) => {
    for (const from of senders)
      for (const to of receivers)
        cluster.network.setFaults(from.name, to.name, { isBlocked: true });
  };
  return {
    own: nodes,
    leader: nodes.slice(leader, leader + 1),
    partner: partner.nodes,
    others: cluster.nodes.filter((node) => !nodes.includes(node)),
    block,
    split: (one, other) => {
      block(one, other);
      block(other, one);
    },
  };
}
