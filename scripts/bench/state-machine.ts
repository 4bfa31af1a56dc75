/** Helpers of the scenarios that measure the state machine in this process, on a real LevelDB. */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import { openEngines } from '../../node/index.ts';
import type { Entry } from '../../raft/index.ts';
import {
  encodeCommand,
  entryChecksum,
  KvStateMachine,
  NodeDisk,
  stateMachineDefaults,
} from '../../storage/index.ts';
import type { Mutation } from '../../api/model/index.ts';
import { clock } from './load/grpc-load.ts';

export async function openStateMachine(directory: string): Promise<KvStateMachine> {
  return await KvStateMachine.open(stateMachineDefaults, {
    directory: await openEngines(directory, { disk: new NodeDisk(), clock }),
    clock,
    logger: silentLogger,
    onFatal: (error) => {
      throw error;
    },
  });
}

export function entryWith(index: number, mutations: readonly Mutation[]): Entry {
  const command = encodeCommand({ kind: 'atomic', database: 0, checks: [], mutations });
  const id = { index: asLogIndex(index), term: asTerm(1) };
  const fields = { ...id, kind: 'normal', stampedAt: clock.wall(), command } as const;
  return { ...fields, crc: entryChecksum(fields) };
}
