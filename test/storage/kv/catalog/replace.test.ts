import { afterEach, beforeEach, expect, test } from 'vitest';
import { countOverdue, readForLoad, writeState, type Command } from '../../../../storage/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { replacementOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';

const key = encodeKey(['a']);
const blobKey = encodeKey(['blob']);
const write = (database: number, byte: number) =>
  atomic({ database, mutations: [setOf(['a'], bytesValue(byte))] });
const create = (n: number): Command => ({ kind: 'createDatabase', id: uuidOf(n), name: `db${n}` });
let driven: DrivenMachine;

/** Returns the value in each of the databases 0 to 4. */
const values = ({ machine } = driven) =>
  [0, 1, 2, 3, 4].map((database) => machine.get(database, key)?.value.bytes[0] ?? '-').join(' ');

beforeEach(async () => {
  driven = await DrivenMachine.openOld();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 3 });
  for (const n of [1, 2]) driven.apply(create(n));
  for (const database of [0, 1, 2]) {
    driven.apply(write(database, 10 + database));
    const blob = driven.upload([Uint8Array.of(10 + database)], database);
    const expiry = { kind: 'in', ms: 1000 } as const;
    driven.apply(
      atomic({ database, mutations: [{ kind: 'setBlob', key: blobKey, blob, bytes: 1, expiry }] }),
    );
  }
});
afterEach(async () => await driven.machine.close());

test('later writes reach the new data, and dropping the old data leaves it alone', async () => {
  driven.apply(replacementOf(0, 1, 3));
  expect(values()).toBe('11 - 12 10 -');
  driven.apply({ ...write(0, 20), areSeparate: true });
  expect(driven.apply(write(1, 21))?.kind).toBe('rejected');
  await driven.cleanUp();
  await driven.restart();
  expect(values()).toBe('20 - 12 10 -');
  driven.apply({ kind: 'dropDatabase', id: uuidOf(3) });
  await driven.cleanUp();
  expect(values()).toBe('20 - 12 - -');
  expect(await driven.storedKeys('d')).toHaveLength(4);
  expect((await driven.storedKeys('m')).filter((each) => each.startsWith('mslot'))).toEqual([
    'mslot\0\0\0\0',
  ]);
});

test('a retry changes nothing, even after the replacement was undone', async () => {
  for (const _ of [1, 2])
    expect(driven.apply(replacementOf(1, 2, 3))).toMatchObject({ outcome: 'done' });
  expect(values()).toBe('10 12 - 11 -');
  driven.apply(replacementOf(1, 3, 4));
  driven.apply(replacementOf(1, 2, 3));
  await driven.cleanUp();
  driven.apply(replacementOf(1, 2, 3));
  expect(values()).toBe('10 11 - - 12');
});

test.each([
  ['a missing database', replacementOf(9, 1, 3), 'notFound'],
  ['a missing copy', replacementOf(1, 9, 3), 'notFound'],
  ['the database as its own copy', replacementOf(1, 1, 3), 'notFound'],
  ['a name in use', replacementOf(0, 1, 3, 'db2'), 'exists'],
  ['the name default', replacementOf(1, 2, 3, 'default'), 'exists'],
  ['an id in use', replacementOf(0, 9, 2, 'db2'), 'exists'],
])('%s changes nothing', (_, command, outcome) => {
  expect(driven.apply(command)).toMatchObject({ outcome });
  expect(values()).toBe('10 11 12 - -');
});

test('a session goes on, and does not repeat a write in the new data', () => {
  driven.apply({ kind: 'openSession', ttlMs: 1000 });
  const id = driven.machine.lastApplied;
  const send = (seq: number) =>
    driven.apply({ ...write(0, seq), session: { id, seq, ackedUpTo: 0 } });
  const first = send(1);
  driven.apply(replacementOf(0, 1, 3));
  expect([send(1), values()]).toEqual([first, '11 - 12 1 -']);
  send(2);
  expect(values()).toBe('2 - 12 1 -');
});

test('a view keeps the data that it was opened on', async () => {
  driven.apply(create(3));
  const before = driven.machine.openView();
  driven.apply(replacementOf(0, 3, 4));
  const counts = [];
  for (const view of [before, driven.machine.openView()]) {
    const scan = view.scan({ database: 0, start: key, end: Uint8Array.of(255), reverse: false });
    counts.push((await scan.next({ countMax: 9, bytesMax: 999 })).length);
    await scan.close();
    view.close();
  }
  expect(counts).toEqual([2, 0]);
});

test.each([
  [0, 11, '11 - - - -'],
  [3, 10, '- - - 10 -'],
])('a backup of database %i alone has its present data', async (database, byte, expected) => {
  driven.apply(replacementOf(0, 1, 3));
  const records = driven.machine.openRecords();
  const directory = new MemoryDirectory();
  await writeState(
    directory.engine,
    { mark: records.mark, clusterVersion: 3 },
    records.read({ database, batchBytes: 999 }),
  );
  records.close();
  const restored = await DrivenMachine.open(directory);
  restored.apply(create(9));
  const fresh = restored.machine.catalog.findByName('db9')?.number ?? 0;
  expect(values(restored)).toBe(expected);
  expect(await countOverdue(restored.machine, driven.now + 1000, database)).toBe(1);
  const chunks = [];
  for await (const { action } of readForLoad(restored.machine, database))
    if (action.kind === 'blobs') chunks.push(...Buffer.concat(action.blobs[0].chunks));
  expect(chunks).toEqual([byte]);
  const { slots } = restored.machine.catalog;
  for (const each of [0, database, fresh]) expect(slots.ownerOf(slots.of(each))).toBe(each);
  await restored.machine.close();
});
