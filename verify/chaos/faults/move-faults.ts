/** Waits until a move is in a chosen phase, then injects a fault into its source, its target or the first group. */
import { setTimeout as pause } from 'node:timers/promises';
import { invariant } from '../../../base/invariant.ts';
import { poll } from '../../../tools/launcher/index.ts';
import { pick } from '../../sim/index.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import { WaitTimeoutError } from '../cluster/cluster.ts';
import { moveMsMax } from '../mover.ts';
import type { Move } from '../mover.ts';
import type { Moves } from '../moves.ts';
import { namesOf } from './fault.ts';
import type { Fault } from './fault.ts';
import { setBothWays, setLinks } from './network-faults.ts';

type Phase = 'waiting' | 'copying' | 'verifying' | 'switching' | 'arrived';

/** `switching` spans the seal, the activation and the change of the directory. A random delay reaches each of them. */
const switchMsMax = 50;
/** For the phases that take a few round trips, and for the others. */
const pollMs = { short: 25, long: 100 };
const arrivedMsMax = 1000;

type Nodes = readonly ChaosNode[];
type Scene = {
  /** The nodes of the group that is hit; its leader; the group at the other end of the move; all other groups. */
  readonly [part in 'own' | 'leader' | 'partner' | 'others']: Nodes;
} & { readonly block: (from: Nodes, to: Nodes) => void; readonly split: Scene['block'] };

const pauseLeader = ({ leader }: Scene): void => leader[0]?.pause();

const faults: readonly (readonly ['leader' | 'own', string, (scene: Scene) => unknown])[] = [
  ['leader', 'is killed', ({ leader }) => leader[0]?.kill()],
  ['leader', 'is paused', pauseLeader],
  ['leader', 'is partitioned from its followers', ({ split, leader, own }) => split(leader, own)],
  [
    'leader',
    'is partitioned from all nodes',
    ({ split, leader, own, others }) => split(leader, [...own, ...others]),
  ],
  ['own', 'loses power', ({ own }) => Promise.all(own.map((node) => node.cutPower()))],
  ['own', 'is partitioned from its partner', ({ split, own, partner }) => split(own, partner)],
  ['own', 'is partitioned from all groups', ({ split, own, others }) => split(own, others)],
  ['own', 'cannot send to other groups', ({ block, own, others }) => block(own, others)],
];

export function hitMove(phase: Phase): Fault {
  return async ({ moves, random, note, hold }) => {
    invariant(moves !== undefined, 'a fault in a move needs groups');
    const { testbed } = moves.access;
    const [part, text, inject] = pick(random, faults);
    const role = pick(random, ['source', 'source', 'target', 'target', 'first'] as const);
    await moves.awaitReady();
    const found = await poll(() => findMove(moves, phase), {
      timeoutMs: moveMsMax,
      intervalMs: phase === 'waiting' || phase === 'switching' ? pollMs.short : pollMs.long,
    });
    if (found === undefined) throw new WaitTimeoutError(`no move reached the phase "${phase}"`);
    if (phase === 'switching') await pause(random.next() * switchMsMax);
    const { name, source, target } = found;
    const group = role === 'first' ? testbed.group('g1') : found[role];
    const blockWith =
      (set: typeof setLinks): Scene['block'] =>
      (from, to) =>
        set(group, namesOf({ nodes: from }), namesOf({ nodes: to }), { isBlocked: true });
    const scene: Scene = {
      own: group.nodes,
      leader: group.nodes.filter((node) => node === moves.access.lastLeaderOf(group)),
      partner: (group === source ? target : source).nodes,
      others: testbed.machines.filter((node) => !group.nodes.includes(node)),
      block: blockWith(setLinks),
      split: blockWith(setBothWays),
    };
    const names = namesOf({ nodes: scene[part] });
    const subject = part === 'own' ? group.name : `the leader ${names.join()} of ${group.name}`;
    note(
      `${subject} ${text} while ${name} moves from ${source.name} to ${target.name} (${phase})`,
      names,
      inject === pauseLeader,
    );
    await inject(scene);
    await hold();
    testbed.heal();
    await moves.awaitReady();
  };
}

async function findMove(
  { movers, access }: Moves,
  phase: Phase,
): Promise<(Move & { readonly name: string }) | undefined> {
  for (const { move, database } of movers) {
    if (move === undefined) continue;
    const found = { ...move, name: database.name };
    const { end, source } = move;
    if (phase === 'arrived') {
      if (end?.hasArrived === true && performance.now() - end.at < arrivedMsMax) return found;
    } else if (end === undefined) {
      const reported = (await access.ask(source, { report: true }))?.report?.moves ?? [];
      if (reported.some((each) => each.database === database.number && each.phase === phase))
        return found;
    }
  }
  return undefined;
}
