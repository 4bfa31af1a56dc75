import { expect } from 'vitest';
import { encodeKey, type LoadAction } from '../../../../api/model/index.ts';
import { callerOf, findLoadProblem, readForLoad, writeState } from '../../../../storage/index.ts';
import type { AtomicCommand } from '../../../../storage/index.ts';
import { uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, u64 } from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

export const replaced = { kind: 'sessionRefused', reason: 'replaced' };

/** Increments the counter `name`, under that name as the idempotency key. */
export function pay(name: string, database = 0, user?: string): AtomicCommand {
  return {
    ...atomic({
      database,
      mutations: [{ kind: 'increment', key: encodeKey([name]), value: u64(1n) }],
    }),
    idempotency: { key: Buffer.from(name), deadlineMs: 0, caller: callerOf(user) },
  };
}

export function countOf({ machine }: DrivenMachine, name: string, database = 0): number {
  return machine.get(database, encodeKey([name]))?.value.bytes[0] ?? 0;
}

export function raise(driven: DrivenMachine, version = 5): DrivenMachine {
  driven.apply({ kind: 'raiseClusterVersion', term, version });
  return driven;
}

/** Returns the state that a backup of all databases, or of one, restores. */
export async function backUp(
  { machine }: DrivenMachine,
  database?: number,
): Promise<DrivenMachine> {
  const [records, directory] = [machine.openRecords(), new MemoryDirectory()];
  const state = { mark: records.mark, clusterVersion: machine.clusterVersion };
  await writeState(directory.engine, state, records.read({ database, batchBytes: 100_000 }));
  records.close();
  return await DrivenMachine.open(directory);
}

/** Loads the backup's default database as the database `uuidOf(id)`. */
export async function load(
  into: DrivenMachine,
  backup: DrivenMachine,
  id: number,
  withResults = true,
): Promise<void> {
  const actions: LoadAction[] = [{ kind: 'begin', name: `copy${id}` }];
  for await (const { action } of readForLoad(backup.machine, 0, { withResults }))
    actions.push(action);
  actions.push({ kind: 'publish' });
  for (const [step, action] of actions.entries()) {
    expect(findLoadProblem(action)).toBeUndefined();
    expect(into.apply({ kind: 'loadDatabase', id: uuidOf(id), step, action })).toMatchObject({
      outcome: 'done',
    });
  }
}
