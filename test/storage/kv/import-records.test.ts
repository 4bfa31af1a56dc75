import { expect, test } from 'vitest';
import { asSlot } from '../../../base/brand.ts';
import { findCommandProblem, readImportRecord, storesMore } from '../../../storage/index.ts';
import { SizeScan } from '../../../storage/kv/usage/size-scan.ts';
import { isValidRecord } from '../../../storage/kv/validation/record-checks.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { idOf } from '../../support/storage/every-record.ts';

const setOf = (id, text, database = 1) => ({
  kind: 'setImportRecord',
  database,
  id,
  record: Buffer.from(text, 'latin1'),
});

async function open() {
  const driven = await DrivenMachine.open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  for (const database of [1, 2])
    driven.apply({ kind: 'createDatabase', id: idOf(database), name: `db${database}` });
  const set = (...given) => {
    const result = driven.apply(setOf(...given));
    return result.code ?? result.kind;
  };
  const get = async (id, database = 1) => {
    const view = driven.machine.openView();
    const record = await readImportRecord(view, driven.machine.catalog.slots.of(database), id);
    view.close();
    return Buffer.from(record).toString('latin1');
  };
  return { driven, set, get };
}

test('a record is replaced and deleted by its id, in its database', async () => {
  const { driven, set, get } = await open();
  set('ab', 'first');
  set('ab', '\0\xff');
  set('ab', 'other', 2);
  await driven.restart();
  expect([await get('a'), await get('ab'), await get('ab', 2)]).toEqual(['', '\0\xff', 'other']);
  set('ab', '');
  expect(await driven.storedKeys('c')).toEqual(['c\0\0\0\u0002ab']);
  driven.apply({ kind: 'dropDatabase', id: idOf(2) });
  expect(set('ab', 'late', 2)).toBe('rejected');
});

test('a replacement takes the record along with the old data', async () => {
  const { driven, set, get } = await open();
  set('a', 'old');
  const names = { id: idOf(1), copyId: idOf(2), keptId: idOf(3), keptName: 'kept' };
  expect(driven.apply({ kind: 'replaceDatabase', ...names })).toMatchObject({ outcome: 'done' });
  const kept = driven.machine.catalog.findByName('kept').number;
  expect([await get('a'), await get('a', kept)]).toEqual(['', 'old']);
});

test('a full database refuses a new or larger record, until one is deleted', async () => {
  const { driven, set } = await open();
  driven.apply({ kind: 'setQuota', database: 1, quota: { bytes: 5 } });
  const measure = (bytes, added) => {
    const index = driven.machine.lastApplied;
    driven.apply({ kind: 'recordSize', term, database: 1, index, bytes, added });
  };
  measure(0, 0);
  set('a', 'one');
  expect(driven.machine.usage.trackedSizeOf(1).added).toBe(5);
  measure(5, 5);
  expect([set('b', 'new'), set('a', 'larger'), set('a', 'two')]).toEqual([
    'QUOTA_EXCEEDED',
    'QUOTA_EXCEEDED',
    'importRecordSet',
  ]);
  expect([set('a', ''), set('b', 'new')]).toEqual(['importRecordSet', 'importRecordSet']);
  expect([storesMore(setOf('a', 'one')), storesMore(setOf('a', ''))]).toEqual([true, false]);
});

test.each([
  ['a'.repeat(64), 1024, true],
  ['', 1, false],
  ['a'.repeat(65), 1, false],
  ['é', 1, false],
  ['a', 1025, false],
])('from another node, the id "%s" with %i bytes is valid: %s', (id, length, isValid) => {
  const command = setOf(id, 'x'.repeat(length));
  expect(findCommandProblem(command) === undefined).toBe(isValid);
  expect(isValidRecord(`c\0\0\0\0${id}`, command.record.toString('base64url'))).toBe(isValid);
});

test('the records come first in a scan, so one that release 0.5.0 has stored continues where it was', () => {
  const { progress, nextKey } = new SizeScan(asSlot(1));
  expect([progress[0], nextKey]).toEqual([6, 'c\0\0\0\u0001']);
});
