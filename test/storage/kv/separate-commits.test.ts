import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import type { AtomicCommand, Command } from '../../../storage/kv/model/command.ts';
import { encodeKey, formatVersionstamp, type Mutation } from '../../../api/model/index.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
  valueOf,
} from '../../support/storage/kv-fixture.ts';

const set = (name: string, ...bytes: readonly number[]): Mutation =>
  setOf([name], bytesValue(...bytes));
const remove = (name: string): Mutation => ({ kind: 'delete', key: encodeKey([name]) });
const expiring = (name: string): Mutation => ({
  kind: 'set',
  key: encodeKey([name]),
  value: bytesValue(9),
  expiry: { kind: 'in', ms: 60_000 },
});

function separately(...mutations: readonly Mutation[]): AtomicCommand {
  return { ...atomic({ mutations }), areSeparate: true };
}

async function after(...commands: readonly Command[]): Promise<KvStateMachine> {
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  machine.apply(commands.map((command, at) => entryOf(at + 1, command)));
  return machine;
}

function stampOf(machine: KvStateMachine, name: string): string | undefined {
  const found = machine.get(0, encodeKey([name]));
  return found && formatVersionstamp(found.versionstamp);
}

test('each commit has its own versionstamp and the last has that of the entry, also after a checkpoint', async () => {
  const many = Array.from({ length: 300 }, (_, at) => set(`k${at + 2}`, at & 0xff));
  const machine = await after(
    atomic({ mutations: [set('gone', 1)] }),
    separately(remove('gone'), ...many),
  );
  const read = () => ['gone', 'k2', 'k300', 'k301'].map((name) => stampOf(machine, name));
  const stamps = [
    undefined,
    '00000000000000010002',
    '0000000000000001012c',
    '00000000000000020000',
  ];
  expect(read()).toEqual(stamps);
  await machine.checkpoint();
  expect([read(), valueOf(machine, 'k12')]).toEqual([stamps, '0a']);
  await machine.close();
});

test('separate commits remove the expiry index keys of the records that they replace', async () => {
  const machine = await after(
    atomic({ mutations: ['a', 'b', 'c'].map(expiring) }),
    separately(set('a', 1), remove('b'), set('d', 1)),
  );
  expect(machine.expiringCount).toBe(1);
  await machine.close();
});

test('a session retry and a commit to a missing database write nothing', async () => {
  const once = {
    ...separately(set('a', 1), set('b', 1)),
    session: { id: 1, seq: 1, ackedUpTo: 0 },
  };
  const machine = await after(
    { kind: 'openSession', ttlMs: 60_000 },
    once,
    atomic({ mutations: [remove('a')] }),
    once,
    { ...separately(set('a', 2), set('b', 2)), database: 7 },
  );
  expect([valueOf(machine, 'a'), stampOf(machine, 'b')]).toEqual([
    undefined,
    '00000000000000020000',
  ]);
  expect(machine.get(7, encodeKey(['a']))).toBeUndefined();
  await machine.close();
});

test('the state hash of separate commits has a fixed value (H-1)', async () => {
  const long = Array.from({ length: 5000 }, (_, at) => at & 0xff);
  const mutations = [set('a'), remove('b'), set('\u00e9', 1), set('d', 1, 2), set('e', ...long)];
  const machine = await after(
    { kind: 'openSession', ttlMs: 60_000 },
    atomic({ mutations: ['a', 'b', 'c'].map(expiring) }),
    { ...separately(...mutations), session: { id: 1, seq: 1, ackedUpTo: 0 } },
  );
  expect(machine.hashAt(asLogIndex(3))).toBe('d4e259afa726cd2d');
  await machine.close();
});
