/** A history that crosses from cluster version 1 to 2, for tests of state format 5 and for its golden files. */
import { asTerm } from '../../../base/brand.ts';
import type { Entry } from '../../../raft/index.ts';
import type { Command } from '../../../storage/kv/model/command.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import { decodeRecord } from '../../../storage/kv/model/record.ts';
import type { KvStateMachine } from '../../../storage/kv/state-machine.ts';
import { atomic, entryOf } from './kv-fixture.ts';
import type { ManualClock } from '../manual-clock.ts';

const sizes = [0, 12, 100, 2047, 2048, 4096];
/** The entry that raises the cluster version. */
export const RAISED = 25;
export const LAST = 36;
/** Makes a step of the migration 4 KiB. */
export const smallSteps = { checkpointBytesMax: 32 * 1024 };

/** The longer values contain every byte value. */
export function valueAt(index: number): Uint8Array {
  return Uint8Array.from({ length: sizes[index % sizes.length] ?? 0 }, (_, at) => index + 7 * at);
}

function commandAt(index: number): Command {
  if (index === 1) return { kind: 'openSession', ttlMs: 1e9 };
  if (index === RAISED) return { kind: 'raiseClusterVersion', term: asTerm(1), version: 2 };
  const key = encodeKey(['é', index % 29]);
  const value = { bytes: valueAt(index), encoding: 'bytes' } as const;
  if (index === 31) return atomic({ mutations: [{ kind: 'delete', key }] });
  const set: Mutation = { kind: 'set', key, value };
  if (index % 5 === 0)
    return atomic({ mutations: [{ ...set, expiry: { kind: 'at', ms: 2 ** 45 } }] });
  const other: Mutation = {
    kind: 'set',
    key: encodeKey(['other', index]),
    value: { bytes: Uint8Array.of(1), encoding: 'bytes' },
  };
  return index % 7 === 0
    ? { ...atomic({ mutations: [set, other] }), areSeparate: true }
    : atomic({ mutations: [set] });
}

/** Applies the history up to the entry `last`. */
export function applyHistory(machine: KvStateMachine, last: number): void {
  const entries: Entry[] = [];
  for (let index = machine.lastApplied + 1; index <= last; index += 1)
    entries.push(entryOf(index, commandAt(index)));
  machine.apply(entries);
}

/** Lists every entry as a client sees it. Throws if a get differs from the list. */
export async function entriesOf(machine: KvStateMachine): Promise<readonly string[]> {
  const view = machine.openView();
  const scan = view.scan({
    database: 0,
    start: new Uint8Array(),
    end: Uint8Array.of(255),
    reverse: false,
  });
  try {
    const entries = await scan.next({ countMax: Infinity, bytesMax: Infinity });
    return entries.map(({ key, record }) => {
      const listed = textOf(decodeRecord(record));
      if (textOf(machine.get(0, Buffer.from(key, 'latin1'))) !== listed)
        throw new Error('a get differs from the list');
      return `${key} ${listed}`;
    });
  } finally {
    await scan.close();
    view.close();
  }
}

function textOf(entry: ReturnType<KvStateMachine['get']>): string {
  return entry === undefined
    ? ''
    : Buffer.concat([entry.versionstamp, entry.value.bytes]).toString('base64');
}

export async function finishMigration(machine: KvStateMachine, clock: ManualClock): Promise<void> {
  await machine.checkpoint();
  while (machine.format === 'migrating') await stepMigration(machine, clock);
}

export async function stepMigration(machine: KvStateMachine, clock: ManualClock): Promise<void> {
  await clock.advance(10);
  await machine.whenDrained();
}
