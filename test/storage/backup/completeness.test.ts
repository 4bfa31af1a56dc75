import { expect, test } from 'vitest';
import { BackupError, checkCompleteness } from '../../../storage/backup/index.ts';
import { completeUpload, openUpload } from '../../../storage/backup/uploads/upload.ts';
import { objectStore } from '../../../verify/sim/world/kept-backups.ts';
import { streamOf } from './samples.ts';

const how = { signal: new AbortController().signal };
const piece = (number: number) => `full/0-pieces/a/id-00000000${number}`;

type Objects = Map<string, Buffer>;

function refuse(): never {
  throw new BackupError('PERMISSION_DENIED', 'no reads');
}

async function setUp() {
  const objects: Objects = new Map();
  const store = objectStore(objects);
  const upload = await openUpload(store, { name: 'full/a', id: 'id' }, { ...how, pieceBytes: 10 });
  await completeUpload(upload, streamOf(Buffer.alloc(25)));
  const full = { name: 'full/a', bytes: objects.get('full/a')?.length ?? 0 };
  return { objects, store, full };
}

test.each<[string, (objects: Objects) => unknown, string, string]>([
  ['nothing', () => undefined, 'complete', 'complete'],
  ['its first piece', (all) => all.delete(piece(0)), 'incomplete', 'incomplete'],
  ['its last piece', (all) => all.delete(piece(2)), 'incomplete', 'complete'],
  ['every piece', (all) => [0, 1, 2].map((at) => all.delete(piece(at))), 'incomplete', 'complete'],
  ['a byte of a piece', (all) => all.set(piece(1), Buffer.alloc(9)), 'incomplete', 'complete'],
])('a backup that has lost %s', async (_, lose, expected, withoutReads) => {
  const { objects, store, full } = await setUp();
  lose(objects);
  expect(await checkCompleteness(store, full, how)).toBe(expected);
  expect(await checkCompleteness({ ...store, get: refuse }, full, how)).toBe(withoutReads);
});

test('a backup that retention removes during the check is gone, not incomplete', async () => {
  const { objects, store, full } = await setUp();
  const list = (...args) => {
    objects.clear();
    return store.list(...args);
  };
  expect(await checkCompleteness({ ...store, list }, full, how)).toBe('gone');
});
