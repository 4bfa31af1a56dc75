/** Flipped bits in a node's files. The node must notice the damage, and repair it without an operator. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pick } from '../../sim/index.ts';
import { recoveryMsMax } from '../checks/recovery.ts';
import type { ChaosNode } from '../cluster/chaos-node.ts';
import { WaitTimeoutError } from '../cluster/cluster.ts';
import { permitLine } from '../cluster/find-repairs.ts';
import type { Repair } from '../cluster/find-repairs.ts';
import { flipBit, inLog, inOldEntry, inState } from '../cluster/flip-bit.ts';
import type { FindPlace } from '../cluster/flip-bit.ts';
import { namesOf, pickTarget } from './fault.ts';
import type { Fault, FaultContext } from './fault.ts';

/** A bit may lie in bytes that the node never reads again, such as an obsolete table. The fault then flips another. */
const attemptsMax = 5;

type Damage = {
  readonly what: string;
  readonly findPlace: FindPlace;
  readonly end: 'kill' | 'stop';
  /** Any other repair gives up more than the damage requires, and fails the run. */
  readonly repairs: readonly Repair[];
};

/** After a crash, damage at the very end of the log may leave the vote unknown, which costs the identity. */
export const damagedLog: Fault = async (context) =>
  await damage(context, 1, {
    what: 'the log',
    findPlace: inLog,
    end: 'kill',
    repairs: ['log', 'identity'],
  });

/** Hits a majority, which no other node could help to a new identity. */
export const damagedOldLogs: Fault = async (context) =>
  await damage(context, Math.floor(context.cluster.nodes.length / 2) + 1, {
    what: 'an old log entry',
    findPlace: inOldEntry,
    end: 'stop',
    repairs: ['log'],
  });

export const damagedState: Fault = async (context) =>
  await damage(context, 1, {
    what: 'the state',
    findPlace: inState,
    end: 'stop',
    repairs: ['state'],
  });

async function damage(context: FaultContext, count: number, kind: Damage): Promise<void> {
  const { cluster, random, note } = context;
  await cluster.recovered(recoveryMsMax);
  await cluster.allVote(recoveryMsMax);
  const nodes = [await pickTarget(context)];
  while (nodes.length < count)
    nodes.push(
      pick(
        random,
        cluster.nodes.filter((node) => !nodes.includes(node)),
      ),
    );
  const names = namesOf({ nodes });
  note(`a bit flips in ${kind.what} of ${names.join(' and ')}`, names);
  for (let attempt = 0; attempt < attemptsMax; attempt += 1)
    if (await flipAndRestart(context, nodes, kind)) return;
  throw new WaitTimeoutError(`no node noticed any of ${attemptsMax} flipped bits`);
}

/** Returns whether a node noticed the damage. */
async function flipAndRestart(
  { cluster, random }: FaultContext,
  nodes: readonly ChaosNode[],
  { findPlace, end, repairs }: Damage,
): Promise<boolean> {
  for (const node of nodes) await node[end]();
  for (const node of nodes) {
    const place = await findPlace(node.dataDirectory, random);
    if (place === undefined) continue;
    await flipBit(place, random);
    node.appendToLog(permitLine(repairs, `flipped a bit at byte ${place.offset} of ${place.path}`));
  }
  const logs = nodes.map((node) => node.logFromNow());
  for (const node of nodes) node.start();
  // A start does not read every byte, and damage that stayed hidden would add to a later fault.
  for (const node of nodes) await cluster.scrub(node);
  await cluster.recovered(recoveryMsMax);
  await cluster.allVote(recoveryMsMax);
  await cluster.ready(recoveryMsMax);
  for (const node of nodes) {
    node.appendToLog(permitLine([], 'the fault has ended'));
    // A node counts these copies, and refuses a fourth repair within a day.
    for (const name of ['damaged', 'set-aside'])
      await rm(join(node.dataDirectory, name), { recursive: true, force: true });
  }
  return logs.some((read) => /damaged|repaired/.test(read()));
}
