/** Helpers of the scenarios that measure the state machine in this process, on a real LevelDB. */
import { asLogIndex, asTerm, asWallMs } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import type { Entry } from '../../raft/index.ts';
import type { Command } from '../../storage/index.ts';
import {
  encodeCommand,
  Generations,
  KvStateMachine,
  openDiskEngine,
  type Engine,
  NodeDisk,
  stateMachineDefaults,
} from '../../storage/index.ts';
import { print } from '../lib/report.ts';
import { clock } from './cluster.ts';

export async function openStateMachine(directory: string): Promise<KvStateMachine> {
  const deps = { disk: new NodeDisk(), openEngine, logger: silentLogger };
  return await KvStateMachine.open(stateMachineDefaults, {
    directory: await Generations.open({ directory }, deps),
    clock,
    logger: silentLogger,
    onFatal: (error) => {
      throw error;
    },
  });
}

export function entryWith(index: number, command: Command): Entry {
  return {
    index: asLogIndex(index),
    term: asTerm(1),
    kind: 'normal',
    stampedAt: asWallMs(index),
    command: encodeCommand(command),
    crc: 0,
  };
}

/** Spreads consecutive numbers over the key space. */
export function scatter(number: number): number {
  return Math.imul(number, 0x9e_37_79_b1) >>> 0;
}

export function report(what: string, value: number, unit: string): void {
  print(`${what.padEnd(56)} ${value.toFixed(2).padStart(10)} ${unit}`);
}

async function openEngine(path: string): Promise<Engine> {
  return await openDiskEngine({ path }, { disk: new NodeDisk(), clock });
}
